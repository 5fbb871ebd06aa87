import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { type LogPosition, type PositionReset, RetriableError, type SourceTask } from '@skarab/connector';
import { MetricsRegistry, renderPrometheus } from '@skarab/telemetry';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { ignoredFilters, ignoredSettings, misspelledSettings } from '../src/core/ignored-settings.ts';
import { watchConsumer, watchTopics } from '../src/job/consumer-watch.ts';
import { restartIfDeleted } from '../src/job/deleted-topics.ts';
import { DeliveryWatch, settle } from '../src/job/delivery-watch.ts';
import type { JobScope } from '../src/job/job-scope.ts';
import { STALL_MS, Stalls } from '../src/job/stalls.ts';
import { scriptedSource, sinkOf, statesOf, Workers } from './workers.ts';

const broker = await startBroker();
after(() => broker.close());
const admin = (await broker.client()).admin();
after(() => admin.close());

const SINK = { 'connector.class': 'test.Sink' };

async function scrape(metrics: MetricsRegistry): Promise<string> {
  await metrics.prepare();
  return [...renderPrometheus(metrics, () => 0)].join('');
}

test('a blocked partition is in the status and the metrics, and the others continue', async (t) => {
  const received: unknown[] = [];
  const errors = new Map<unknown, Error>([
    ['a1', new RetriableError('the table is locked')],
    ['b2', new Error('the value does not fit')],
    ['c3', new Error('nothing is left')],
  ]);
  const sink = sinkOf(() => ({
    isConfined: () => true,
    put(records) {
      for (const { value } of records) if (errors.has(value)) throw errors.get(value);
      received.push(...records.map(({ value }) => value));
    },
  }));
  const metrics = new MetricsRegistry();
  const workers = new Workers(t, broker, { plugins: [sink], metrics });
  const [a, b] = [`${workers.id}-a`, `${workers.id}-b`];
  await broker.produce(a, { value: 'a1', timestamp: Date.now() - 3_600_000 });
  await broker.createTopic({ topic: b });
  const { herder } = await workers.start();
  const traceOf = (): string => herder.status('s').tasks[0]?.trace ?? '';
  await herder.put('s', { ...SINK, topics: `${a},${b}` });
  await until(
    () => statesOf(herder, 's') === 'RUNNING RUNNING' && /a-0 is being retried: the table is locked/.test(traceOf()),
  );

  await broker.produce(a, { value: 'a2' });
  await broker.produce(b, { value: 'b1' });
  await until(() => received.includes('b1'));
  assert.deepEqual(received, ['b1']);
  assert.match(await scrape(metrics), /task_stalled_seconds\{[^}]*cause="partition"/);
  assert.match(await scrape(metrics), /sink_task_lag_seconds\{.*\} 3[6-9]\d\d/);

  errors.delete('a1');
  await until(() => received.includes('a2') && traceOf() === '');
  assert.deepEqual(received, ['b1', 'a1', 'a2']);
  assert.match(await scrape(metrics), /connector_task_stalled\{.*\} 0/);

  await broker.produce(b, { value: 'b2' });
  await until(() => statesOf(herder, 's') === 'RUNNING FAILED' && /b-0 has failed.*does not fit/.test(traceOf()));
  await broker.produce(a, { value: 'a3' });
  await until(() => received.includes('a3'));

  // The task as a whole fails with its last topic. After a restart, nothing has been skipped.
  await broker.produce(a, { value: 'c3' });
  await until(() => /^Error: nothing is left/.test(traceOf()));
  errors.clear();
  await herder.put('s', { ...SINK, topics: `${b},${a}` });
  await until(() => received.includes('b2') && received.includes('c3'));
});

