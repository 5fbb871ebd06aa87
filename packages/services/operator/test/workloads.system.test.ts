import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { parseProperties } from '@skarab/config';
import { connectService } from '@skarab/connect/definition';
import { HttpClient } from '@skarab/http-client';
import { startService } from '@skarab/service/start';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { buildConnector, decideAutoRestart } from '../src/core/connect/connector.ts';
import { buildMirrorMaker } from '../src/core/connect/mirrors.ts';
import { CONNECT, CONNECTOR, MIRROR_MAKER, type MirrorResource } from '../src/core/connect/resources.ts';
import { connectWorkload } from '../src/core/connect/workers.ts';
import { CONFIG_MAP, NETWORK_POLICY, SECRET } from '../src/core/kinds.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { buildSecurityConfig } from '../src/core/workload/client.ts';
import { BRIDGE, GATEWAY, SCHEMA_REGISTRY } from '../src/core/workload/services.ts';
import { STATEFUL_SET } from '../src/core/workload/spec.ts';
import { becomes, NAMESPACE, Tenants } from './tenants.ts';

const broker = await startBroker();
after(() => broker.close());
const start = (t: TestContext) => new Tenants(t, broker.bootstrapServers).start();
const propertiesOf = (view: Tenants, name: string) =>
  parseProperties(secretText(view.find(SECRET, `${name}-config`), 'service.properties')!);

const groupOf = (name: string) => ({
  bootstrapServers: broker.bootstrapServers,
  groupId: name,
  ...Object.fromEntries(['config', 'status', 'offset'].map((kind) => [`${kind}StorageTopic`, `${name}-${kind}`])),
  config: {
    'offset.storage.partitions': 1,
    'offset.flush.interval.ms': 50,
    ...Object.fromEntries(['config', 'status', 'offset'].map((kind) => [`${kind}.storage.replication.factor`, -1])),
  },
});

async function makeReady(view: Tenants, name: string): Promise<void> {
  const set = await until(() => view.find(STATEFUL_SET, name), name);
  view.api.put({
    ...set,
    status: { observedGeneration: set.metadata.generation!, replicas: 1, readyReplicas: 1, updatedReplicas: 1 },
  });
}

/** Plays the kubelet: starts a worker from the rendered properties. Resolves with the calls that change something. */
async function runWorker(t: TestContext, view: Tenants, name: string): Promise<string[]> {
  await until(() => view.find(STATEFUL_SET, name), name);
  const file = propertiesOf(view, name);
  // Only the image has this directory.
  assert.match(file.get('connector.allowed.paths')!, /^\/mnt(,.*\/cluster-[^,]*)*$/);
  if (file.get('file.connectors.directory')?.endsWith(',/mnt')) file.set('file.connectors.directory', tmpdir());
  const launch = { file, host: '127.0.0.1', port: 0, clock: systemClock, logger: silentLogger };
  const worker = await startService({ ...connectService, load: () => import('@skarab/connect') }, launch);
  t.after(() => worker.close());
  const [http, calls] = [new HttpClient({ timeoutMs: 60_000, maxResponseBytes: 1 << 20 }), [] as string[]];
  view.request = (url, request) => {
    const path = String(url).replace(`http://${name}-api.ns.svc:8083`, '');
    if (request?.method !== 'GET') calls.push(`${request?.method} ${path}`);
    return http.request(worker.url + path, request);
  };
  await makeReady(view, name);
  return calls;
}

