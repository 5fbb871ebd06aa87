import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { type Logger, stackOf } from '@skarab/base';
import { kafkaProviders } from '@skarab/config';
import type { Herder } from '@skarab/connect';
import {
  DataError,
  defineConverter,
  defineSource,
  PermanentError,
  RetriableError,
  type SourceItem,
  setting,
} from '@skarab/connector';
import { MetricsRegistry, renderPrometheus } from '@skarab/telemetry';
import { startBroker } from '@skarab/testing';
import { quietPeriod } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { counted, countingSource, numbered, scriptedSource, sinkOf, statesOf, Workers } from './workers.ts';

const broker = await startBroker();
after(() => broker.close());
const admin = (await broker.client()).admin();
after(() => admin.close());

const SOURCE = { 'connector.class': 'test.Source' };
const SINK = { 'connector.class': 'test.Sink' };
const storedOf = async (herder: Herder, name: string): Promise<string> =>
  (await herder.offsets(name)).map(({ offset }) => Object.values(offset!)).join();

test('stores no offset past a record that Kafka has not acknowledged, although later records of another topic are', async (t) => {
  const batches: SourceItem[][] = [];
  const workers = new Workers(t, broker, { plugins: [scriptedSource(batches)], commitTimeoutMs: 20 });
  const [slow, fast] = [`${workers.id}-slow`, `${workers.id}-fast`];
  await broker.createTopic({ topic: slow });
  await broker.createTopic({ topic: fast });
  const { herder } = await workers.start();
  await herder.put('s', SOURCE);
  batches.push([numbered(fast, 1)]);
  await until(async () => (await storedOf(herder, 's')) === '1');
  broker.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', { topic: slow, times: Number.MAX_SAFE_INTEGER });
  batches.push([numbered(slow, 2), numbered(fast, 3), { sourcePartition: { p: 1 }, sourceOffset: { n: 9 } }]);
  await broker.waitForMessages(fast, 2);
  await until(async () => (await storedOf(herder, 's')).endsWith('9'));
  assert.equal(await storedOf(herder, 's'), '1,9');
  broker.faults.clear();
  await until(async () => (await storedOf(herder, 's')) === '3,9');
});

test('a record that is too large fails a source, unless errors.tolerance skips it, and then the offsets go on', async (t) => {
  const batches: SourceItem[][] = [];
  const workers = new Workers(t, broker, { plugins: [scriptedSource(batches)] });
  const topic = `${workers.id}-out`;
  batches.push([numbered(topic, 1), numbered(topic, 2, 'x'.repeat(2 << 20)), numbered(topic, 3)]);
  const { herder } = await workers.start();
  await herder.put('strict', SOURCE);
  await until(() => statesOf(herder, 'strict') === 'RUNNING FAILED');
  assert.match(herder.status('strict').tasks[0]!.trace!, /Tolerance exceeded.*KAFKA_PRODUCE.*maxRequestSize/s);
  assert.equal(await storedOf(herder, 'strict'), '1');
  await herder.put('tolerant', { ...SOURCE, 'errors.tolerance': 'all' });
  await until(async () => (await storedOf(herder, 'tolerant')) === '3');
  assert.deepEqual(await workers.values(topic), ['1', '1', '3']);
});

test('errors.tolerance does not skip the records of a topic that a source may not write', async (t) => {
  const batches: SourceItem[][] = [];
  const workers = new Workers(t, broker, { plugins: [scriptedSource(batches)] });
  const topic = `${workers.id}-out`;
  batches.push([numbered(topic, 1)]);
  broker.faults.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', { topic });
  const { herder } = await workers.start();
  await herder.put('s', { ...SOURCE, 'errors.tolerance': 'all' });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  assert.equal(await storedOf(herder, 's'), '');
});

