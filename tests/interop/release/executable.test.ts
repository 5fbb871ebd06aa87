/**
 * The single executable as a file, on a machine without Node. Each test uses a part that the executable must load in
 * its own way.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { globSync, readFileSync, renameSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Kafka, text } from '@skarab/client';
import { ca, THREADS_ENV, tlsProperties } from '../../harness/cluster/threads.ts';
import { needsLinux } from '../../harness/platforms.ts';
import { freePorts } from '../../harness/ports.ts';
import { requireThirdParty } from '../harness.ts';
import type { ProgramProcess } from '../program-process.ts';
import { BareRoot, canEnterRoot } from './bare-root.ts';
import { testServices } from './services.ts';

const WITHIN_MS = 240_000;
const SLOW_PATH = /cannot (load the CRC addon|call the C library|start a cleaner thread)|Uncaught error/;

async function statusesOf(root: BareRoot, options: Parameters<BareRoot['run']>[1] = {}): Promise<object> {
  const { stdout } = await root.run(['doctor', '--installation', '--json'], options);
  const findings = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.match(findings[0].text, /as single executable/);
  return Object.fromEntries(findings.slice(1).map(({ subject, status }) => [subject, status]));
}

async function testFastPaths(t: TestContext, root: BareRoot): Promise<void> {
  const all = { CRC: 'ok', sendfile: 'ok', Threads: 'ok', 'Code cache': 'ok' };
  await t.test('has all fast paths, and needs no temporary directory for the CRC addon', async () => {
    assert.deepEqual(await statusesOf(root), all);
    assert.deepEqual(await statusesOf(root, { env: { TMPDIR: 'skarab/none' } }), { ...all, 'Code cache': 'warning' });
  });
  await t.test('without /proc, loads the CRC addon from a temporary file', { skip: !canEnterRoot }, async () => {
    assert.deepEqual(await statusesOf(root, { hasProc: false }), all);
  });
  const [librt] = globSync(join(root.path, '{lib,lib64,usr}/**/librt.so.1'));

  await t.test(
    'says once in the log that it cannot load the CRC addon',
    { skip: !canEnterRoot || !librt },
    async (t) => {
      renameSync(librt!, `${librt}.away`);
      t.after(() => renameSync(`${librt}.away`, librt!));
      const options = { input: `${'x'.repeat(5000)}\n`.repeat(20) };
      const address = `127.0.0.1:${(await freePorts(1))[0]}`;
      const node = `dev --topic t --listen-addr ${address} --controller-listener 127.0.0.1:0`;
      const args = `${node} -- ./skarab produce --topic t --bootstrap-server ${address}`.split(' ');
      const { code, stdout, stderr } = await root.run(args, options);
      assert.equal(code, 0, stderr);
      assert.equal((stdout + stderr).match(/cannot load the CRC addon/g)?.length, 1, stdout + stderr);
    },
  );
}

async function testKubernetesProvider(t: TestContext, root: BareRoot): Promise<void> {
  const data = { directory: btoa('from-secret') };
  const server = createServer((_, response) => response.end(JSON.stringify({ data }))).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const file = root.write('secret.properties', {
    ...nodeProperties(9092, 9093),
    'config.providers': 'secrets,env',
    'config.providers.secrets.class': 'io.strimzi.kafka.KubernetesSecretConfigProvider',
    'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'log.dirs': `$\{secrets:kafka/node:directory},$\{env:SECOND}`,
  });
  const env = { KUBERNETES_MASTER: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, SECOND: 'from-env' };
  const { code, stderr } = await root.run([...FORMAT, file], { env });
  assert.equal(code, 0, stderr);
  for (const name of ['from-secret', 'from-env'])
    assert.match(readFileSync(join(root.path, name, 'meta.properties'), 'utf8'), /node\.id=1/);
}

const FORMAT = 'kafka-storage format --standalone -t 5L6g3nShT-eMCtK--X86sw -c'.split(' ');

/** With two log directories, each has a writer thread. */
function nodeProperties(port: number, controllerPort: number): Record<string, string> {
  return {
    'node.id': '1',
    'process.roles': 'broker,controller',
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
    'log.dirs': 'first,second',
    'log.cleaner.backoff.ms': '200',
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
  };
}

/** With this protocol, the broker resolves a regular expression. */
async function firstValue(kafka: Kafka, topics: string | RegExp): Promise<string | null | undefined> {
  const options = { topics, groupId: `${topics}`, autoOffsetReset: 'earliest', value: text } as const;
  await using consumer = kafka.consumer({ ...options, groupProtocol: 'consumer' });
  for await (const { value } of consumer) return value;
  return undefined;
}

