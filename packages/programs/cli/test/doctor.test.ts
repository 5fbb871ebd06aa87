import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { createServer } from 'node:tls';
import { runProgram } from '@skarab/command-line/testing';
import { CertificateAuthority, type Identity } from '@skarab/network/testing';
import { startBroker, startCluster, type TestBroker } from '@skarab/testing';
import { needsLinux } from '../../../../tests/harness/platforms.ts';
import { doctorCommand } from '../src/commands/doctor-command.ts';
import { skarab } from '../src/skarab.ts';

const program = skarab([doctorCommand], '1.2.3');
const directory = mkdtempSync(join(tmpdir(), 'doctor-'));
let broker: TestBroker;

before(async () => {
  broker = await startBroker({ topics: ['orders'] });
});

after(async () => {
  rmSync(directory, { recursive: true });
  await broker.close();
});

async function examine(address: string, properties?: Record<string, string>) {
  const file = join(directory, 'client.properties');
  const lines = Object.entries(properties ?? {}).map(([name, value]) => `${name}=${value}`);
  writeFileSync(file, lines.join('\n'));
  const { code, stdout } = await runProgram(program, ['doctor', address, '--json', '--command-config', file]);
  const findings = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, string>);
  return { code, findings, last: findings.at(-1)! };
}

test('describes a healthy cluster', async () => {
  const { code, findings } = await examine(broker.bootstrapServers);
  assert.equal(code, 0, JSON.stringify(findings));
  assert.deepEqual(
    findings.map(({ subject, status }) => `${subject} ${status}`),
    ['Port ok', 'Protocol ok', 'Cluster ok', 'Broker 1 ok', 'Clock ok', 'Topics ok', 'Settings ok'],
  );
  assert.match(findings[1]!['text']!, /metadata\.version 4\.\d-IV\d$/);
});

test('reads the settings through any broker of a cluster', async () => {
  await using cluster = await startCluster({ brokers: 2 });
  for (const address of cluster.bootstrapServers.split(','))
    assert.doesNotMatch((await examine(address)).last['text']!, /cannot be read/);
});

test('reports a lost quorum if only the request to the controller times out', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  cluster.faults.fail('DescribeQuorum', 'REQUEST_TIMED_OUT', 1);
  const { code, findings } = await examine(cluster.bootstrapServers);
  assert.equal(code, 1);
  assert.match(findings.find(({ status }) => status === 'failed')!['text']!, /^no active controller/);
});

test('finds the step that fails, and says what to do', async () => {
  const closed = await examine('127.0.0.1:1');
  assert.deepEqual([closed.code, closed.last['subject']], [1, 'Port']);
  const tls = await examine(broker.bootstrapServers, { 'security.protocol': 'SSL' });
  assert.match(tls.last['advice']!, /^Set security.protocol to PLAINTEXT/);
  const login = await examine(broker.bootstrapServers, {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': 'PlainLoginModule required username="a" password="b";',
  });
  assert.match(login.last['advice']!, /^This listener does not use SASL/);
});

test('finds an advertised address that clients cannot reach', needsLinux, async (t) => {
  const misled = await startBroker({ advertisedHost: '127.0.0.9' });
  t.after(() => misled.close());
  const { port } = new URL(`kafka://${misled.bootstrapServers}`);
  const { findings } = await examine(`127.0.0.1:${port}`);
  const [failed] = findings.filter(({ status }) => status === 'failed');
  assert.match(failed!['text']!, /^advertises 127\.0\.0\.9:\d+, but .* cannot be reached/);
  assert.match(failed!['advice']!, /advertised\.listeners/);
});

test('checks the certificate of each broker against its advertised name', async (t) => {
  const ca = new CertificateAuthority('ours');
  const { key, cert } = ca.issue('broker', ['127.0.0.1']);
  const config = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': cert,
  };
  const misnamed = await startBroker({ advertisedHost: 'localhost', config });
  t.after(() => misnamed.close());

  const { findings } = await examine(misnamed.bootstrapServers.replace('localhost', '127.0.0.1'), {
    'security.protocol': 'SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': ca.cert.replaceAll('\n', ' '),
  });
  const failed = findings.filter(({ status }) => status === 'failed');
  assert.match(failed.map(({ subject, text }) => `${subject} ${text}`).join(), /^Broker 1 .*where TLS fails/);
});

