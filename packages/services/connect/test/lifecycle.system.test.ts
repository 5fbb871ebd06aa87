/**
 * What the integration tests of the JVM's worker check, and the requests of tools, as far as no other test here shows
 * it.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { after, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { ConnectClient } from '../../../../tests/harness/connect/connect-client.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { freePort } from '../../../../tests/harness/ports.ts';
import { numbered, scriptedSource, serversOf, sinkOf, statesOf, Workers } from './workers.ts';

const broker = await startBroker({ config: { 'group.min.session.timeout.ms': 100 } });
after(() => broker.close());

const SOURCE = { 'connector.class': 'test.Source' };
const SINK = { 'connector.class': 'test.Sink' };

test('a connector with too many tasks fails, keeps its previous ones, and can be stopped, paused and resumed', async (t) => {
  const plugin = scriptedSource([], { tasks: ({ properties }) => [Array(Number(properties['n'])).fill({})] });
  const { herder } = await new Workers(t, broker, { plugins: [plugin] }).start();
  const reaches = (states: string) => until(() => statesOf(herder, 's') === states);
  await herder.put('s', { ...SOURCE, n: '1' });
  await reaches('RUNNING RUNNING');
  await herder.patch('s', { n: '2' });
  await reaches('FAILED RUNNING');
  assert.match(
    herder.status('s').connector.trace!,
    /greater than 1, the maximum number of tasks it is configured to create/,
  );

  for (const target of ['STOPPED', 'STOPPED', 'PAUSED'] as const) {
    await herder.setTarget('s', target);
    await reaches(target);
  }

  await herder.patch('s', { 'tasks.max.enforce': 'false' });
  await herder.setTarget('s', 'STARTED');
  await reaches('RUNNING RUNNING RUNNING');
});

test('a restart concerns exactly the tasks that its parameters select, on any worker', async (t) => {
  const [starts, source] = [[0, 0], scriptedSource([])];
  const plugin = scriptedSource([], {
    tasks: () => [[{}, {}]],
    start: (context) => {
      if (++starts[context.taskId]! <= 1 && context.taskId === 1) throw new Error('the first start fails');
      return source.start(context);
    },
  });

  const workers = new Workers(t, broker, { plugins: [plugin] });
  const { herder } = await workers.start('a');
  await workers.start('b');
  await herder.put('s', { ...SOURCE, 'tasks.max': '2' });
  await until(() => statesOf(herder, 's') === 'RUNNING RUNNING FAILED');
  for (const onlyFailed of [true, false]) await herder.restart('s', { includeTasks: false, onlyFailed });

  for (const [onlyFailed, expected] of [
    [true, '1,2'],
    [false, '2,3'],
  ] as const) {
    await herder.restart('s', { includeTasks: true, onlyFailed });
    await until(() => String(starts) === expected && statesOf(herder, 's') === 'RUNNING RUNNING RUNNING');
  }
});

test('reads, alters and resets the offsets of connectors that use another cluster', async (t) => {
  await using other = await startBroker({ topics: ['far'] });
  const plugins = [scriptedSource([[numbered('far', 1)]]), sinkOf(() => ({ async put() {} }))];
  const properties = { 'bootstrap.servers': broker.bootstrapServers };
  const { herder } = await new Workers(t, broker, { plugins, properties, exactlyOnce: 'enabled' }).start();
  const far = Object.fromEntries(
    ['producer', 'consumer', 'admin'].map((kind) => [`${kind}.override.bootstrap.servers`, other.bootstrapServers]),
  );

  for (const [name, config, offset] of [
    ['in', SOURCE, { n: 7 }],
    ['out', { ...SINK, topics: 'far', 'consumer.override.group.id': 'own' }, { kafka_offset: 0 }],
  ] as const) {
    await herder.put(name, { ...config, ...far });
    await until(async () => (await herder.offsets(name)).length === 1);
    await herder.setTarget(name, 'STOPPED');
    const changes = (await herder.offsets(name)).map(({ partition }) => ({ partition, offset }));
    await herder.changeOffsets(name, changes);
    assert.deepEqual(await herder.offsets(name), changes);
    for (const _ of ['once', 'again']) await herder.changeOffsets(name);
    assert.deepEqual(await herder.offsets(name), []);
  }
});

test("says why a sink's offsets cannot change while its group has a member", async (t) => {
  const { herder } = await new Workers(t, broker, { plugins: [sinkOf(() => ({ async put() {} }))] }).start();
  await broker.produce('haunted', { value: 'x' });
  await using zombie = (await broker.client()).consumer({
    groupId: 'connect-z',
    topics: 'haunted',
    autoOffsetReset: 'earliest',
  });
  await zombie.batches()[Symbol.asyncIterator]().next();
  await herder.put('z', { ...SINK, topics: 'haunted' }, { target: 'STOPPED' });
  const change = { partition: { kafka_topic: 'haunted', kafka_partition: 0 }, offset: { kafka_offset: 0 } };
  for (const changes of [[change], undefined])
    await assert.rejects(herder.changeOffsets('z', changes), { status: 500, message: /zombie sink task/ });
});

for (const assignor of ['RoundRobinAssignor', 'CooperativeStickyAssignor'])
  test(`a sink with ${assignor} follows topics that are created and deleted`, async (t) => {
    const [values, assigned] = [[] as unknown[], new Set<string>()];
    const plugin = sinkOf(() => ({
      put: async (records) => void values.push(...records.map(({ value }) => value)),
      onAssigned: async (partitions) => void partitions.map(({ topic }) => assigned.add(topic)),
      onRevoked: async (partitions) => void partitions.map(({ topic }) => assigned.delete(topic)),
    }));
    const workers = new Workers(t, broker, { plugins: [plugin] });
    const { herder } = await workers.start();
    const topics = [`${workers.id}-1`, `${workers.id}-2`];

    await herder.put('s', {
      ...SINK,
      topics: topics.join(),
      'consumer.override.group.id': `${workers.id}-sink`,
      'consumer.override.partition.assignment.strategy': `org.apache.kafka.clients.consumer.${assignor}`,
      'consumer.override.allow.auto.create.topics': 'false',
      'consumer.override.metadata.max.age.ms': '50',
      'consumer.override.heartbeat.interval.ms': '50',
    });

    for (const topic of topics) {
      await broker.produce(topic, { value: topic });
      await until(() => values.includes(topic));
    }

    await using admin = (await broker.client()).admin();
    await admin.deleteTopics([topics[0]!]);
    await until(() => String([...assigned]) === topics[1]);
    await broker.produce(topics[1]!, { value: 'last' });
    await until(() => values.includes('last'));
    assert.deepEqual([values, statesOf(herder, 's')], [[...topics, 'last'], 'RUNNING RUNNING']);
  });

test('an exactly-once source that writes to its own offsets topic fails', async (t) => {
  const plugins = [scriptedSource([[numbered('own-offsets', 1)]])];
  const { herder } = await new Workers(t, broker, { plugins, exactlyOnce: 'enabled' }).start();
  await herder.put('s', { ...SOURCE, 'offsets.storage.topic': 'own-offsets' });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  assert.match(herder.status('s').tasks[0]!.trace!, /may not produce to their own offsets topics/);
});

test('plugins that hang in their start or their stop keep neither other connectors nor the worker waiting', async (t) => {
  const never = new Promise<never>(() => {});
  let hanging = 0;
  const hang = (at: string, properties: Record<string, string>) => properties['at'] === at && ++hanging > 0 && never;

  const plugin = scriptedSource([], {
    async *tasks({ properties }) {
      await hang('connector', properties);
      yield [properties];
    },
    async start({ properties }) {
      await hang('start', properties);
      return { async *batches() {}, close: async () => void (await hang('stop', properties)) };
    },
  });

  const worker = await new Workers(t, broker, { plugins: [plugin], stopTimeoutMs: 50 }).start();
  const { herder } = worker;
  for (const at of ['connector', 'start', 'stop']) await herder.put(at, { ...SOURCE, at });
  await until(() => statesOf(herder, 'stop') === 'RUNNING RUNNING' && hanging === 2);
  await herder.delete('stop');
  await herder.put('usual', SOURCE);
  await until(() => statesOf(herder, 'usual') === 'RUNNING RUNNING' && hanging === 3);
  await worker.close();
});

test('neither creates nor tracks topics if its properties say so', async (t) => {
  const plugins = [scriptedSource([[numbered('untracked', 1)]])];
  const workers = new Workers(t, broker, { plugins, tracksTopics: false, createsTopics: false });
  const { herder } = await workers.start();
  await herder.put('s', {
    ...SOURCE,
    'topic.creation.default.partitions': '7',
    'topic.creation.default.replication.factor': '7',
  });
  await until(async () => (await workers.values('untracked')).length === 1);
  assert.throws(() => herder.topics('s'), /Topic tracking is disabled/);
  await assert.rejects(herder.resetTopics('s'), /Topic tracking is disabled/);
  assert.doesNotMatch(String(await workers.values(workers.options.statusTopic)), /untracked/);
});

test('is not healthy before it has created the connectors of its files', async () => {
  const port = await freePort();
  let status = 0;
  const validate = async () => {
    ({ status } = await new ConnectClient(`http://127.0.0.1:${port}`).request('GET', '/health'));
    return [];
  };
  const plugins = [scriptedSource([], { validate })];
  await using _ = await serversOf(broker)({}, { port, plugins, connectors: [{ name: 's', config: SOURCE }] });
  assert.equal(status, 503);
});

test('does not start with an internal topic that is not compacted', async (t) => {
  await broker.createTopic({ topic: 'deleting' });
  for (const name of ['configTopic', 'offsetTopic', 'statusTopic'])
    await assert.rejects(new Workers(t, broker).start('a', { [name]: 'deleting' }), /compact/);
});

test('is unhealthy while it cannot reach Kafka', async () => {
  await using own = await startBroker({ config: { 'group.min.session.timeout.ms': 100 } });
  const times = { 'session.timeout.ms': '500', 'rebalance.timeout.ms': '500', 'heartbeat.interval.ms': '50' };
  await using server = await serversOf(own)(times);
  const has = (status: number) =>
    until(async () => (await new ConnectClient(server.url).request('GET', '/health')).status === status);
  own.pause();
  await has(500);
  own.resume();
  await has(200);
});

test('serves the requests of Strimzi and kcctl, with the headers of their HTTP clients', async () => {
  await using server = await serversOf(broker)({}, { plugins: [scriptedSource([])] });
  const upgrade = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': '' };

  for (const [line, status, body] of [
    ['PUT /connectors/s/config', 201, { ...SOURCE, 'tasks.max': 1 }],
    ['GET /connectors/', 200],
    ['POST /connectors/', 409, { name: 's', config: SOURCE }],
    ['GET /connectors?expand=info&expand=status', 200],
    ['POST /connectors/s/restart?includeTasks=false&onlyFailed=false', 204],
    ['POST /connectors/s/restart?includeTasks=true&onlyFailed=true', 202],
    ['POST /connectors/s/tasks/0/restart', 204],
    ['PUT /connectors/s/pause', 202],
    ['PUT /connectors/s/stop', 204],
    ['DELETE /connectors/s/offsets', 200],
    ['GET /connector-plugins?connectorsOnly=false', 200],
    ['GET /admin/loggers/', 200],
    ['PUT /admin/loggers/root', 200, { level: 'WARN' }],
    ['PUT /admin/loggers/root?scope=cluster', 204, { level: 'INFO' }],
    ['DELETE /connectors/s', 204],
    ['GET /connectors/s/status', 404],
  ] as const) {
    const [method, path] = line.split(' ');
    const headers = { ...upgrade, accept: 'application/json', ...(body && { 'content-type': 'application/json' }) };
    const [response] = await once(
      request(server.url + path!, { method, headers }).end(JSON.stringify(body)),
      'response',
    );
    assert.equal(response.resume().statusCode, status, line);
    if (status === 201) await until(() => statesOf(server.herder, 's') === 'RUNNING RUNNING');
  }
});
