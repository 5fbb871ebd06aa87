/**
 * Clients that exceed their quotas must be throttled as by JVM Kafka, at the same requests and for about the same time.
 *
 * The test client ignores throttle times, so that it measures the delays that the broker enforces. What depends on
 * the time between two requests is compared with windows so long that the speed of the machine does not matter.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { quietPeriod, simulateDelay } from '../../harness/delays.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { QuotaClient, type TimedResponse } from '../../harness/raw-client/quota-client.ts';
import { assertFasterThan, isTimedRun } from '../../harness/time-limits.ts';
import { type BrokerProcess, skarab, startBroker } from '../harness.ts';
import { servedApiKeys } from '../served-apis.ts';

const WINDOW_MS = 1000;
const WINDOWS = 3;
const LONG_WINDOW_MS = 1_000_000;
const UNKNOWN_TOPIC_OR_PARTITION = 3;
const TOPIC_ALREADY_EXISTS = 36;
const THROTTLING_QUOTA_EXCEEDED = 89;

/** Runs a scenario on both brokers, first on JVM Kafka. */
async function onBoth<T>(
  t: TestContext,
  windowMs: number,
  scenario: (broker: BrokerProcess) => Promise<T>,
): Promise<{ readonly jvm: T; readonly ours: T } | undefined> {
  const kafka = await requireKafkaJvm(t);
  if (kafka === undefined) return undefined;
  const properties = {
    'quota.window.num': String(WINDOWS),
    'quota.window.size.seconds': String(windowMs / 1000),
    'controller.quota.window.num': String(WINDOWS),
    'controller.quota.window.size.seconds': String(windowMs / 1000),
  };
  const ours = process.env['SKARAB_INTEROP_BROKER'] === 'jvm' ? kafka : skarab;
  const jvm = await scenario(await startBroker(t, kafka, properties));
  return { jvm, ours: await scenario(await startBroker(t, ours, properties)) };
}

type Responses = readonly TimedResponse[];

const MAX_REQUESTS = 10_000;
const BYTES = 60_000;
const QUOTA = 100_000;

const isThrottled = ({ throttleMs }: TimedResponse): boolean => throttleMs > 0;
const bytesOf = (responses: Responses): number => responses.reduce((sum, { bytes }) => sum + bytes, 0);
/** The quota allows this much in about eight seconds. */
const hasMegabyte = (responses: Responses): boolean => bytesOf(responses) >= 1_000_000;

/** Sends requests one after the other until `isDone`. */
async function hammer(
  isDone: (responses: Responses) => boolean,
  send: (i: number) => Promise<TimedResponse>,
): Promise<Responses> {
  const responses: TimedResponse[] = [];
  while (!isDone(responses)) {
    assert.ok(responses.length < MAX_REQUESTS, `${MAX_REQUESTS} requests do not meet ${isDone}`);
    responses.push(await send(responses.length));
  }
  return responses;
}

/** Returns the time from the first request to the last response. */
function durationMs(responses: Responses): number {
  const last = responses.at(-1)!;
  return last.startMs + last.tookMs - responses[0]!.startMs;
}

/** Returns the rate without the first four requests, which are a burst up to the first throttled response. */
function bytesPerSecond(responses: Responses): number {
  return (bytesOf(responses.slice(4)) * 1000) / durationMs(responses);
}

/** Asserts that the broker enforces each throttle time. It may delay the throttled response, or the next one. */
function assertWaited(name: string, responses: Responses): void {
  for (const [i, { throttleMs }] of responses.slice(0, -1).entries()) {
    const waitedMs = durationMs(responses.slice(i, i + 2));
    assert.ok(waitedMs >= throttleMs - 20, `${name}: throttled for ${throttleMs} ms, but waited ${waitedMs} ms`);
  }
}

/** Asserts that both brokers limit the rate. A slow machine may stay below `least`, and may never be throttled. */
function assertLimited(
  found: Record<string, Responses>,
  { least, most }: { readonly least: number; readonly most: number },
): void {
  for (const [name, responses] of Object.entries(found)) {
    const rate = bytesPerSecond(responses);
    assert.ok(rate < most, `${name}: ${rate} B/s`);
    assertWaited(name, responses);
    if (!isTimedRun) continue;

    assert.ok(rate > least, `${name}: ${rate} B/s`);
    const first = responses.slice(responses.findIndex(isThrottled)).slice(0, 2);
    assertFasterThan(first[0]!.throttleMs + 500, durationMs(first), `the throttled ${name}`);
  }
}

/**
 * Asserts that both brokers throttle the same requests for the same time. A throttle time shrinks by the time since the
 * first request, so the two may differ by that, and by `toleranceMs`.
 */
function assertThrottledAlike(jvm: Responses, ours: Responses, toleranceMs: number): void {
  assert.deepEqual(ours.map(isThrottled), jvm.map(isThrottled));
  const limitMs = Math.max(durationMs(jvm), durationMs(ours)) + toleranceMs;
  for (const [i, { throttleMs }] of ours.entries()) {
    const expectedMs = jvm[i]!.throttleMs;
    assert.ok(
      Math.abs(throttleMs - expectedMs) <= limitMs,
      `step ${i}: ${throttleMs} ms, but ${expectedMs} ms with JVM Kafka`,
    );
  }
}

