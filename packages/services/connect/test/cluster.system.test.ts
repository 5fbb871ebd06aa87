import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { ConnectServer, type Herder, serviceCode } from '@skarab/connect';
import { CertificateAuthority } from '@skarab/network/testing';
import { startBroker } from '@skarab/testing';
import { ConnectClient } from '../../../../tests/harness/connect/connect-client.ts';
import { workerProperties } from '../../../../tests/harness/connect/worker-process.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { freePort } from '../../../../tests/harness/ports.ts';
import { counted, countingSource, sinkOf, statesOf, Workers } from './workers.ts';

const broker = await startBroker({ config: { 'group.min.session.timeout.ms': 100 } });
const directory = await mkdtemp(join(tmpdir(), 'connect-'));
after(() => Promise.all([broker.close(), rm(directory, { recursive: true })]));
const kafka = await broker.client();

/** Returns the workers of the running tasks, sorted. */
function ownersOf(herder: Herder, name: string): string {
  if (statesOf(herder, name) === '') return '';
  const running = herder.status(name).tasks.filter(({ state }) => state === 'RUNNING');
  return running
    .map(({ worker_id: id }) => id)
    .sort()
    .join('');
}

function optionsOf(properties: Record<string, string>, env = {}, operands: string[] = []) {
  return serviceCode.optionsOf(new Map(Object.entries(properties)), {
    env,
    operands,
    clock: systemClock,
    logger: silentLogger,
    clients: {},
  });
}

for (const protocol of ['sessioned', 'eager'] as const)
  test(`workers share the tasks, take over from a leader that leaves, and repeat no record (${protocol})`, async (t) => {
    const limit = { n: 3 };
    const workers = new Workers(t, broker, { plugins: [countingSource(limit)], protocol });
    const topic = `${workers.id}-out`;
    const a = await workers.start('a');
    await a.herder.put('s', { 'connector.class': 'Counter', topic, 'tasks.max': '4' });
    const b = await workers.start('b');
    await until(() => ownersOf(b.herder, 's') === 'aabb');
    await assert.rejects(b.herder.delete('s'), { name: 'WrongWorkerError', url: 'http://a/' });
    // The second connector runs on the follower, which asks the leader to store its tasks.
    await a.herder.put('other', { 'connector.class': 'Counter', topic: `${topic}2` });
    await until(() => statesOf(b.herder, 'other') === 'RUNNING RUNNING');
    assert.equal(b.herder.status('other').connector.worker_id, 'b');
    limit.n = 6;
    await a.close();
    await until(async () => ownersOf(b.herder, 's') === 'bbbb' && (await workers.values(topic)).length >= 36);
    assert.deepEqual((await workers.values(topic)).sort(), counted(6));
  });

test('a sink that buffers gets every record, through a rebalance and a restart of the broker', async (t) => {
  const limit = { n: 2 };
  const durable = new Set<unknown>();
  const buffering = sinkOf(() => {
    const buffer: unknown[] = [];
    return {
      put: (records) => void buffer.push(...records.map(({ value }) => value)),
      flush() {
        for (const value of buffer.splice(0)) durable.add(value);
      },
      onRevoked: () => void buffer.splice(0),
    };
  });

  const workers = new Workers(t, broker, { plugins: [countingSource(limit), buffering] });
  const topic = `${workers.id}-out`;
  await broker.createTopic({ topic, partitions: 2 });
  const { herder } = await workers.start('a');
  await herder.put('s', { 'connector.class': 'Counter', topic });

  const heartbeats = { 'consumer.override.heartbeat.interval.ms': '50' };
  await herder.put(workers.id, { 'connector.class': 'test.Sink', topics: topic, 'tasks.max': '2', ...heartbeats });
  await until(() => durable.size === 12);
  limit.n = 4;
  await workers.start('b');
  await until(() => durable.size === 24);
  limit.n = 6;
  await broker.restart();
  await until(() => durable.size === 36);
  assert.deepEqual([...durable].sort(), counted(6));
});

