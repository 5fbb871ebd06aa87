/**
 * Clients that exceed their quotas must be throttled as by JVM Kafka, at the same requests and for about the same time.
 *
 * The test client ignores throttle times, so that it measures the delays that the broker enforces.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { simulateDelay } from '../../harness/delays.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { QuotaClient, type TimedResponse } from '../../harness/raw-client/quota-client.ts';
import { assertFasterThan } from '../../harness/time-limits.ts';
import { type BrokerProcess, skarab, startBroker } from '../harness.ts';
import { servedApiKeys } from '../served-apis.ts';

const WINDOW_MS = 1000;
const WINDOWS = 3;
const properties = {
  'quota.window.num': String(WINDOWS),
  'controller.quota.window.num': String(WINDOWS),
};
const UNKNOWN_TOPIC_OR_PARTITION = 3;
const TOPIC_ALREADY_EXISTS = 36;
const THROTTLING_QUOTA_EXCEEDED = 89;

/** Runs a scenario on both brokers, first on JVM Kafka. */
async function onBoth<T>(
  t: TestContext,
  scenario: (broker: BrokerProcess) => Promise<T>,
): Promise<{ readonly jvm: T; readonly ours: T } | undefined> {
  const kafka = await requireKafkaJvm(t);
  if (kafka === undefined) return undefined;
  const ours = process.env['SKARAB_FOREIGN_BROKER'] === 'jvm' ? kafka : skarab;
  const jvm = await scenario(await startBroker(t, kafka, properties));
  return { jvm, ours: await scenario(await startBroker(t, ours, properties)) };
}

/** Sends requests one after the other for `durationMs`. */
async function hammer(
  durationMs: number,
  send: (i: number) => Promise<TimedResponse>,
): Promise<readonly TimedResponse[]> {
  const responses: TimedResponse[] = [];
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs) responses.push(await send(responses.length));
  return responses;
}

/** Returns the rate after throttling has started, because the first requests may be a burst. */
function bytesPerSecond(responses: readonly TimedResponse[]): number {
  const held = responses.slice(responses.findIndex(({ throttleMs }) => throttleMs > 0) + 1);
  const bytes = held.reduce((sum, response) => sum + response.bytes, 0);
  return (bytes * 1000) / held.reduce((sum, { tookMs }) => sum + tookMs, 0);
}

/** Returns the first throttled response, and the time that it and the next request took: the first response may arrive late. */
function firstThrottled(responses: readonly TimedResponse[]): {
  index: number;
  throttleMs: number;
  waitedMs: number;
} {
  const index = responses.findIndex(({ throttleMs }) => throttleMs > 0);
  return {
    index,
    throttleMs: responses[index]?.throttleMs ?? 0,
    waitedMs: (responses[index]?.tookMs ?? 0) + (responses[index + 1]?.tookMs ?? 0),
  };
}

/** Asserts that both brokers limit the rate, first throttle the same request, for a similar time, and enforce this time. */
function assertThrottledAlike(
  found: { jvm: readonly TimedResponse[]; ours: readonly TimedResponse[] },
  { least, most }: { readonly least: number; readonly most: number },
): void {
  for (const [name, responses] of Object.entries(found) as ['jvm' | 'ours', readonly TimedResponse[]][]) {
    const rate = bytesPerSecond(responses);
    assert.ok(rate > least && rate < most, `${name}: ${rate} B/s`);
    const { throttleMs, waitedMs } = firstThrottled(responses);
    assert.ok(waitedMs >= throttleMs - 20, `${name}: throttled for ${throttleMs} ms, but waited ${waitedMs} ms`);
    assertFasterThan(throttleMs + 500, waitedMs, `the throttled ${name}`);
  }
  const [jvm, ours] = [firstThrottled(found.jvm), firstThrottled(found.ours)];
  assert.equal(ours.index, jvm.index);
  assert.ok(
    Math.abs(ours.throttleMs - jvm.throttleMs) < 300,
    `${ours.throttleMs} ms, but ${jvm.throttleMs} ms with JVM Kafka`,
  );
}

/** Three requests are within the quota and the fourth exceeds it, regardless of their speed. */
const BYTES = 60_000;
const QUOTA = 100_000;

test('throttles producers above producer_byte_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.createTopic('t');
    await admin.setQuota({ 'client-id': 'p' }, 'producer_byte_rate', QUOTA);
    const client = await QuotaClient.connect(t, broker, 'p');
    const responses = await hammer(8000, () => client.produce('t', BYTES));
    const free = await hammer(500, () => admin.produce('t', BYTES));
    assert.ok(free.every(({ throttleMs }) => throttleMs === 0));
    await admin.setQuota({ 'client-id': 'p' }, 'producer_byte_rate', null);
    assert.equal((await client.produce('t', 10 * BYTES)).throttleMs, 0);
    return responses;
  });
  if (found === undefined) return;
  assertThrottledAlike(found, { least: 0.75 * QUOTA, most: 1.25 * QUOTA });
});