test('finds a wrong password and missing credentials', async (t) => {
  const guarded = await startBroker({
    config: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="right";',
    },
  });
  t.after(() => guarded.close());

  const login = (password: string) =>
    examine(guarded.bootstrapServers, {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config': `PlainLoginModule required username="alice" password="${password}";`,
    });

  const right = await login('right');
  assert.equal(right.code, 0, JSON.stringify(right.findings));
  const { last } = await login('wrong');
  assert.deepEqual([last['subject'], last['status']], ['Credentials', 'failed']);

  const anonymous = await examine(guarded.bootstrapServers);
  assert.deepEqual([anonymous.code, anonymous.last['subject'], anonymous.last['status']], [1, 'Credentials', 'failed']);
  assert.match(anonymous.last['advice']!, /SASL_PLAINTEXT/);
});

/** Returns the findings that are not ok for a listener with this certificate. */
async function troublesWith(t: TestContext, identity: Identity, trusted: CertificateAuthority): Promise<string[]> {
  const server = createServer(identity).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const store = join(directory, 'ca.pem');
  writeFileSync(store, trusted.cert);
  const { findings } = await examine(`127.0.0.1:${(server.address() as AddressInfo).port}`, {
    'security.protocol': 'SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': store,
  });
  return findings.filter(({ status }) => status !== 'ok').map(({ subject, status }) => `${subject} ${status}`);
}

test('finds certificates that have expired, are for another host, or come from an unknown CA', async (t) => {
  const [ca, stranger] = [new CertificateAuthority('ours'), new CertificateAuthority('other')];
  const hosts = ['127.0.0.1'];
  const expired = ca.issue('broker', hosts, -3_600_000);
  assert.deepEqual(await troublesWith(t, expired, ca), ['Expiry failed']);
  assert.deepEqual(await troublesWith(t, ca.issue('broker', ['elsewhere']), ca), [
    'Expiry warning',
    'Host name failed',
  ]);
  assert.deepEqual(await troublesWith(t, ca.issue('broker', hosts), stranger), ['Expiry warning', 'Trust failed']);
});

test('suspects the client certificate if the connection is closed after the handshake', async (t) => {
  const ca = new CertificateAuthority('ours');
  const server = createServer(ca.issue('broker', ['127.0.0.1']), (socket) => {
    socket.on('error', () => {}).once('data', () => socket.destroy());
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const { last } = await examine(`127.0.0.1:${(server.address() as AddressInfo).port}`, {
    'security.protocol': 'SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': ca.cert.replaceAll('\n', ' '),
  });
  assert.match(last['advice']!, /client certificate/);
});

test('suspects the client certificate, and not SASL, if the server demands one with a TLS alert', async (t) => {
  const ca = new CertificateAuthority('ours');
  const server = createServer({ ...ca.issue('broker', ['127.0.0.1']), ca: ca.cert, requestCert: true }).listen(
    0,
    '127.0.0.1',
  );
  t.after(() => server.close());
  await new Promise((resolve) => server.once('listening', resolve));

  const { last } = await examine(`127.0.0.1:${(server.address() as AddressInfo).port}`, {
    'security.protocol': 'SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': ca.cert.replaceAll('\n', ' '),
  });
  assert.match(last['advice']!, /client certificate/);
  assert.match(last['text']!, /TLS error: tlsv13 alert certificate required$/);
});

test('checks the store that the properties of a node name, and says what is wrong', async () => {
  const check = async (...lines: string[]) => {
    const file = join(directory, 'server.properties');
    writeFileSync(
      file,
      ['remote.log.storage.system.enable=true', 'remote.log.storage.manager.impl.prefix=store.', ...lines].join('\n'),
    );
    const { code, stdout } = await runProgram(program, ['doctor', '--config', file]);
    return `${code} ${stdout}`;
  };

  assert.match(
    await check(`store.url=file://${directory}`, 'store.chunk.sise=1'),
    /^0 ! Store .*did you mean store.chunk.size.*✔ Store/s,
  );
  assert.match(
    await check(`store.url=file://${directory}/none`),
    /^1 ✖ Store .*none does not exist; create or mount it/,
  );
  assert.match(await check(), /^1 ✖ Store .*The setting store\.url of tiered storage is required/);
  assert.match(await check('remote.log.storage.system.enable=false'), /^0 ✔ Store .*not enabled/);
});
