/** The boundaries of SECURITY.md, tried on every service. A new service is found by its `definition.ts`. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { silentLogger, systemClock } from '@skarab/base';
import { Operator } from '@skarab/operator';
import { MemoryApi } from '@skarab/operator/testing';
import { startReplication } from '@skarab/replicator';
import { type LoadableService, startService } from '@skarab/service/start';
import { startBroker } from '@skarab/testing';
import { freePort } from '../harness/ports.ts';

const ROOT = join(import.meta.dirname, '../..');
const SKARAB = join(ROOT, 'bin/skarab');
const broker = await startBroker();
const scratch = fs.mkdtempDisposableSync(join(tmpdir(), 'threats-'));
after(() => broker.close().then(scratch.remove));

const SERVICES: LoadableService[] = await Promise.all(
  fs
    .globSync(join(ROOT, 'packages/services/*/src/definition.ts'))
    .sort()
    .map(async (path) => ({
      ...Object.values<LoadableService>(await import(path))[0]!,
      load: () => import(join(dirname(path), 'index.ts')),
    })),
);
const CONNECT = SERVICES.find(({ name }) => name === 'connect')!;
const { bootstrapServers } = broker;
const environment = { env: {}, clock: systemClock, logger: silentLogger };
const launch = (service: LoadableService, properties: object, more: object = {}) =>
  startService(service, {
    ...environment,
    bootstrapServers,
    file: new Map(Object.entries(properties)),
    port: 0,
    ...more,
  });
const replicate = (more: object) =>
  startReplication({
    ...environment,
    address: { host: '127.0.0.1', port: 0 },
    properties: {
      clusters: 'A,B',
      'bootstrap.servers': bootstrapServers,
      'A->B.enabled': 'true',
      'emit.heartbeats.enabled': 'false',
      'dedicated.mode.enable.internal.rest': 'true',
      ...more,
    },
  });

async function statusOf(url: string, method: string, headers: Record<string, string>): Promise<number | undefined> {
  const sent = request(url, { method, headers, agent: false }).end();
  const [response] = (await Promise.race([once(sent, 'response'), once(sent, 'upgrade')])) as [IncomingMessage];
  response.destroy();
  return response.statusCode;
}

const REBOUND = { host: 'evil.example' };
const FOREIGN = { origin: 'https://evil.example' };
const UPGRADE = {
  connection: 'upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': `${'A'.repeat(22)}==`,
};
/** A public route, a private one, none, and those of workers, WebSockets and gRPC. */
const PATHS = [
  '/healthz',
  '/metrics',
  '/nothing',
  '/connectors/a/tasks',
  '/A/B/connectors/a/tasks',
  '/v1/topics/a/socket',
  '/grpc.health.v1.Health/Check',
];
const ATTACKS = [
  ['GET', REBOUND, 403],
  ['POST', { ...REBOUND, origin: 'http://evil.example', 'content-type': 'application/json' }, 403],
  ['POST', { ...FOREIGN, 'content-type': 'text/plain' }, 415],
  ['POST', FOREIGN, 415],
  ['PUT', { ...FOREIGN, 'content-type': 'application/json' }, 403],
  ['GET', { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'image' }, 403],
  ['GET', { ...UPGRADE, ...FOREIGN }, 403],
  ['GET', { ...UPGRADE, ...REBOUND, origin: 'http://evil.example' }, 403],
] as const;

async function assertRefusesPages(url: string): Promise<void> {
  assert.equal(await statusOf(`${url}/healthz`, 'GET', {}), 200);
  for (const path of PATHS)
    for (const [method, headers, status] of ATTACKS)
      assert.equal(await statusOf(url + path, method, headers), status, `${method} ${path} ${JSON.stringify(headers)}`);

  const session = connect(url);
  const [headers] = await once(session.request({ ':path': '/metrics', ':authority': REBOUND.host }), 'response');
  session.destroy();
  assert.equal(headers[':status'], 403);
}

/** Returns the source files of all packages that match a pattern, without tests and benchmarks. */
const sourcesWith = (pattern: RegExp): string[] =>
  fs
    .globSync('packages/*/*/src/**/*.ts', { cwd: ROOT })
    .filter((path) => !/\.test\.ts$|\/(testing|bench)\/(?!src)|programs\/bench/.test(path))
    .filter((path) => pattern.test(fs.readFileSync(join(ROOT, path), 'utf8')))
    .sort();