test('a position that a sink has stored names its topic, so a recreated topic is detected after a restart', async (t) => {
  const [received, resets] = [[] as unknown[], [] as PositionReset[]];
  let stored: readonly LogPosition[] = [];
  const sink = sinkOf(() => ({
    onAssigned: () => stored,
    put: (records) => void received.push(...records.map(({ value }) => value)),
    flush(positions) {
      stored = positions;
    },
    onReset: (reset) => void resets.push(reset),
  }));
  const workers = new Workers(t, broker, { plugins: [sink] });
  const topic = `${workers.id}-in`;
  await broker.produce(topic, { value: 'old' });
  const { herder } = await workers.start();
  await herder.put('s', { ...SINK, topics: topic });
  await until(() => stored[0]?.offset === 1);
  const { topicId } = (await admin.listTopics()).find(({ name }) => name === topic)!;
  assert.deepEqual(stored, [{ topic, partition: 0, offset: 1, topicId, leaderEpoch: 0 }]);
  await until(async () => (await admin.listGroupOffsets('connect-s')).offsets[0]?.leaderEpoch === 0);

  await herder.delete('s');
  await until(async () => (await admin.describeConsumerGroups('connect-s')).members.length === 0);
  await admin.deleteTopics(topic);
  await broker.createTopic({ topic });
  await broker.produce(topic, [{ value: 'first' }, { value: 'second' }]);
  await herder.put('s', { ...SINK, topics: topic });
  await until(() => received.includes('second'));
  assert.deepEqual(received, ['old', 'first', 'second']);
  assert.deepEqual(resets, [{ topic, partition: 0, offset: 1, reason: 'recreated' }]);
});

test('a stall that a source reports is in its status and metrics until it ends', async (t) => {
  let report!: (reason: string | undefined) => void;
  const source = scriptedSource([], {
    start({ reportStall }) {
      report = (reason) => reportStall('publication', reason, 'FAILED');
      report('a table is missing');
      return { async *batches() {}, lagMs: () => 4500 };
    },
  });
  const metrics = new MetricsRegistry();
  const { herder } = await new Workers(t, broker, { plugins: [source], metrics }).start();
  await herder.put('p', { 'connector.class': 'test.Source' });
  await until(async () => /source_task_lag_seconds\{.*\} 4.5/.test(await scrape(metrics)));
  await until(() => statesOf(herder, 'p') === 'RUNNING FAILED');
  assert.equal(herder.status('p').tasks[0]!.trace, 'a table is missing');
  report(undefined);
  await until(() => statesOf(herder, 'p') === 'RUNNING RUNNING' && herder.status('p').tasks[0]!.trace === undefined);
});

test('a call that hangs and a topic that gets no acknowledgement become stalls, although another topic is busy', async () => {
  const clock = new ManualClock(0);
  let reasons: string[] = [];
  const stalls = new Stalls(clock, String, (all) => {
    reasons = all.map(({ reason }) => reason.split('.')[0]!);
  });
  const deliveries = new DeliveryWatch({ clock, stalls, addMetric() {} } as unknown as JobScope, {} as SourceTask);
  const call = Promise.withResolvers<void>();
  const pending = stalls.watch('external', () => 'The call hangs')(() => call.promise);
  const stuck = deliveries.add('stuck');
  deliveries.add('busy');
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 1000) {
      settle(deliveries.add('busy'));
      await clock.advance(1000);
    }
  };

  await pass(STALL_MS / 2);
  assert.deepEqual(reasons, []);
  await pass(STALL_MS);
  assert.deepEqual(reasons, ['The call hangs', 'Kafka does not accept the records for stuck']);
  call.resolve();
  await pending;
  settle(stuck);
  await pass(2000);
  assert.deepEqual(reasons, []);
});

test('a partition that cannot be read becomes a stall, while the consumer reads the others', async (t) => {
  t.after(() => broker.faults.clear());
  for (const topic of ['healthy', 'offline']) await broker.createTopic({ topic });
  broker.faults.fail('Fetch', 'LEADER_NOT_AVAILABLE', { topic: 'offline', times: Number.MAX_SAFE_INTEGER });
  await using consumer = (await broker.client()).consumer({ autoOffsetReset: 'earliest' });
  consumer.assign(['healthy', 'offline'].map((topic) => ({ topic, partition: 0 })));
  void Array.fromAsync(consumer);
  const isOnlyOffline = (): boolean => String(consumer.unreachable().map(({ topic }) => topic)) === 'offline';
  await until(isOnlyOffline);

  const clock = new ManualClock(0);
  let reason: string | undefined;
  const stalls = new Stalls(clock, String, ([first]) => {
    reason = first?.reason;
  });
  watchConsumer({ clock, stalls }, consumer);
  await clock.advance(2 * STALL_MS);
  assert.match(reason!, /^offline-0 cannot be read/);
});