test('errors.tolerance does not skip records when a converter needs an operator', async (t) => {
  const refuse = (): never => {
    throw new PermanentError('the registry rejects the credentials');
  };
  const refused = defineConverter({
    className: 'test.Refused',
    settings: {},
    create: () => ({ encode: refuse, decode: refuse }),
  });
  const workers = new Workers(t, broker, { plugins: [scriptedSource([[numbered('unused', 1)]]), refused] });
  const { herder } = await workers.start();
  await herder.put('s', { ...SOURCE, 'value.converter': 'Refused', 'errors.tolerance': 'all' });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  assert.equal(await storedOf(herder, 's'), '');
});

test('takes a bounded number of records from a source while Kafka takes none', async (t) => {
  let yielded = 0;
  const endless = scriptedSource([], {
    start: ({ properties }) => ({
      async *batches() {
        while (yielded < 1e6) yield Array.from({ length: 1000 }, () => numbered(properties['topic']!, ++yielded));
      },
    }),
  });
  const workers = new Workers(t, broker, { plugins: [endless], commitTimeoutMs: 10 });
  const topic = `${workers.id}-out`;
  broker.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', { topic, times: Number.MAX_SAFE_INTEGER });
  await (await workers.start()).herder.put('s', { ...SOURCE, topic });
  await until(() => yielded > 16_000);
  await quietPeriod(150);
  assert.equal(yielded, 17_000);
});

test('creates topics by their group, applies a transform where its predicate says, and retries a converter', async (t) => {
  let failures = 2;
  const late = defineConverter({
    className: 'test.Late',
    settings: {},
    create: () => ({
      encode: async (_, { value }) => (failures-- > 0 ? Promise.reject(new RetriableError('away')) : `<${value}>`),
      decode: () => ({ value: null }),
    }),
  });

  const batches: SourceItem[][] = [];
  const metrics = new MetricsRegistry();
  const workers = new Workers(t, broker, { plugins: [scriptedSource(batches), late], metrics });
  const [kept, moved] = [`${workers.id}-kept`, `${workers.id}-moved`];
  batches.push([numbered(kept, 1), numbered('other', 2)]);
  const { herder } = await workers.start();

  await herder.put('s', {
    ...SOURCE,
    'value.converter': 'Late',
    'errors.retry.timeout': '-1',
    'errors.retry.delay.max.ms': '1',
    transforms: 'route',
    'transforms.route.type': 'RegexRouter',
    'transforms.route.regex': '.*',
    'transforms.route.replacement': moved,
    'transforms.route.predicate': 'kept',
    'transforms.route.negate': 'true',
    predicates: 'kept',
    'predicates.kept.type': 'TopicNameMatches',
    'predicates.kept.pattern': '.*-kept',
    'topic.creation.default.partitions': '2',
    'topic.creation.default.replication.factor': '-1',
    'topic.creation.groups': 'wide',
    'topic.creation.wide.include': '.*-moved',
    'topic.creation.wide.partitions': '3',
  });

  await until(async () => (await storedOf(herder, 's')) === '2' && herder.topics('s').length === 2);
  assert.deepEqual([await workers.values(kept), await workers.values(moved)], [['<1>'], ['<2>']]);
  assert.deepEqual(
    (await admin.describeTopics([kept, moved])).map(({ partitions }) => partitions.length),
    [2, 3],
  );

  await metrics.prepare();
  const page = [...renderPrometheus(metrics, () => 0)].join('');
  assert.match(page, /^kafka_connect_task_error_retries_total\{connector="s",task="0"\} 2$/m);
  assert.match(page, /^kafka_connect_connector_task_status\{connector="s",task="0",status="running"\} 1$/m);
});