test('a connector is created, stopped, reset, restarted and deleted, and is not written again for its hidden secret', async (t) => {
  const view = await start(t);
  const directory = await mkdtemp(join(tmpdir(), 'operator-'));
  t.after(() => rm(directory, { recursive: true }));
  const file = join(directory, 'lines');
  await writeFile(file, 'tea\n');

  const build = { output: {}, plugins: [{ name: 'file', artifacts: [{ artifact: 'connect-file' }] }] };
  const template = { connectContainer: { volumeMounts: [{ name: 'files', mountPath: '/mnt' }] } };
  view.put(CONNECT, 'c', { replicas: 1, build, template, ...groupOf('connect') });
  view.put(CONNECTOR, 'lines', {
    class: 'FileStreamSource',
    config: { file, topic: 'lines', 'db.password': 'secret' },
    listOffsets: { toConfigMap: { name: 'offsets' } },
  });
  await view.reaches(CONNECTOR, 'lines', /use-connector-resources/);
  await view.reaches(CONNECT, 'c', /The pod c-connect-0 does not exist yet/);
  assert.equal(view.find(NETWORK_POLICY, 'c-connect'), undefined);

  const calls = await runWorker(t, view, 'c-connect');
  view.annotate(CONNECT, 'c', { 'strimzi.io/use-connector-resources': 'true' });
  await view.reaches(CONNECTOR, 'lines');
  await until(() => view.find(NETWORK_POLICY, 'c-connect'), 'the policy');
  await broker.waitForMessages('lines', 1, { timeoutMs: 60_000 });
  calls.length = 0;
  await view.reconcile(CONNECTOR, 'lines');
  await view.stop();
  await view.start();
  await view.reconcile(CONNECTOR, 'lines');
  assert.deepEqual(calls, []);

  view.put(CONNECTOR, 'lines', { state: 'stopped', config: { 'db.password': 'another' } });
  await view.reaches(CONNECTOR, 'lines');
  assert.match(calls.join(), /PUT \/connectors\/lines\/config/);

  const command = async (name: string, value: string) => {
    view.annotate(CONNECTOR, 'lines', { [name]: value });
    await until(() => view.find(CONNECTOR, 'lines')?.metadata.annotations?.[name] === undefined, {
      what: () => `${value}: ${JSON.stringify(view.find(CONNECTOR, 'lines'))}`,
    });
  };

  await until(async () => {
    await command('strimzi.io/connector-offsets', 'list');
    return /"position":4/.test(view.find(CONFIG_MAP, 'offsets')!.data!['offsets.json']!);
  }, 'the offset');
  await command('strimzi.io/connector-offsets', 'reset');
  view.put(CONNECTOR, 'lines', { state: 'running' });
  await broker.waitForMessages('lines', 2, { timeoutMs: 60_000 });
  await command('strimzi.io/restart', 'true');
  await view.remove(CONNECTOR, 'lines');
  assert.match(calls.join(), /POST \/connectors\/lines\/restart.*DELETE \/connectors\/lines$/);
});

test('a mirror copies records unchanged, and its connector goes when the resource no longer lists it', async (t) => {
  const view = await start(t);
  await broker.produce('orders', [{ key: 'k', value: 'one', headers: { h: 'v' } }]);
  const config = {
    'replication.factor': -1,
    'offset-syncs.topic.replication.factor': -1,
    'sync.topic.acls.enabled': false,
  };

  const mirror = {
    source: { alias: 'a', bootstrapServers: broker.bootstrapServers },
    sourceConnector: { config },
    topicsPattern: 'orders',
  };
  view.put(MIRROR_MAKER, 'm', { replicas: 1, target: { alias: 'b', ...groupOf('mirror') }, mirrors: [mirror] });

  const calls = await runWorker(t, view, 'm-mirrormaker2');
  await view.reaches(MIRROR_MAKER, 'm');
  await broker.waitForMessages('a.orders', 1, { timeoutMs: 60_000 });
  const [original, copy] = await Promise.all(
    ['orders', 'a.orders'].map(async (topic) => (await broker.messages(topic))[0]!),
  );
  assert.deepEqual([copy!.key, copy!.value, copy!.headers], [original!.key, original!.value, original!.headers]);

  view.put(MIRROR_MAKER, 'm', { mirrors: [{ source: mirror.source }] });
  await view.reaches(MIRROR_MAKER, 'm');
  assert.equal(calls.at(-1), 'DELETE /connectors/a-%3Eb.MirrorSourceConnector');
});