test('a source restarts if its records wait for a partition that a recreated topic lacks', async (t) => {
  await broker.createTopic({ topic: 'shrunk', partitions: 2 });
  const reasons: string[] = [];
  const scope = { signal: t.signal, fail: ({ message }: Error) => reasons.push(message) } as unknown as JobScope;
  const onStuck = restartIfDeleted(scope, () => admin);
  await broker.createTopic({ topic: 'intact', partitions: 3 });
  for (const topic of ['intact', 'shrunk']) onStuck(topic, { inFlight: 1, settled: 0, highestChosen: 2 });
  await until(() => reasons.length > 0);
  assert.match(reasons.join(), /^The topic shrunk was deleted[^,]*,[^,]*$/);
});

test('a sink says which of its topics do not exist, until they do', async (t) => {
  await broker.createTopic({ topic: 'invoices' });
  const clock = new ManualClock(0);
  const reasons: (string | undefined)[] = [];
  const watch = (index: number, topics: Parameters<typeof watchTopics>[2]): void => {
    const stalls = new Stalls(clock, String, ([first]) => {
      reasons[index] = first?.reason;
    });
    void watchTopics({ clock, stalls, signal: t.signal }, admin, topics);
  };
  const reach = (pattern: RegExp) =>
    until(async () => {
      await clock.advance(STALL_MS);
      return pattern.test(reasons.join('|'));
    });

  watch(0, ['invoices', 'invoces']);
  watch(1, (topic) => topic === 'invoces');
  await reach(/them: invoces. Did you mean invoices\?\|No topic matches/);
  await broker.createTopic({ topic: 'invoces' });
  await reach(/^\|$/);
});

test('a misspelled setting gets a suggestion, and is an error if it would have kept data out', () => {
  const declared = ['column.exclude.list', 'publication.name', 'snapshot.mode', 'transforms'];
  for (const [name, meant] of [
    ['colum.exclude.list', 'column.exclude.list'],
    ['colum.mask.with.3.chars', 'column.mask.*'],
    ['column.msk.hash.SHA-256.with.salt.pepper', 'column.mask.*'],
    ['publicaton.name', 'publication.name'],
    ['transform', 'transforms'],
  ] as const) {
    const message = ignoredFilters({ [name]: 'x' }, declared)[0]![1];
    assert.ok(message.endsWith(`Did you mean ${meant}?`) && !message.includes('pepper'), message);
  }

  const harmless = { 'snapshot.mod': 'x', 'column.mask.with.3.chars': 'x', 'max.queue.size': '1' };
  assert.deepEqual(ignoredFilters(harmless, declared), []);
  assert.deepEqual(misspelledSettings(harmless, declared), ['snapshot.mod has no effect. Did you mean snapshot.mode?']);
  assert.match(ignoredSettings({ 'transforms.mask.type': 'MaskField' }, {})[0]!, /transforms does not list mask/);
});

test('requests for a rewind that has not begun yet count as one', async (t) => {
  const calls: string[] = [];
  const sink = sinkOf(({ requestRewind }) => ({
    put() {
      if (calls.push('put') === 1) for (let i = 0; i < 3; i++) requestRewind();
    },
    flush: () => [],
    onRevoked: () => void calls.push('revoked'),
  }));
  const workers = new Workers(t, broker, { plugins: [sink] });
  await broker.produce(`${workers.id}-in`, { value: 'a' });
  await (await workers.start()).herder.put('s', { ...SINK, topics: `${workers.id}-in` });
  await until(() => calls.lastIndexOf('put') > 0);
  assert.deepEqual(calls, ['put', 'revoked', 'put']);
});