for (const service of SERVICES) {
  test(`a web page can do nothing at the ${service.title}, also if it listens on all interfaces`, async () => {
    await using running = await launch(service, service.name === 'console' ? { 'allow.anonymous': 'true' } : {}, {
      host: '0.0.0.0',
    });
    await assertRefusesPages(running.url.replace('localhost', '127.0.0.1'));
  });

  test(`the ${service.title} does not start with a restriction that has no effect, in a file or a variable`, async () => {
    const { variablePrefix } = (await service.load()).serviceCode.catalogue;
    for (const [name, value] of Object.entries({
      'authentication.metod': 'BASIC',
      'rest.authentication.method': 'BASIC',
      'allowed.host': 'a.example',
      'ip.allowlist': '10.0.0.1',
      'api.readonly': 'true',
      'oidc.allowed.roles': 'admin',
      'sasl.oauthbearer.expected.audience': 'a',
    })) {
      await assert.rejects(launch(service, { [name]: value }), /would have no effect/, name);
      const env = { [variablePrefix + name.toUpperCase().replaceAll('.', '_')]: value };
      await assert.rejects(launch(service, {}, { env }), /would have no effect/, name);
    }
  });

  test(`the ${service.title} takes no tokens without an issuer and an audience`, async () => {
    const bearer = { 'authentication.method': 'BEARER', 'sasl.oauthbearer.jwks.endpoint.url': 'file:///keys' };
    await assert.rejects(launch(service, bearer), /expected\.issuer/);
    const withIssuer = { ...bearer, 'sasl.oauthbearer.allow.unverified.issuer': 'true' };
    await assert.rejects(launch(service, withIssuer), /expected\.audience/);
  });
}

test('a web page can do nothing at a standalone worker, on any of its listeners', async () => {
  const admin = `http://127.0.0.1:${await freePort()}`;
  const properties = { 'offset.storage.file.filename': join(scratch.path, 'offsets'), 'admin.listeners': admin };
  await using worker = await launch(CONNECT, properties);
  await assertRefusesPages(worker.url);
  assert.equal(await statusOf(`${admin}/admin/loggers`, 'GET', REBOUND), 403);
});

test('a web page can do nothing at the replicator, whose restrictions hold or stop the start', async () => {
  await using replicator = await replicate({});
  await assertRefusesPages('url' in replicator ? replicator.url : '');
  await assert.rejects(replicate({ 'authentication.metod': 'BASIC' }), /would have no effect/);
  await assert.rejects(replicate({ 'authentication.method': 'BASIC' }), /needs authentication.users.file/);
});

test('a web page can do nothing at the operator', async () => {
  const address = { host: '127.0.0.1', port: await freePort() };
  const installation = {
    version: '1',
    image: 'a',
    imagePullSecrets: [],
    namespace: 'a',
    podLabels: {},
    dnsDomain: 'a',
    leavesUser: false,
  };
  const api = new MemoryApi(systemClock);
  await using _ = await Operator.start({ api, installation, namespaces: [], controllers: [], address });
  await assertRefusesPages(`http://127.0.0.1:${address.port}`);
});

test("a web page can do nothing at skarab dev or at its node's metrics, and there are no file connectors", async (t) => {
  const metrics = `127.0.0.1:${await freePort()}`;
  const print = `console.log(JSON.stringify(process.env)); process.stdin.resume()`;
  const args = ['dev', '--all', '--rebalancer', '--metrics-addr', metrics, '--', process.execPath, '-e', print];
  const child = spawn(SKARAB, args, { stdio: ['pipe', 'pipe', 'inherit'], env: { PATH: process.env['PATH'] } });
  const exited = once(child, 'exit');
  t.after(() => child.stdin.end() && exited);
  const [line] = await Promise.race([once(child.stdout, 'data'), exited.then(() => assert.fail('it has not started'))]);
  const env: Record<string, string> = JSON.parse(String(line));

  for (const url of [`http://${metrics}`, ...SERVICES.map(({ urlVariable }) => env[urlVariable]!)])
    await assertRefusesPages(url);
  assert.doesNotMatch(await (await fetch(`${env[CONNECT.urlVariable]}/connector-plugins`)).text(), /FileStream/);
});

test('only the shared server listens for HTTP, and only one file names paths in the temporary directory', () => {
  assert.deepEqual(sourcesWith(/^(?=.*'node:http[s2]?')(?=.*\bcreate(Secure)?Server\b)/s), [
    'packages/shared/http/src/http-port.ts',
  ]);
  // mkdtemp creates a private directory with a name that nobody can predict.
  assert.deepEqual(sourcesWith(/(?<!mkdtemp\w*\(join\()\btmpdir\(\)|enableCompileCache\(\)/), [
    'packages/shared/base/src/private-directory.ts',
  ]);
});

test('another user can prepare neither compiled code nor a log directory in the temporary directory', async (t) => {
  const shared = join(scratch.path, 'tmp');
  fs.mkdirSync(shared);
  fs.chmodSync(shared, 0o1777);
  const run = (...args: string[]) =>
    promisify(execFile)(SKARAB, args, { env: { PATH: process.env['PATH'], TMPDIR: shared } });
  const cache = join(shared, `skarab-code-${process.geteuid!()}`);
  fs.mkdirSync(cache);
  fs.chmodSync(cache, 0o777);
  await run('format', '--log-dir', join(shared, 'logs'));
  assert.deepEqual([fs.readdirSync(cache), fs.readdirSync(shared).length], [[], 2]);
  assert.equal(fs.statSync(join(shared, 'logs')).mode & 0o777, 0o700);

  if (process.geteuid!() !== 0) return t.diagnostic('only root can give a directory to another user');
  fs.chownSync(join(shared, 'logs'), 65_534, 65_534);
  await assert.rejects(run('dev', '--log-dir', join(shared, 'logs'), '--', 'true'), /belongs to another user/);
});