const LOGIN = {
  type: 'scram-sha-512',
  username: 'u',
  passwordSecret: { secretName: 'login', password: 'password' },
} as const;
const buildAuthenticationConfig = (password: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { namespace: NAMESPACE, name: 'login', labels: { 'strimzi.io/cluster': 'c' } },
  data: secretData({ password, 'ca.crt': 'CERTIFICATE', 'ca.key': 'KEY' }),
});

test('the connectors of a mirror have placeholders instead of passwords', () => {
  const source = { alias: 'a', bootstrapServers: 'a:1', authentication: LOGIN };
  const spec = { replicas: 1, target: { alias: 'b', ...groupOf('g') }, mirrors: [{ source, checkpointConnector: {} }] };
  const { workload, connectors } = buildMirrorMaker(
    { spec } as unknown as MirrorResource,
    new Map([['login', buildAuthenticationConfig('hunter2')]]),
  );
  assert.doesNotMatch(JSON.stringify(connectors), /hunter2/);
  const [, file, key] = /custom-config\/(.*):(.*)\}$/.exec(connectors[0]!.config['source.cluster.sasl.jaas.config']!)!;
  assert.match(workload.files[file!]![key!]!, /password="hunter2"/);
});

for (const { kind, suffix, clientPrefix } of [SCHEMA_REGISTRY, GATEWAY]) {
  test(`a ${kind.kind} waits for its Secret, restarts when that changes, and writes nothing otherwise`, async (t) => {
    const [view, name] = [await start(t), `s-${suffix}`];
    view.put(kind, 's', {
      replicas: 1,
      bootstrapServers: 'k:1',
      tls: { trustedCertificates: [{ secretName: 'login', pattern: '*.crt' }] },
      authentication: LOGIN,
    });

    await view.reaches(kind, 's', /Waiting for the Secret login/);
    view.api.put(buildAuthenticationConfig('hunter2'));
    await makeReady(view, name);
    await view.reaches(kind, 's');

    const properties = propertiesOf(view, name);
    assert.deepEqual(
      ['security.protocol', 'ssl.truststore.certificates'].map((key) => properties.get(clientPrefix + key)),
      ['SASL_SSL', 'CERTIFICATE'],
    );
    assert.doesNotMatch(JSON.stringify(view.find(STATEFUL_SET, name)), /hunter2|"automountServiceAccountToken":true/);

    const writes = view.api.writes.length;
    await view.reconcile(kind, 's');
    assert.deepEqual(view.api.writes.slice(writes), []);

    view.api.put(buildAuthenticationConfig('changed'));
    await becomes(
      async () => view.find(kind, 's')!.status?.conditions?.map(({ type }) => type),
      ['Ready', 'Reconciling'],
    );
    assert.equal(view.find(STATEFUL_SET, name)?.metadata.generation, 2);

    const containerStatuses = [{ name, state: { waiting: { message: 'Back-off' } } }];
    const metadata = { namespace: NAMESPACE, name: `${name}-0`, labels: { 'strimzi.io/cluster': 's' } };
    view.api.put({ apiVersion: 'v1', kind: 'Pod', metadata, status: { containerStatuses } });
    await view.reconcile(kind, 's');
    await view.reaches(kind, 's', /^NotReady Pods .*Back-off/);
  });
}

test('a bridge points to the gateway, and a Java plugin is refused by its name', async (t) => {
  const view = await start(t);
  view.put(BRIDGE, 'b', { replicas: 1, http: { port: 8080 } });
  await view.reaches(BRIDGE, 'b', /^NotReady.*KafkaGateway/);
  view.put(CONNECT, 'c', {
    replicas: 1,
    ...groupOf('g'),
    build: { plugins: [{ name: 'p', artifacts: [{ url: 'https://a/debezium-connector-mysql-3.0.tar.gz' }] }] },
  });
  await view.reaches(CONNECT, 'c', /debezium-connector-mysql.*not built in/);
  assert.deepEqual(view.api.all(STATEFUL_SET), []);
});