test('the tasks of a worker that has left wait for it, and it gets them back at once', async (t) => {
  const workers = new Workers(t, broker, { plugins: [countingSource({ n: 0 })], rebalanceDelayMs: 600_000 });
  let rebalances = 0;
  const { herder } = await workers.start('a', { onRebalanced: () => rebalances++ });
  const b = await workers.start('b');
  await herder.put('s', { 'connector.class': 'Counter', 'tasks.max': '2' });
  await until(() => ownersOf(herder, 's') === 'ab');
  rebalances = 0;
  await b.close();
  await until(() => rebalances > 0 && statesOf(herder, 's') === 'RUNNING RUNNING UNASSIGNED');
  await workers.start('b');
  await until(() => ownersOf(herder, 's') === 'ab');
});

test('a worker that cannot reach its group stops its tasks, and starts them again afterwards', async (t) => {
  let running = 0;
  const counter = countingSource({ n: 0 });
  const start: typeof counter.start = async (context) => {
    running++;
    return { ...(await counter.start(context)), close: () => void running-- };
  };
  const workers = new Workers(t, broker, { plugins: [{ ...counter, start }], sessionTimeoutMs: 1000 });
  await (await workers.start()).herder.put('s', { 'connector.class': 'Counter' });
  await until(() => running === 1);
  const cut = broker.network.cut({ clientId: `${workers.id}-a` });
  await until(() => running === 0);
  cut.heal();
  await until(() => running === 1);
});

test('fences every task of the previous generation before a new one starts', async (t) => {
  const workers = new Workers(t, broker, { plugins: [countingSource({ n: 1 })], exactlyOnce: 'enabled' });
  const topic = `${workers.id}-out`;
  const { herder } = await workers.start('a');
  await workers.start('b');
  await herder.put('s', { 'connector.class': 'Counter', topic, 'tasks.max': '3' });
  await until(async () => (await workers.values(topic)).length === 6);
  // This is the third task on a worker that hangs. No new task has its transactional ID.
  await using zombie = kafka.producer({ transactionalId: `${workers.id}-s-2` });
  const transaction = await zombie.beginTransaction();
  await transaction.send({ topic, value: 'twice' });
  await herder.patch('s', { 'tasks.max': '2' });
  await until(async () => (await workers.values(`${workers.id}-configs`)).includes('{"task-count":2}'));
  await assert.rejects(transaction.commit());
  assert.deepEqual((await workers.values(topic)).sort(), counted(1));
});

test('a connector stores its tasks again after a superseded leader has left it without any', async (t) => {
  const workers = new Workers(t, broker, { plugins: [countingSource({ n: 0 })] });
  const topic = `${workers.id}-configs`;
  const { herder } = await workers.start();
  await herder.put('s', { 'connector.class': 'Counter', 'tasks.max': '2' });
  await until(() => ownersOf(herder, 's') === 'aa');
  await broker.produce(topic, { key: 'commit-s', value: '{"tasks":2}' });
  await herder.refresh();
  await until(() => ownersOf(herder, 's') === 'aa');
  assert.equal((await workers.values(topic)).filter((value) => value === '{"tasks":2}').length, 3);
});

test('a task that a superseded worker has fenced goes on, and writes nothing twice', async (t) => {
  const limit = { n: 1 };
  const workers = new Workers(t, broker, { plugins: [countingSource(limit)], exactlyOnce: 'enabled' });
  const topic = `${workers.id}-out`;
  await (await workers.start()).herder.put('s', { 'connector.class': 'Counter', topic });
  await until(async () => (await workers.values(topic)).length === 6);
  await using zombie = kafka.producer({ transactionalId: `${workers.id}-s-0` });
  await (await zombie.beginTransaction()).abort();
  limit.n = 2;
  await until(async () => (await workers.values(topic)).length >= 12);
  assert.deepEqual((await workers.values(topic)).sort(), counted(2));
});

