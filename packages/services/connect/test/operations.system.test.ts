/** What an operator meets: requests at the same time, systems that are unavailable, and mistakes in configurations. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { kafkaProviders } from '@skarab/config';
import { parseWorkerOptions } from '@skarab/connect';
import { DataError, RetriableError } from '@skarab/connector';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { freePort } from '../../../../tests/harness/ports.ts';
import { loggerInto, scriptedSource, serversOf, sinkOf, statesOf, Workers } from './workers.ts';

const broker = await startBroker();
const directory = await mkdtemp(join(tmpdir(), 'connect-'));
after(() => Promise.all([broker.close(), rm(directory, { recursive: true })]));

const startServer = serversOf(broker);
const SOURCE = { 'connector.class': 'test.Source' };
const SINK = { 'connector.class': 'test.Sink' };

test('patches that arrive together all take effect', async (t) => {
  const { herder } = await new Workers(t, broker, { plugins: [scriptedSource([])] }).start();
  await herder.put('s', SOURCE);
  await Promise.all(['a', 'b', 'c'].map((name) => herder.patch('s', { [name]: '1' })));
  assert.deepEqual(herder.info('s').config, { ...SOURCE, name: 's', a: '1', b: '1', c: '1' });
});

test('a patch does not bring back a connector that was deleted during its validation', async (t) => {
  const [entered, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<[]>()];
  const plugin = scriptedSource([], {
    validate: async ({ properties }) => {
      if (properties['slow'] === undefined) return [];
      entered.resolve();
      return gate.promise;
    },
  });
  const { herder } = await new Workers(t, broker, { plugins: [plugin] }).start();
  await herder.put('s', SOURCE);
  const patching = herder.patch('s', { slow: 'true' });
  await entered.promise;
  await herder.delete('s');
  gate.resolve([]);
  await assert.rejects(patching, { status: 404 });
});

test('other connectors start while a reset of offsets waits for its system', async (t) => {
  const [entered, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<boolean>()];
  const alterOffsets = (): Promise<boolean> => {
    entered.resolve();
    return gate.promise;
  };
  const { herder } = await new Workers(t, broker, { plugins: [scriptedSource([], { alterOffsets })] }).start();
  await herder.put('slow', SOURCE, { target: 'STOPPED' });
  const resetting = herder.changeOffsets('slow');
  await entered.promise;
  await herder.put('other', SOURCE);
  await until(() => statesOf(herder, 'other') === 'RUNNING RUNNING');
  gate.resolve(true);
  assert.match(await resetting, /reset successfully/);
});

test('a sink whose target takes nothing shows the reason, and fetches no more than its consumer buffers', async (t) => {
  const [count, value] = [400, 'x'.repeat(100_000)];
  const taken: unknown[] = [];
  let [attempts, isUnavailable] = [0, true];

  const plugin = sinkOf(() => ({
    async put(records) {
      attempts++;
      if (isUnavailable) throw new RetriableError('the target is unavailable');
      taken.push(...records.map((record) => record.value));
    },
  }));
  const workers = new Workers(t, broker, { plugins: [plugin] });
  const topic = `${workers.id}-large`;
  await broker.createTopic({ topic });

  await using producer = (await broker.client()).producer();
  for (let i = 0; i < count; i++) if (!producer.write({ topic, value })) await producer.drained();
  await producer.flush();
  const { herder } = await workers.start();
  await herder.put('s', { ...SINK, topics: topic });
  await until(() => attempts >= 4 && statesOf(herder, 's') === 'RUNNING RUNNING');
  await until(() => herder.status('s').tasks[0]!.trace?.includes('the target is unavailable'));

  // Once the topic is empty, the task can receive only those records that the worker has in its memory.
  await using admin = (await broker.client()).admin();
  await admin.deleteRecords([{ topic, partition: 0, before: count }]);
  await producer.send({ topic, value: 'last' });
  isUnavailable = false;
  await until(() => taken.at(-1) === 'last' && herder.status('s').tasks[0]!.trace === undefined);
  assert.ok(taken.length < count / 4, `${taken.length} records were in memory`);
});

test('the trace of a sink that a record has failed names the offset of that record', async (t) => {
  const plugin = sinkOf(({ reject }) => ({ put: async (records) => reject(records[0]!, new DataError('bad')) }));
  const workers = new Workers(t, broker, { plugins: [plugin] });
  const topic = `${workers.id}-bad`;
  await using producer = (await broker.client()).producer();
  await producer.send({ topic, partition: 0, value: 'x' });
  const { herder } = await workers.start();
  await herder.put('s', { ...SINK, topics: topic });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  assert.match(herder.status('s').tasks[0]!.trace!, new RegExp(`for offset 0 of ${topic}-0`));
});

test('a dead letter queue with more replicas than there are brokers names its setting', async (t) => {
  const { herder } = await new Workers(t, broker, { plugins: [sinkOf(() => ({ async put() {} }))] }).start();
  await herder.put('s', { ...SINK, topics: 'any', 'errors.deadletterqueue.topic.name': 'three-replicas' });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  assert.match(herder.status('s').tasks[0]!.trace!, /Lower errors.deadletterqueue.topic.replication.factor/);
});

test("a worker has the file connectors only if its properties ask for them, as in Kafka's quickstart", async () => {
  const config = { 'connector.class': 'FileStreamSource', name: 'f', topic: 't' };
  const none = { 'file.connectors.directory': '' };
  await using closed = await startServer(none);
  await assert.rejects(closed.herder.put('f', config), /switched off.*file.connectors.directory/);
  for (const more of [
    { 'file.connectors.enable': 'true' },
    { 'plugin.path': 'libs/connect-file-4.3.1.jar' },
  ] as object[]) {
    const lines: string[] = [];
    await using open = await startServer({ ...none, ...more }, { logger: loggerInto(lines) });
    assert.equal((await open.herder.validate(config)).error_count, 0);
    await assert.rejects(open.herder.validate({ ...config, file: 'any' }), /Add it to file.connectors.directory/);
    assert.doesNotMatch(lines.join(), /plugin.path/);
  }
});

test('warns if it advertises a host at which it does not listen, as with the variables of a compose file', async () => {
  const lines: string[] = [];
  await using _ = await startServer({ 'rest.advertised.host.name': 'connect' }, { logger: loggerInto(lines) });
  assert.match(lines.join(), /listens only on loopback/);
});

test('takes a byte order mark and a slash at the end of any path, and explains the body of POST in a PUT', async () => {
  await using server = await startServer({}, { plugins: [scriptedSource([])] });
  const call = async (method: string, path: string, body = ''): Promise<string> => {
    const response = await fetch(server.url + path, { method, headers: { 'content-type': 'application/json' }, body });
    return `${response.status} ${await response.text()}`;
  };
  const wrapped = JSON.stringify({ name: 's', config: SOURCE });
  assert.match(await call('POST', '/connectors', `\ufeff${wrapped}`), /^201/);
  assert.match(await call('PUT', '/connectors/s/pause/'), /^202/);
  assert.match(await call('PUT', '/connectors/s/config', wrapped), /^400 .*Send only the settings/);
});

test('with authentication, rejects an unsigned request of a worker before its body has arrived', async () => {
  const users = join(directory, 'other-users');
  await writeFile(users, 'alice: open\n');
  await using server = await startServer({ 'authentication.method': 'BASIC', 'authentication.users.file': users });
  const sent = request(`${server.url}/connectors/s/tasks`, { method: 'POST', headers: { 'content-length': 1 << 20 } });
  sent.flushHeaders();
  const [response] = await once(sent, 'response');
  sent.on('error', () => {}).destroy();
  assert.equal(response.statusCode, 400);
});

test('an admin listener of its own needs credentials too (CVE-2026-115644)', async () => {
  const users = join(directory, 'admin-users');
  await writeFile(users, 'alice: open\n');
  const url = `http://127.0.0.1:${await freePort()}`;
  const authentication = { 'authentication.method': 'BASIC', 'authentication.users.file': users };
  await using _server = await startServer({ ...authentication, 'admin.listeners': url });
  const statusWith = async (headers: Record<string, string>) =>
    (await fetch(`${url}/admin/loggers`, { headers })).status;
  assert.deepEqual(
    [await statusWith({}), await statusWith({ authorization: `Basic ${btoa('alice:open')}` })],
    [401, 200],
  );
});

test('validation quotes no part of what a provider has returned (CVE-2026-116593)', async (t) => {
  const secrets = { SHORT: 'q7z', LIST: 'q7zq7z,(q7z', LINES: 'user=a\npassword="q7z', NUMBER: '-77177' };
  const properties = {
    'config.providers': 'env',
    'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'config.providers.env.param.allowlist.pattern': '.*',
  };
  const plugins = [scriptedSource([]), sinkOf(() => ({ async put() {} }))];
  const workers = new Workers(t, broker, { plugins, properties, providers: kafkaProviders(secrets) });
  const { herder } = await workers.start();
  const leaks: string[] = [];
  const creating = { ...SOURCE, 'topic.creation.default.partitions': '1' };
  for (const base of [creating, { ...SINK, topics: 't', 'errors.deadletterqueue.topic.name': 'dead' }]) {
    const names = (await herder.validate(base)).configs.map(({ value }) => value.name);
    for (const name of [...names, 'producer.override.acks', 'consumer.override.sasl.jaas.config'])
      for (const key of Object.keys(secrets)) {
        const response = await herder.validate({ ...base, name: 'c', [name]: `$\{env:${key}}` }).catch(String);
        if (/q7z|77177/i.test(JSON.stringify(response))) leaks.push(`${name}=${key}`);
      }
  }
  assert.deepEqual(leaks, []);
});

test('warns of the settings of a converter that the connector does not name, and of overrides without effect', async (t) => {
  const lines: string[] = [];
  const { herder } = await new Workers(t, broker, { plugins: [scriptedSource([])], logger: loggerInto(lines) }).start();
  const ignored = [
    'value.converter.schemas.enable',
    'producer.override.lingr.ms',
    'producer.override.interceptor.classes',
  ];

  const used = {
    'key.converter': 'JsonConverter',
    'key.converter.schemas.enable': 'false',
    'producer.override.linger.ms': '1',
  };
  await herder.put('s', { ...SOURCE, ...used, ...Object.fromEntries(ignored.map((name) => [name, 'false'])) });
  await until(() => statesOf(herder, 's') === 'RUNNING RUNNING');
  assert.deepEqual(
    lines.flatMap((line) => /^(\S+) has no effect/.exec(line)?.[1] ?? []),
    ignored,
  );
});

test('a regular expression that would backtrack for years fails only its task', async (t) => {
  const workers = new Workers(t, broker, { plugins: [sinkOf(() => ({ async put() {} }))] });
  await broker.createTopic({ topic: 'a'.repeat(60) });
  const { herder } = await workers.start();
  await herder.put('s', { ...SINK, 'topics.regex': '(a|a){1,99}b' });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  assert.match(herder.status('s').tasks[0]!.trace!, /regular expression takes too long/);
});

test('drops the spaces after the value of a property, as the JVM does', () => {
  const { groupId, configTopic } = parseWorkerOptions(
    new Map(Object.entries({ 'group.id': 'g ', 'config.storage.topic': 'c\t' })),
  );
  assert.deepEqual([groupId, configTopic], ['g', 'c']);
});

test('does not start with one topic in two roles, an empty group or too many replicas, and names the setting', async () => {
  await assert.rejects(
    startServer({ 'config.storage.topic': 'one', 'offset.storage.topic': 'one' }),
    /three different topics/,
  );
  await assert.rejects(startServer({ 'group.id': '' }), /group.id: must not be empty/);
  await assert.rejects(
    startServer({ 'status.storage.replication.factor': '3' }),
    /Lower status.storage.replication.factor/,
  );
});

test('says what to do while the brokers reject its session timeout', async (t) => {
  const [lines, stop] = [[] as string[], new AbortController()];
  const starting = new Workers(t, broker).start('a', {
    sessionTimeoutMs: 2 ** 30,
    logger: loggerInto(lines),
    signal: stop.signal,
  });
  await until(() => lines.join().includes('group.max.session.timeout.ms'));
  stop.abort();
  await assert.rejects(starting);
});