test('a sink commits the offset from before the transforms, and only what its flush has made durable', async (t) => {
  const seen: string[] = [];
  let [durable, refusals] = [1, 1];
  const sink = sinkOf(() => ({
    put(records) {
      if (refusals-- > 0) throw new RetriableError('away');
      seen.push(...records.map(({ topic, value }) => `${topic} ${value}`));
    },
    flush: (offsets) => offsets.map((place) => ({ ...place, offset: durable })),
  }));
  const workers = new Workers(t, broker, { plugins: [sink] });
  const [name, topics] = [workers.id, `${workers.id}-in`];
  await broker.produce(topics, ['a', 'b', 'c']);

  const worker = await workers.start();
  const route = {
    transforms: 'r',
    'transforms.r.type': 'RegexRouter',
    'transforms.r.regex': '.*',
    'transforms.r.replacement': 'routed',
  };
  await worker.herder.put(name, { ...SINK, topics, ...route });
  await until(async () => (await storedOf(worker.herder, name)) === '1');
  assert.equal((await worker.herder.offsets(name))[0]!.partition['kafka_topic'], topics);

  // A task cannot vouch for records that it has not received.
  durable = 7;
  await worker.close();
  await workers.start();
  await until(() => seen.length === 5);
  assert.deepEqual(seen, ['routed a', 'routed b', 'routed c', 'routed b', 'routed c']);
});

test('repeats the records since the last commit when a flush fails, and flushes once more before it stops', async (t) => {
  const calls: string[] = [];
  let commit!: () => void;

  const sink = sinkOf(({ requestCommit, signal }) => {
    commit = requestCommit;
    return {
      onAssigned: (partitions) =>
        calls.push('assigned') === 1 ? partitions.map((one) => ({ ...one, offset: 1 })) : [],
      put: (records) => void calls.push(records.map(({ value }) => value).join('')),
      flush(_, isLast) {
        calls.push(isLast && !signal.aborted ? 'last flush' : 'flush');
        if (!isLast) throw new RetriableError('lost');
      },
      onRevoked: () => void calls.push('revoked'),
      close: () => void calls.push('closed'),
    };
  });

  const workers = new Workers(t, broker, { plugins: [sink], commitIntervalMs: 600_000 });
  const [name, topics] = [workers.id, `${workers.id}-in`];
  await broker.produce(topics, ['a', 'b', 'c']);

  const worker = await workers.start();
  await worker.herder.put(name, { ...SINK, topics });
  await until(() => calls.length === 2);
  commit();
  await until(() => calls.length === 6);
  await worker.close();
  assert.deepEqual(calls, ['assigned', 'bc', 'flush', 'revoked', 'assigned', 'bc', 'last flush', 'revoked', 'closed']);
  assert.equal((await admin.listGroupOffsets(`connect-${name}`)).offsets[0]!.offset, 3);
});

test('commits the offset of a bad record only when the dead letter queue has it', async (t) => {
  const sink = sinkOf(({ reject }) => ({
    put(records) {
      for (const record of records) if (record.value === 2) reject(record, new DataError('two'));
    },
  }));
  const workers = new Workers(t, broker, { plugins: [sink] });
  const [name, topics, dead] = [workers.id, `${workers.id}-in`, `${workers.id}-dead`];
  await broker.produce(topics, ['{', '2', '3']);
  broker.faults.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', { topic: dead, times: Number.MAX_SAFE_INTEGER });

  const { herder } = await workers.start();
  await herder.put(name, {
    ...SINK,
    topics,
    'value.converter': 'Json',
    'value.converter.schemas.enable': 'false',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': dead,
    'errors.deadletterqueue.topic.replication.factor': '1',
    'errors.deadletterqueue.context.headers.enable': 'true',
  });
  await until(() => statesOf(herder, name) === 'RUNNING FAILED');
  assert.equal(await storedOf(herder, name), '');

  broker.faults.clear();
  await herder.restart(name, { includeTasks: true, onlyFailed: true });
  await until(async () => (await storedOf(herder, name)) === '3');
  const letters = (await broker.messages(dead)).map(({ value, headers }) => [value, headers['__connect.errors.stage']]);
  assert.deepEqual(letters, [
    ['{', 'VALUE_CONVERTER'],
    ['2', 'TASK_PUT'],
  ]);
});