test('a task reads its offsets behind the open transaction of another task', async (t) => {
  const workers = new Workers(t, broker, { plugins: [countingSource({ n: 0 })], exactlyOnce: 'enabled' });
  const topic = `${workers.id}-offsets`;
  const { herder } = await workers.start();
  await herder.put('s', { 'connector.class': 'Counter' }, { target: 'STOPPED' });
  await using other = kafka.producer({ transactionalId: `${workers.id}-other-0` });
  const transaction = await other.beginTransaction();
  await transaction.send({ topic, key: '["other",{}]', value: '{}' });
  await broker.produce(topic, { key: '["s",{"p":0}]', value: '{"n":9007199254740993}' });
  const reading = herder.offsets('s');
  await herder.refresh();
  await herder.refresh();
  await transaction.abort();
  assert.deepEqual(await reading, [{ partition: { p: 0 }, offset: { n: 9007199254740993n } }]);
});

test('writes its status again when a previous owner has written over it, and fails only the connector whose class it lacks', async (t) => {
  const workers = new Workers(t, broker, { plugins: [countingSource({ n: 0 })] });
  const { herder } = await workers.start();
  await broker.produce(`${workers.id}-configs`, {
    key: 'connector-jvm',
    value: '{"properties":{"name":"jvm","connector.class":"com.example.Java"}}',
  });
  await herder.put('s', { 'connector.class': 'Counter' });
  await until(() => statesOf(herder, 's') === 'RUNNING RUNNING' && statesOf(herder, 'jvm') === 'FAILED');
  assert.match(herder.status('jvm').connector.trace!, /com.example.Java, available connectors are/);
  const value = '{"state":"UNASSIGNED","trace":null,"worker_id":"former","generation":1}';
  await broker.produce(`${workers.id}-status`, { key: 'status-task-s-0', value });
  await until(async () => {
    assert.equal(statesOf(herder, 's'), 'RUNNING RUNNING');
    return (await workers.values(`${workers.id}-status`)).at(-1) !== value;
  });
});

test("forwards changes over HTTP with the caller's credentials, and accepts only signed requests without them", async () => {
  const [users, jaas] = [join(directory, 'users'), join(directory, 'jaas.conf')];
  await writeFile(users, 'alice: open\nbob=with,comma\n');
  await writeFile(
    jaas,
    `KafkaConnect { org.apache.kafka.connect.rest.basic.auth.extension.PropertyFileLoginModule required file="${users}"; };`,
  );

  const properties = {
    ...workerProperties(broker.bootstrapServers, 'http'),
    'heartbeat.interval.ms': '50',
    'rest.extension.classes': 'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension',
  };
  const options = optionsOf(properties, { KAFKA_OPTS: `-Djava.security.auth.login.config=${jaas}` });
  const start = () => ConnectServer.start({ ...options, port: 0, plugins: [countingSource({ n: 0 })] });
  await using leader = await start();
  await using follower = await start();

  const call = async (
    url: string,
    method: string,
    path: string,
    body?: object,
    more: object = { authorization: `Basic ${btoa('alice:open')}` },
  ) => {
    const response = await fetch(url + path, {
      method,
      headers: { 'content-type': 'application/json', ...more },
      body: JSON.stringify(body),
    });
    await response.arrayBuffer();
    return response.status;
  };

  const config = { 'connector.class': 'Counter' };
  assert.equal(await call(follower.url, 'PUT', '/connectors/a/config', config, {}), 401);
  for (const [login, status] of Object.entries({ 'bob:with': 401, 'bob:with,comma': 200 }))
    assert.equal(await call(leader.url, 'GET', '/', undefined, { authorization: `Basic ${btoa(login)}` }), status);

  for (const name of ['a', 'b%2F%C3%A4']) {
    assert.equal(await call(follower.url, 'PUT', `/connectors/${name}/config`, config), 201);
    assert.equal(await call(follower.url, 'GET', `/connectors/${name}`), 200);
    await until(() => statesOf(leader.herder, decodeURIComponent(name)) === 'RUNNING RUNNING');
    for (const { url } of [leader, follower])
      assert.equal(await call(url, 'POST', `/connectors/${name}/tasks/0/restart`), 204);
  }

  const forged = {
    'x-connect-authorization': btoa('x'.repeat(32)),
    'x-connect-request-signature-algorithm': 'HmacSHA256',
  };
  assert.equal(await call(leader.url, 'POST', '/connectors/a/tasks', [{}], {}), 400);
  assert.equal(await call(leader.url, 'POST', '/connectors/a/tasks', [{}], forged), 403);

  assert.equal(
    await call(
      leader.url,
      'PUT',
      '/connectors/a/pause',
      {},
      { authorization: `Basic ${btoa('alice:open')}`, 'content-type': 'text/plain' },
    ),
    415,
  );
});