test('throttles consumers above consumer_byte_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.createTopic('t');
    for (let i = 0; i < 20; i++) await admin.produce('t', BYTES);
    // The default quota for users; all their clients share it.
    await admin.setQuota({ user: null }, 'consumer_byte_rate', QUOTA);
    const client = await QuotaClient.connect(t, broker, 'c');
    const responses = await hammer(8000, (i) => client.fetch('t', i % 20));
    for (const { throttleMs, bytes } of responses) if (throttleMs > 0) assert.equal(bytes, 0);
    return responses;
  });
  if (found === undefined) return;
  // Responses that would exceed the quota are empty, so that the rate may be lower by one request in two windows.
  assertThrottledAlike(found, { least: 0.5 * QUOTA, most: 1.25 * QUOTA });
});

test('throttles clients above request_percentage for at most one window', async (t) => {
  const found = await onBoth(t, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.setQuota({ 'client-id': 'r' }, 'request_percentage', 0.01);
    const client = await QuotaClient.connect(t, broker, 'r');
    return hammer(4000, () => client.metadata());
  });
  if (found === undefined) return;
  for (const responses of [found.jvm, found.ours]) {
    const { throttleMs, waitedMs } = firstThrottled(responses);
    assert.ok(throttleMs > 0 && throttleMs <= WINDOW_MS, `${throttleMs} ms`);
    assert.ok(waitedMs >= throttleMs - 20, `throttled for ${throttleMs} ms, but waited ${waitedMs} ms`);
  }
});

test('rejects or throttles mutations above controller_mutation_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.setQuota({ 'client-id': 'm' }, 'controller_mutation_rate', 2);
    // Each request has its own connection, because throttled connections are muted.
    const client = (): Promise<QuotaClient> => QuotaClient.connect(t, broker, 'm');
    const clients = await Promise.all(Array.from({ length: 9 }, client));
    const steps = [
      // The quota allows six mutations. The first request may exceed it by four; the others are rejected for two seconds.
      await clients[0]!.createTopic('a', 10),
      await clients[1]!.createTopic('b', 1),
      await clients[2]!.createTopic('a', 1),
      await clients[3]!.createPartitions('a', 11),
      await clients[4]!.deleteTopic('a'),
      await clients[8]!.describeTopic('automatic', { create: true }),
    ];
    await simulateDelay(2500);
    steps.push(await admin.describeTopic('automatic', { create: false }));
    steps.push(await clients[5]!.createPartitions('a', 11));
    // Old request versions are throttled instead of rejected.
    steps.push(await clients[6]!.createTopic('c', 5, 5), await clients[7]!.createTopic('d', 1, 5));
    steps.push(await admin.createTopic('e', 50));
    return steps;
  });
  if (found === undefined) return;
  assert.deepEqual(
    found.jvm.map(({ errorCodes }) => errorCodes[0]),
    [
      0,
      THROTTLING_QUOTA_EXCEEDED,
      TOPIC_ALREADY_EXISTS,
      THROTTLING_QUOTA_EXCEEDED,
      THROTTLING_QUOTA_EXCEEDED,
      UNKNOWN_TOPIC_OR_PARTITION,
      UNKNOWN_TOPIC_OR_PARTITION,
      0,
      0,
      0,
      0,
    ],
  );
  for (const [i, ours] of found.ours.entries()) {
    const jvm: TimedResponse = found.jvm[i]!;
    assert.deepEqual(ours.errorCodes, jvm.errorCodes);
    assert.equal(
      ours.throttleMs > 0,
      jvm.throttleMs > 0,
      `step ${i}: ${ours.throttleMs} ms, but ${jvm.throttleMs} ms with JVM Kafka`,
    );
    // The throttle time depends on the duration of the previous steps.
    assert.ok(
      Math.abs(ours.throttleMs - jvm.throttleMs) < 1500,
      `step ${i}: ${ours.throttleMs} ms, but ${jvm.throttleMs} ms with JVM Kafka`,
    );
  }
});

test('closes connections above connection_creation_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.setQuota({ ip: '127.0.0.1' }, 'connection_creation_rate', 3);
    await simulateDelay(WINDOWS * WINDOW_MS + 500);
    const startMs = performance.now();
    const attempt = () =>
      servedApiKeys(broker.port).then(
        () => [performance.now() - startMs],
        () => [],
      );
    const servedAfterMs = (await Promise.all(Array.from({ length: 20 }, attempt))).flat();
    await simulateDelay(WINDOWS * WINDOW_MS + 500);
    await servedApiKeys(broker.port);
    return servedAfterMs;
  });
  if (found === undefined) return;
  for (const [name, servedAfterMs] of Object.entries(found)) {
    // On a busy machine, the quota admits three more for each second that the burst takes.
    const burst = 3 * (WINDOWS - 1);
    const limit = burst + Math.floor((3 * Math.max(...servedAfterMs)) / 1000);
    assert.ok(
      servedAfterMs.length >= burst && servedAfterMs.length <= limit,
      `${name} served after ${servedAfterMs} ms`,
    );
  }
});