async function testBroker(t: TestContext, root: BareRoot, node: ProgramProcess, address: string): Promise<void> {
  const kafka = new Kafka({ bootstrapServers: address });
  const create = async (...args: string[]): Promise<void> => {
    const words = ['--bootstrap-server', address, '--create', '--topic', ...args];
    const { stdout, stderr } = await root.run(words, { program: 'kafka-topics.sh' });
    assert.equal(stdout, `Created topic ${args[0]}.\n`, stderr);
  };

  await t.test('is kafka-topics.sh when a link of that name calls it', () => {
    symlinkSync('skarab', join(root.path, 'kafka-topics.sh'));
    return create('plain');
  });

  await t.test('sends records with sendfile', async () => {
    const value = 'x'.repeat(500_000);
    await using producer = kafka.producer({ value: text });
    await producer.send({ topic: 'plain', value });
    assert.equal(await firstValue(kafka, 'plain'), value);
    await node.until(
      async () => /sendfile\(.*= \d{4}/.test(readFileSync(join(root.path, 'calls'), 'utf8')),
      'sendfile',
    );
  });

  await t.test('compacts a large log with all codecs in a thread', async () => {
    const configs = ['cleanup.policy=compact', 'segment.bytes=7000000', 'min.cleanable.dirty.ratio=0'];
    await create('compacted', ...configs.flatMap((config) => ['--config', config]));
    const cleaned = /compacted-0.*cleaned|cleaned.*compacted-0/i;
    for (const compression of ['gzip', 'snappy', 'lz4', 'zstd', 'none'] as const) {
      await using producer = kafka.producer({ key: text, value: text, compression });
      for (let index = 0; index < (compression === 'none' ? 16 : 1); index++)
        await producer.send({ topic: 'compacted', key: 'key', value: `${compression} `.repeat(100_000) });
    }
    await node.until(async () => cleaned.test(node.output), 'the log is cleaned', WITHIN_MS);
    assert.match((await firstValue(kafka, 'compacted'))!, /^none /);
  });

  await t.test('resolves a subscription by a regular expression', async () => {
    assert.match((await firstValue(kafka, /pl[a]in/))!, /^x+$/);
  });
}

async function testThreads(securePort: number, metricsPort: number): Promise<void> {
  const kafka = new Kafka({ bootstrapServers: `127.0.0.1:${securePort}`, tls: { ca: ca.cert } });
  for (const compression of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
    const value = randomBytes(20_000).toString('hex');
    await using producer = kafka.producer({ value: text, compression });
    await producer.send({ topic: compression, value });
    assert.equal(await firstValue(kafka, compression), value);
  }
  const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  for (const name of ['network-0', 'inspector-0']) assert.ok(metrics.includes(`{thread="${name}"}`), name);
}

test('the executable on a machine without Node', needsLinux, async (t) => {
  if ((await requireThirdParty(t, 'strace')) === undefined) return;
  const root = await BareRoot.create(t);
  await testFastPaths(t, root);
  await t.test('reads settings from Kubernetes and from variables', (t) => testKubernetesProvider(t, root));

  const [port, controllerPort, securePort, metricsPort] = (await freePorts(4)) as [number, number, number, number];
  const plain = nodeProperties(port, controllerPort);
  const file = root.write('server.properties', {
    ...plain,
    ...tlsProperties(),
    listeners: `${plain['listeners']},SSL://127.0.0.1:${securePort}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL',
  });
  const env = { ...THREADS_ENV, SKARAB_METRICS_ADDR: `127.0.0.1:${metricsPort}` };
  assert.equal((await root.run([...FORMAT, file])).code, 0);

  // With -D, the node stays the child of this process.
  const wrapper = ['strace', '-D', '-f', '--seccomp-bpf', '-e', 'trace=sendfile', '-o', join(root.path, 'calls')];
  const node = root.start(t, ['broker', '--config', file, '--log-format', 'json'], { wrapper, env });
  const lines: string[] = [];
  node.onLine((line) => lines.push(line));
  await node.until(async () => node.output.includes('Kafka Server started'), 'the node has started', WITHIN_MS);
  await testBroker(t, root, node, `127.0.0.1:${port}`);
  await t.test('runs TLS and all codecs in threads', () => testThreads(securePort, metricsPort));
  await testServices(t, root, `127.0.0.1:${port}`);

  await t.test('logs in JSON, has used no slow path, and stops cleanly', async () => {
    await node.stop();
    assert.equal(await node.finish(), 0);
    const messages = lines.map((line) => JSON.parse(line).message as string);
    assert.match(messages.at(-1)!, /Kafka Server stopped/);
    assert.doesNotMatch(messages.join('\n'), SLOW_PATH);
  });
});