/** Returns the properties of an https listener that requires a certificate, and the options of a client that has it. */
function mutualTls() {
  const ca = new CertificateAuthority('ca');
  const { key, cert } = ca.issue('worker', ['localhost']);
  const properties = {
    'listeners.https.ssl.keystore.type': 'PEM',
    'listeners.https.ssl.keystore.key': key,
    'listeners.https.ssl.keystore.certificate.chain': cert,
    'listeners.https.ssl.truststore.type': 'PEM',
    'listeners.https.ssl.truststore.certificates': ca.cert,
    'listeners.https.ssl.client.auth': 'required',
  };
  return { properties, client: { key, cert, ca: ca.cert } };
}

test('workers reach each other over TLS, with the certificates of their listeners', async () => {
  const tls = mutualTls();
  const options = optionsOf({
    ...workerProperties(broker.bootstrapServers, 'tls'),
    'heartbeat.interval.ms': '50',
    listeners: 'https://127.0.0.1:0',
    'rest.advertised.host.name': 'localhost',
    ...tls.properties,
  });
  await using leader = await ConnectServer.start({ ...options, plugins: [countingSource({ n: 0 })] });
  await using follower = await ConnectServer.start({ ...options, plugins: [countingSource({ n: 0 })] });
  for (const name of ['a', 'b']) await leader.herder.put(name, { 'connector.class': 'Counter' });
  await until(() => ['a', 'b'].every((name) => statesOf(follower.herder, name) === 'RUNNING RUNNING'));
  assert.notEqual(follower.herder.status('a').connector.worker_id, follower.herder.status('b').connector.worker_id);
  assert.match(follower.url, /^https:/);
});

test('forwards to a leader whose certificate lacks its address only if ssl.endpoint.identification.algorithm is empty', async () => {
  const tls = mutualTls();

  const start = async (algorithm: string) => {
    const port = await freePort();
    const options = optionsOf({
      ...workerProperties(broker.bootstrapServers, 'addresses'),
      'heartbeat.interval.ms': '50',
      listeners: `http://127.0.0.1:${port}, https://127.0.0.1:0`,
      'rest.advertised.listener': 'https',
      ...tls.properties,
      'listeners.https.ssl.endpoint.identification.algorithm': algorithm,
    });
    const server = await ConnectServer.start(options);
    return Object.assign(server, { client: new ConnectClient(`http://127.0.0.1:${port}`) });
  };

  await using _leader = await start('https');
  await using lenient = await start('');
  await using strict = await start('https');
  const deletion = ({ client }: typeof strict) => client.request('DELETE', '/connectors/missing');
  assert.equal((await deletion(lenient)).status, 404);
  assert.match(JSON.stringify(await deletion(strict)), /altnames/);
});