test('first throttles the same request as JVM Kafka, for the same time', async (t) => {
  // Two windows allow three requests, and the fourth exceeds the quota by 400 seconds.
  const quota = (QUOTA * WINDOW_MS) / LONG_WINDOW_MS;
  const found = await onBoth(t, LONG_WINDOW_MS, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.createTopic('t');
    await admin.setQuota({ 'client-id': 'p' }, 'producer_byte_rate', quota);
    await admin.setQuota({ user: null, 'client-id': 'c' }, 'consumer_byte_rate', quota);
    const producer = await QuotaClient.connect(t, broker, 'p');
    const consumer = await QuotaClient.connect(t, broker, 'c');
    const hasFour = ({ length }: Responses): boolean => length === 4;
    return {
      produced: await hammer(hasFour, () => producer.produce('t', BYTES)),
      fetched: await hammer(hasFour, (i) => consumer.fetch('t', i)),
    };
  });
  if (found === undefined) return;

  for (const kind of ['produced', 'fetched'] as const) {
    assert.deepEqual(found.jvm[kind].map(isThrottled), [false, false, false, true], kind);
    // The brokers may count up to 1,000 bytes of headers differently.
    assertThrottledAlike(found.jvm[kind], found.ours[kind], (1000 / quota) * 1000);
    assert.equal(found.ours[kind][3]!.bytes, found.jvm[kind][3]!.bytes);
  }
});

test('throttles producers above producer_byte_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, WINDOW_MS, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.createTopic('t');
    await admin.setQuota({ 'client-id': 'p' }, 'producer_byte_rate', QUOTA);
    const client = await QuotaClient.connect(t, broker, 'p');
    const responses = await hammer(hasMegabyte, () => client.produce('t', BYTES));
    const free = await hammer(hasMegabyte, () => admin.produce('t', BYTES));
    assert.ok(free.every(({ throttleMs }) => throttleMs === 0));
    await admin.setQuota({ 'client-id': 'p' }, 'producer_byte_rate', null);
    assert.equal((await client.produce('t', 10 * BYTES)).throttleMs, 0);
    return responses;
  });
  if (found === undefined) return;
  assertLimited(found, { least: 0.75 * QUOTA, most: 1.25 * QUOTA });
});

test('throttles consumers above consumer_byte_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, WINDOW_MS, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.createTopic('t');
    for (let i = 0; i < 20; i++) await admin.produce('t', BYTES);
    // The default quota for users; all their clients share it.
    await admin.setQuota({ user: null }, 'consumer_byte_rate', QUOTA);
    const client = await QuotaClient.connect(t, broker, 'c');
    const responses = await hammer(hasMegabyte, (i) => client.fetch('t', i % 20));
    for (const { throttleMs, bytes } of responses) if (throttleMs > 0) assert.equal(bytes, 0);
    return responses;
  });
  if (found === undefined) return;
  // Responses that would exceed the quota are empty, so that the rate may be lower by one request in two windows.
  assertLimited(found, { least: 0.5 * QUOTA, most: 1.25 * QUOTA });
});

test('throttles clients above request_percentage for at most one window', async (t) => {
  const found = await onBoth(t, WINDOW_MS, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.setQuota({ 'client-id': 'r' }, 'request_percentage', 0.01);
    const client = await QuotaClient.connect(t, broker, 'r');
    return hammer(
      (responses) => responses.slice(0, -1).some(isThrottled),
      () => client.metadata(),
    );
  });
  if (found === undefined) return;
  for (const [name, responses] of Object.entries(found)) {
    for (const { throttleMs } of responses) assert.ok(throttleMs <= WINDOW_MS, `${name}: ${throttleMs} ms`);
    assertWaited(name, responses);
  }
});

test('rejects or throttles mutations above controller_mutation_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, LONG_WINDOW_MS, async (broker) => {
    const admin = await QuotaClient.connect(t, broker, 'admin');
    await admin.setQuota({ 'client-id': 'm' }, 'controller_mutation_rate', 0.002);

    // Each request has its own connection, because throttled connections are muted.
    const client = (): Promise<QuotaClient> => QuotaClient.connect(t, broker, 'm');
    const clients = await Promise.all(Array.from({ length: 9 }, client));

    const steps = [
      // The quota allows six mutations. The first request may exceed it by four; the others are rejected.
      await clients[0]!.createTopic('a', 10),
      await clients[1]!.createTopic('b', 1),
      await clients[2]!.createTopic('a', 1),
      await clients[3]!.createPartitions('a', 11),
      await clients[4]!.deleteTopic('a'),
      await clients[8]!.describeTopic('automatic', { create: true }),
    ];
    await quietPeriod(1000);
    steps.push(await admin.describeTopic('automatic', { create: false }));

    // Old request versions are throttled instead of rejected.
    steps.push(await clients[6]!.createTopic('c', 5, 5), await clients[7]!.createTopic('d', 1, 5));
    // At this rate, the debt of ten mutations is paid after a second.
    await admin.setQuota({ 'client-id': 'm' }, 'controller_mutation_rate', 10);
    await simulateDelay(1500);
    steps.push(await clients[5]!.createPartitions('a', 11));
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

  assert.deepEqual(
    found.ours.map(({ errorCodes }) => errorCodes),
    found.jvm.map(({ errorCodes }) => errorCodes),
  );
  assertThrottledAlike(found.jvm, found.ours, 0);
});

test('closes connections above connection_creation_rate as JVM Kafka does', async (t) => {
  const found = await onBoth(t, WINDOW_MS, async (broker) => {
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
