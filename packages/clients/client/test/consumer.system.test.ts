/** The consumer against a real broker in this process. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Kafka, type Stall, text } from '@skarab/client';
import { consumerCases, FAST_GROUPS, handoverCases, Scene, take } from '@skarab/client/testing';
import { startBroker, type TestBroker } from '@skarab/testing';
import { limitMs, testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { configureGroup } from '../../../../tests/harness/client-tests/groups.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';

let broker: TestBroker;
let scene: Scene;
before(async () => {
  broker = await startBroker({ config: FAST_GROUPS });
  scene = new Scene(new Kafka({ bootstrapServers: broker.bootstrapServers }));
});
after(() => broker.close());

for (const [name, run] of Object.entries({ ...consumerCases, ...handoverCases })) test(name, () => run(scene));

testOnBoth('says that the application has stalled, and leaves the group until it continues', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const scene = new Scene(kafka);
  const options = { ...(await scene.filled('stalled', 1, 10)), maxPollIntervalMs: limitMs(200) };
  const stalls: string[] = [];
  let lost = 0;
  await using consumer = kafka.consumer({
    ...options,
    onStalled: ({ what }) => void stalls.push(what),
    onLost: () => void lost++,
  });
  const records = consumer[Symbol.asyncIterator]();
  assert.equal((await records.next()).value?.value, '0');
  await using other = kafka.consumer(options);
  assert.deepEqual(await take(other, 1), ['0']);
  assert.deepEqual([stalls, lost], [['handler'], 1]);
});

testWithFaults('says that heartbeats and fetches get no response', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = await new Scene(kafka).filled('silent', 1, 1);
  const stalls = new Set<string>();
  const onStalled = ({ what }: Stall): void => void stalls.add(what);
  const limits = { requestTimeoutMs: limitMs(200), sessionTimeoutMs: limitMs(300), heartbeatIntervalMs: 100 };
  const consumer = kafka.consumer({ ...options, ...limits, clientId: 'silent', onStalled });
  assert.deepEqual(await take(consumer, 1), ['0']);
  const rest = take(consumer, 2);
  using silence = broker.network.silence({ clientId: 'silent' });
  await until(() => stalls.size >= 2);
  assert.deepEqual(stalls, new Set(['heartbeat', 'fetch']));
  silence.heal();
  await consumer.close();
  await rest;
});

testOnBoth('ends a handler that took too long by its signal, and joins its group again', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const scene = new Scene(kafka);
  const stop = new AbortController();
  const options = {
    ...(await scene.filled('slow-handler', 1, 2)),
    maxPollIntervalMs: limitMs(100),
    maxPollRecords: 1,
    signal: stop.signal,
  };

  await using consumer = kafka.consumer(options);
  const seen: (string | null)[] = [];
  const watchdog = setTimeout(() => stop.abort(), limitMs(5000));
  await consumer.forEach(async ({ value, signal }) => {
    seen.push(value);
    if (seen.length === 1) await simulateDelay(60_000, signal);
    else if (value === '1') stop.abort();
  });
  clearTimeout(watchdog);
  assert.deepEqual(seen, ['0', '0', '1']);
});

testOnBoth('errors come out of the loop', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const scene = new Scene(kafka);
  const options = await scene.filled('errors', 1, 3);
  const strict = kafka.consumer({ ...options, autoOffsetReset: 'none' });
  await assert.rejects(take(strict, 1), { code: 'NO_OFFSET' });
  await strict.seek(0);
  assert.deepEqual(await take(strict, 1), ['0']);
  await strict.close();
  const poisoned = kafka.consumer({ ...options, value: { deserialize: () => assert.fail('poison') } });
  await assert.rejects(take(poisoned, 1), {
    code: 'DESERIALIZATION',
    message: /value of errors-0 at offset 0: poison/,
  });
  await poisoned.close();
});

testWithFaults('a missing permission comes out of the loop, and the next loop continues', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = await new Scene(kafka).filled('forbidden', 1, 3);
  broker.faults.fail('ConsumerGroupHeartbeat', 'GROUP_AUTHORIZATION_FAILED');
  await using refused = kafka.consumer({ ...options, groupId: 'refused' });
  await assert.rejects(take(refused, 1), { code: 'GROUP_AUTHORIZATION_FAILED' });
  assert.deepEqual(await take(refused, 1), ['0']);
});

testOnBoth('a subscription creates its topic, and a consumer without topics has nothing to read', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using idle = kafka.consumer();
  await assert.rejects(take(idle, 1), /set topics, or call assign/);
  const options = { topics: 'made', value: text, autoOffsetReset: 'by_duration:PT1M' } as const;
  await using consumer = kafka.consumer({ ...options, groupId: 'made' });
  const first = take(consumer, 1);
  await broker.untilGroupStable('made');
  await broker.produce('made', 'x');
  assert.deepEqual(await first, ['x']);
});

testWithFaults(
  'a static member that restarts after a crash gets its partitions when its session ends',
  async (broker) => {
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    await configureGroup(broker, 'static', { 'consumer.session.timeout.ms': '1000' });
    const options = { ...(await new Scene(kafka).filled('static', 1, 1)), groupInstanceId: 'i' };
    const crashed = kafka.consumer({ ...options, clientId: 'crashed' });
    assert.deepEqual(await take(crashed, 1), ['0']);
    using _silence = broker.network.silence({ clientId: 'crashed' });
    await using restarted = kafka.consumer(options);
    assert.deepEqual(await take(restarted, 1), ['0']);
    await crashed.close({ timeoutMs: 0 });
  },
);

testWithFaults('a consumer that closes while it joins does not keep its partitions', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = await new Scene(kafka).filled('hasty', 1, 1);
  broker.faults.delay('ConsumerGroupHeartbeat', 30, { clientId: 'hasty' });
  const hasty = new Kafka({ bootstrapServers: broker.bootstrapServers, clientId: 'hasty' }).consumer(options);
  const loop = take(hasty, 1);
  await until(() => broker.faults.pending.length === 0);
  await hasty.close();
  assert.deepEqual(await loop, []);
  // A session lasts 45 s.
  // On JVM Kafka too, this is well below the session that a member would wait for.
  const signal = AbortSignal.timeout(Math.min(limitMs(5000), 20_000));
  await using next = kafka.consumer({ ...options, signal });
  assert.deepEqual(await take(next, 1), ['0']);
});

testWithFaults('a classic group does not wait for a consumer that was closed while it joined', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = {
    ...(await new Scene(kafka).filled('brief', 2, 2)),
    groupProtocol: 'classic',
    heartbeatIntervalMs: 50,
  } as const;
  await using first = kafka.consumer(options);
  await take(first, 1);
  broker.faults.delay('JoinGroup', 50, { clientId: 'brief' });
  const brief = kafka.consumer({ ...options, clientId: 'brief' });
  void take(brief, 1);
  await until(() => broker.faults.pending.length === 0);
  await brief.close();
  await using second = kafka.consumer(options);
  void take(second, 2);
  // A session lasts 45 s.
  await until(() => second.assignment.length > 0, { timeoutMs: 20_000 });
});

testWithFaults('joins with the classic protocol at once when the broker lacks the new one', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = await new Scene(kafka).filled('old-broker', 1, 1);
  broker.faults.fail('ConsumerGroupHeartbeat', 'UNSUPPORTED_VERSION');
  const signal = AbortSignal.timeout(limitMs(4000));
  await using consumer = kafka.consumer({ ...options, autoCommit: false, signal });
  assert.deepEqual(await take(consumer, 1), ['0']);
});

test('fetches again after a full response that has only aborted records', async () => {
  await broker.createTopic({ topic: 'mostly-aborted' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using producer = kafka.producer({ transactionalId: 'mostly-aborted' });
  const aborted = await producer.beginTransaction();
  for (let count = 0; count < 5; count++) await aborted.send({ topic: 'mostly-aborted', value: 'x'.repeat(1000) });
  await aborted.abort();
  await producer.transaction((transaction) => transaction.send({ topic: 'mostly-aborted', value: 'committed' }));
  const signal = AbortSignal.timeout(20_000);
  await using consumer = kafka.consumer({
    isolationLevel: 'read_committed',
    maxPartitionFetchBytes: 1000,
    value: text,
    signal,
  });
  consumer.assign([{ topic: 'mostly-aborted', partition: 0, offset: 0 }]);
  assert.deepEqual(await take(consumer, 1), ['committed']);
});