test('serves http, https and an admin listener together, advertises the chosen one, and forwards from each', async () => {
  const tls = mutualTls();

  const start = async () => {
    const [plain, secure, admin] = [await freePort(), await freePort(), await freePort()];
    const options = optionsOf({
      ...workerProperties(broker.bootstrapServers, 'listeners'),
      'heartbeat.interval.ms': '50',
      listeners: `http://127.0.0.1:${plain}, https://127.0.0.1:${secure}`,
      'admin.listeners': `http://127.0.0.1:${admin}`,
      'rest.advertised.listener': 'https',
      'rest.advertised.host.name': 'localhost',
      ...tls.properties,
    });
    const server = await ConnectServer.start({ ...options, plugins: [countingSource({ n: 0 })] });
    const clientOf = (port: number) => new ConnectClient(`http://127.0.0.1:${port}`);
    return Object.assign(server, { secure, plain: clientOf(plain), admin: clientOf(admin) });
  };

  await using leader = await start();
  await using follower = await start();
  await follower.plain.run('a', { 'connector.class': 'Counter' });
  const { connector } = await follower.plain.call('GET', '/connectors/a/status');
  assert.ok([leader, follower].some(({ secure }) => connector.worker_id === `localhost:${secure}`));

  const deletion = request(`https://localhost:${follower.secure}/connectors/a`, {
    method: 'DELETE',
    ...tls.client,
  });
  assert.equal((await once(deletion.end(), 'response'))[0].resume().statusCode, 204);

  const statuses = [leader.plain, leader.admin].flatMap((client) =>
    ['/connectors', '/admin/loggers'].map(async (path) => (await client.request('GET', path)).status),
  );
  assert.deepEqual(await Promise.all(statuses), [200, 404, 404, 200]);
});

test('a standalone worker creates the connectors of its files, and continues from its offsets file', async () => {
  const file = (name: string): string => join(directory, name);
  await writeFile(file('a.properties'), `name=a\nconnector.class=FileStreamSource\ntopic=alone\nfile=${file('in')}\n`);
  await writeFile(
    file('b.json'),
    JSON.stringify({
      name: 'b',
      config: { 'connector.class': 'FileStreamSink', topics: 'alone' },
      initial_state: 'STOPPED',
    }),
  );

  const operands = [file('a.properties'), file('b.json')];
  const properties = {
    'bootstrap.servers': broker.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'value.converter': 'StringConverter',
    'offset.storage.file.filename': file('offsets'),
  };
  await broker.createTopic({ topic: 'alone' });

  for (const count of [1, 2]) {
    await writeFile(file('in'), `${count}\n`, { flag: 'a' });
    await using server = await ConnectServer.start(optionsOf(properties, {}, operands));
    await new ConnectClient(server.url).reaches('b', 'STOPPED', 0);
    await until(async () => (await broker.messages('alone')).at(-1)?.value === String(count));
  }
  assert.equal((await broker.messages('alone')).length, 2);
});

test("reads the JVM's properties and the variables of its images, and rejects restrictions that it cannot apply", () => {
  const variables = {
    CONNECT_GROUP_ID: 'g',
    CONNECT_PRODUCER_LINGER_MS: '7',
    CONNECT_VALUE_CONVERTER_SCHEMAS_ENABLE: 'false',
    CONNECT_TIMEOUT: '1',
  };

  const options = optionsOf({
    ...Object.fromEntries(serviceCode.catalogue.variablesIn(variables)),
    listeners: 'HTTP://:8084',
    'rest.advertised.host.name': 'connect-0',
    'admin.listeners': '',
    'connector.client.config.override.policy':
      'org.apache.kafka.connect.connector.policy.NoneConnectorClientConfigOverridePolicy',
  });

  const { groupId, host, port, advertisedHost, servesLoggers, overridePolicy, properties = {} } = options;
  assert.deepEqual(
    [groupId, host, port, advertisedHost, servesLoggers, overridePolicy],
    ['g', '0.0.0.0', 8084, 'connect-0', false, 'None'],
  );
  assert.deepEqual(
    [properties['producer.linger.ms'], properties['value.converter.schemas.enable'], properties['timeout']],
    ['7', 'false', undefined],
  );

  assert.throws(
    () => optionsOf({ 'rest.extension.classes': 'com.example.Auth' }),
    /Java classes cannot be loaded, such as com.example.Auth/,
  );
  assert.equal(serviceCode.catalogue.ignoredIn(new Map([['producer.interceptor.classes', 'x']])).length, 1);
  assert.throws(() => optionsOf({ 'listeners.https.ssl.client.auth': 'required' }), /listeners=https/);
  assert.throws(() => optionsOf({ 'connector.client.config.overide.policy': 'None' }), /its name should be/);
});