test('restarts a failed task if asked, shows it as FAILED meanwhile, and respects a pause and a permanent error', async (t) => {
  let [starts, error]: [number, Error | undefined] = [0, new Error('the database is unavailable')];
  const { start } = scriptedSource([]);
  const fragile = scriptedSource([], {
    start: (context) => (++starts && error === undefined ? start(context) : Promise.reject(error)),
  });
  const workers = new Workers(t, broker, { plugins: [fragile], restartBackoffMaxMs: 5 });
  const { herder } = await workers.start();
  await herder.put('s', { ...SOURCE, 'task.restart.enable': 'true' });
  await until(() => starts > 3 && statesOf(herder, 's') === 'RUNNING FAILED');
  assert.match(herder.status('s').tasks[0]!.trace!, /the database is unavailable/);

  await herder.setTarget('s', 'PAUSED');
  await until(() => statesOf(herder, 's') === 'PAUSED PAUSED');
  [starts, error] = [0, undefined];
  await quietPeriod(30);
  assert.equal(starts, 0);

  await herder.setTarget('s', 'STARTED');
  await until(() => statesOf(herder, 's') === 'RUNNING RUNNING');
  [starts, error] = [0, new PermanentError('the slot is lost')];
  await herder.restartJob({ connector: 's', task: 0 });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  await quietPeriod(30);
  assert.equal(starts, 1);
});