test("Strimzi's OAuth client configuration becomes Kafka's, unless it has an option that would be dropped", () => {
  const login = (more: string) => {
    const config = {
      'sasl.login.callback.handler.class': 'io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler',
      'sasl.jaas.config': `a.Module required oauth.token.endpoint.uri="https://i/token" oauth.client.id=me oauth.client.secret="s" ${more};`,
    };
    return buildSecurityConfig(
      { bootstrapServers: '', authentication: { type: 'custom', sasl: true, config } },
      new Map(),
    );
  };
  assert.match(login('')['sasl.jaas.config']!, /required clientId="me" clientSecret="s";$/);
  assert.throws(() => login('oauth.audience="a"'), /cannot use: oauth.audience/);
});

test('a failed connector restarts after 0, 2 and 6 minutes, up to its limit', () => {
  const connector = buildConnector('c', { class: 'C', autoRestart: { maxRestarts: 3 } });
  const status = { name: 'c', connector: { state: 'RUNNING' }, tasks: [{ id: 0, state: 'FAILED' }] };
  const restarts: number[] = [];
  for (let minute = 0, former: Parameters<typeof decideAutoRestart>[2]; minute < 100; minute++) {
    const { isDue, next } = decideAutoRestart(connector, status, former, minute * 60_000);
    if (isDue) restarts.push(minute);
    former = next;
  }
  assert.deepEqual(restarts, [0, 2, 8]);
});

test("connectors read only the mounts and variables of the template that the workers' own configuration does not use", () => {
  const variable = (provider: string) => `$\{${provider}:KEY_PASSWORD}`;
  const connectContainer = {
    env: [{ name: 'DB_PASSWORD' }, { name: 'KEY_PASSWORD' }],
    volumeMounts: ['/mnt/key', '/mnt/keystore', '/mnt/plugins'].map((mountPath) => ({ mountPath })),
  };
  const config = {
    'ssl.keystore.location': '/mnt/keystore/worker.p12',
    'ssl.keystore.password': variable('strimzienv'),
  };
  const fileOf = (fields: object) => {
    const spec = {
      ...groupOf('a'),
      authentication: { type: 'custom', config },
      config: { 'plugin.path': '/mnt/plugins' },
      ...fields,
    };
    return connectWorkload({ metadata: { name: 'a' }, spec } as never, new Map()).files['service.properties']!;
  };
  const accessOf = (file: Record<string, string>) => [
    file['connector.allowed.paths'],
    file['config.providers.strimzienv.param.allowlist.pattern'],
  ];

  assert.deepEqual(accessOf(fileOf({})), [undefined, undefined]);
  assert.deepEqual(accessOf(fileOf({ template: { connectContainer } })), ['/mnt/key', 'DB_PASSWORD']);
  const build = { plugins: [{ name: 'file', artifacts: [{ artifact: 'connect-file' }] }] };
  assert.equal(fileOf({ build })['file.connectors.directory'], '/opt/kafka/LICENSE');
  assert.equal(fileOf({})['ssl.keystore.password'], variable('strimziworkerenv'));
  assert.equal(
    accessOf(fileOf({ template: { connectContainer }, config: { 'connector.allowed.paths': '/mnt/a' } }))[0],
    '/mnt/a',
  );
});

test('a connector that moves to another KafkaConnect is deleted from the former one', async (t) => {
  const view = await start(t);
  const calls: string[] = [];
  view.request = async (url, request) => {
    calls.push(`${request?.method} ${url}`);
    return { ok: false, status: 404 } as never;
  };
  view.put(
    CONNECT,
    'c',
    { replicas: 1, ...groupOf('c') },
    { annotations: { 'strimzi.io/use-connector-resources': 'true' } },
  );
  view.put(CONNECTOR, 'a', { class: 'A' });
  await view.reaches(CONNECTOR, 'a', /ConnectorState/);
  view.put(CONNECTOR, 'a', undefined, { labels: { 'strimzi.io/cluster': 'other' } });
  await view.reaches(CONNECTOR, 'a', /There is none named other/);
  assert.equal(calls.at(-1), 'DELETE http://c-connect-api.ns.svc:8083/connectors/a');
});