test('restarts the tasks when only the converter has changed, and abandons one that does not stop', async (t) => {
  const batches: SourceItem[][] = [];
  const { start } = scriptedSource(batches);
  const stuck = scriptedSource([], {
    tasks: () => [[{}]],
    start: async (context) => ({ ...(await start(context)), close: () => new Promise(() => {}) }),
  });
  const workers = new Workers(t, broker, { plugins: [stuck], stopTimeoutMs: 50 });
  const topic = `${workers.id}-out`;
  batches.push([numbered(topic, 1)]);
  const { herder } = await workers.start();
  await herder.put('s', SOURCE);
  await until(async () => (await workers.values(topic)).length === 1);
  await herder.patch('s', { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' });
  await until(async () => (await workers.values(topic)).length === 2);
  assert.deepEqual(await workers.values(topic), ['1', '"1"']);
});

test('the value of a placeholder appears in no topic, response or log', async (t) => {
  const secret = 'sesame-7f3a';
  const lines: string[] = [];
  const write = (fields: object, message: string): void =>
    void lines.push(`${message} ${Object.values(fields).map(stackOf)}`);
  const logger: Logger = { debug: write, info: write, warn: write, error: write, child: () => logger };

  const leaky = defineSource({
    className: 'test.Source',
    settings: { login: setting.string('A login.'), port: setting.int('A port.', { default: 1 }) },
    tasks: ({ properties, settings }) => [[{ ...properties, url: `db://${settings.login}@host` }]],
    start({ properties, logger: own }) {
      own.info({ properties }, `connecting to ${properties['url']}`);
      throw new Error(`cannot reach ${properties['url']}, whose length is ${properties['url']!.length}`);
    },
  });

  const properties = {
    'config.providers': 'env',
    'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'config.providers.env.param.allowlist.pattern': 'LOGIN',
  };

  const workers = new Workers(t, broker, {
    plugins: [leaky],
    logger,
    properties,
    providers: kafkaProviders({ LOGIN: secret }),
  });
  const { herder } = await workers.start();
  const placeholder = ['$', '{env:LOGIN}'].join('');
  const config = { ...SOURCE, name: 's', login: placeholder };
  const responses: unknown[] = [await herder.put('s', config), await herder.validate({ ...config, port: placeholder })];
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED');
  assert.ok(herder.status('s').tasks[0]!.trace!.includes(`cannot reach db://${placeholder}@host, whose length is 21`));

  responses.push(
    herder.status('s'),
    herder.info('s'),
    herder.tasks('s'),
    await herder.patch('s', { port: placeholder }).catch(String),
  );

  const topics = await Promise.all(
    ['configs', 'status', 'offsets'].map((name) => workers.values(`${workers.id}-${name}`)),
  );
  assert.ok(lines.some((line) => line.startsWith('connecting to')));
  assert.doesNotMatch(JSON.stringify([responses, topics, lines]), /sesame/);
});

test('rejects what the policy for overrides, the clients or the plugins do not allow, and lists the classes that exist', async (t) => {
  const workers = new Workers(t, broker, {
    plugins: [scriptedSource([])],
    overridePolicy: 'Allowlist',
    overrideAllowlist: ['acks'],
  });
  const { herder } = await workers.start();
  const refused = (config: object, message: RegExp) =>
    assert.rejects(herder.put('s', { ...SOURCE, ...config }), { status: 400, message });
  await refused({ 'producer.override.linger.ms': '1' }, /The 'Allowlist' policy does not allow 'linger.ms'/);

  await refused({ 'producer.override.acks': 'some' }, /acks: must be all, -1, 1, 0/);
  await refused(
    { 'connector.class': 'Nothing' },
    /name matches Nothing, available connectors are: .*FileStreamSinkConnector/,
  );
  await refused(
    { 'value.converter': 'Nothing' },
    /value.converter: Class Nothing could not be found. Available are: .*JsonConverter/,
  );

  await refused({ 'connector.plugin.version': '[9,)' }, /not found that matches the version range/);
  await refused({ 'topic.creation.default.partitions': '1' }, /topic.creation.default.replication.factor/);
  await refused(
    { transforms: 'f', 'transforms.f.type': 'Filter', 'transforms.f.predicate': 'p' },
    /predicates does not list/,
  );
});

test('ends transactions where the connector says, and stores the offsets of committed ones only', async (t) => {
  const batches: SourceItem[][] = [];
  const workers = new Workers(t, broker, {
    plugins: [scriptedSource(batches, { definesTransactions: () => true })],
    exactlyOnce: 'enabled',
  });
  const topic = `${workers.id}-out`;
  batches.push(
    [numbered(topic, 1), { transaction: 'abort' }, numbered(topic, 2)],
    [numbered(topic, 3), { transaction: 'commit' }, numbered(topic, 4)],
  );
  const worker = await workers.start();
  await worker.herder.put('s', { ...SOURCE, 'transaction.boundary': 'connector' });
  await broker.waitForMessages(topic, 2);
  await worker.herder.setTarget('s', 'STOPPED');
  await until(() => statesOf(worker.herder, 's') === 'STOPPED');
  assert.deepEqual([await workers.values(topic), await storedOf(worker.herder, 's')], [['2', '3'], '3']);
});

test("a reset clears a connector's own offsets topic and the worker's, so that no old offset comes back", async (t) => {
  const workers = new Workers(t, broker, { plugins: [countingSource({ n: 2 })], exactlyOnce: 'enabled' });
  const [topic, own] = [`${workers.id}-out`, `${workers.id}-own`];
  const { herder } = await workers.start();
  const config = { 'connector.class': 'Counter', topic, 'transaction.boundary': 'interval' };
  await herder.put('s', { ...config, 'offsets.storage.topic': own });
  await until(
    async () =>
      (await workers.values(topic)).length === 12 && (await workers.values(`${workers.id}-offsets`)).length >= 6,
  );
  assert.ok((await workers.values(own)).includes('{"n":2}'));
  await herder.setTarget('s', 'STOPPED');
  await herder.changeOffsets('s');
  assert.deepEqual(await herder.offsets('s'), []);
  await herder.put('s', config, { target: 'STARTED' });
  await until(async () => (await workers.values(topic)).length === 24);
  assert.deepEqual((await workers.values(topic)).slice(12).sort(), counted(2));
});
