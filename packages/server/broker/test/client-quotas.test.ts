/** Enforcement of client quotas. `tests/interop/jvm-tools/quota-enforcement.test.ts` compares it with JVM Kafka. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { QuotaClient, type TimedResponse } from '../../../../tests/harness/raw-client/quota-client.ts';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';
import { makeTopic } from './scripts/messages.ts';
import { initializeShareGroup, shareFetch } from './share-member.ts';
import { Normaliser } from './transcript/normalise.ts';
import { Recorder } from './transcript/recorder.ts';

const QUOTA = 100_000;
const BYTES = 60_000;
const UNKNOWN_TOPIC_OR_PARTITION = 3;
const THROTTLING_QUOTA_EXCEEDED = 89;

/** Starts a node with a topic and an admin client without quotas. `connect` creates further clients. */
async function start(t: TestContext) {
  const properties = {
    'quota.window.num': '3',
    'controller.quota.window.size.seconds': '3',
    'controller.quota.window.num': '1',
  };
  const node = await startInMemoryNode('/memory', { 'log.dirs': '/memory', ...properties });
  t.after(() => node.stop());
  const connect = (clientId: string): Promise<QuotaClient> => QuotaClient.connect(t, node, clientId);
  const admin = await connect('admin');
  await admin.createTopic('t');
  return { node, connect, admin };
}

async function times(count: number, send: (i: number) => Promise<TimedResponse>): Promise<TimedResponse[]> {
  const responses: TimedResponse[] = [];
  for (let i = 0; i < count; i++) responses.push(await send(i));
  return responses;
}

/** The fourth request exceeds the quota, and the broker reads the fifth only after the throttle time. */
function assertThrottled(responses: readonly TimedResponse[]): void {
  const throttles = responses.map(({ throttleMs }) => throttleMs > 0);
  assert.deepEqual(throttles.slice(0, 4), [false, false, false, true]);
  const { throttleMs } = responses[3]!;
  assert.ok(
    throttleMs > 100 && throttleMs <= 410,
    `240,000 bytes take 2.4 s at ${QUOTA} B/s, not 2 s: throttled for ${throttleMs} ms`,
  );
  assertFasterThan(100, responses[3]!.tookMs, 'the throttled response');
  // The client may receive the response late, so the throttle time is compared with the duration of both requests.
  const waitedMs = responses[4]!.startMs + responses[4]!.tookMs - responses[3]!.startMs;
  assert.ok(waitedMs >= throttleMs - 5, `throttled for ${throttleMs} ms, waited ${waitedMs}`);
}

test('throttles a producer above its quota after its records are appended', async (t) => {
  const { connect, admin } = await start(t);
  await admin.setQuota({ 'client-id': 'p' }, 'producer_byte_rate', QUOTA);
  const client = await connect('p');
  const responses = await times(5, () => client.produce('t', BYTES));
  assertThrottled(responses);
  assert.ok(responses.every(({ errorCodes }) => errorCodes[0] === 0));
  assert.equal((await admin.produce('t', 10 * BYTES)).throttleMs, 0, 'other clients are not throttled');
  await admin.setQuota({ 'client-id': 'p' }, 'producer_byte_rate', null);
  assert.equal((await (await connect('p')).produce('t', 10 * BYTES)).throttleMs, 0);
});

test('returns no records to a consumer above its quota until the throttle time has passed', async (t) => {
  const { connect, admin } = await start(t);
  await times(5, () => admin.produce('t', BYTES));
  await admin.setQuota({ user: 'ANONYMOUS', 'client-id': null }, 'consumer_byte_rate', QUOTA);
  const client = await connect('c');
  const responses = await times(5, (i) => client.fetch('t', Math.min(i, 3)));
  assertThrottled(responses);
  assert.deepEqual(
    responses.map(({ bytes }) => bytes > 0),
    [true, true, true, false, true],
  );
});

test('rejects topic creation above the quota until the throttle time has passed', async (t) => {
  const { connect, admin } = await start(t);
  await admin.setQuota({ user: null }, 'controller_mutation_rate', 4);
  const [first, second] = [await connect('m'), await connect('n')];
  const beginMs = performance.now();
  assert.deepEqual((await first.createTopic('a', 20)).errorCodes, [0], 'the burst of 12 partitions, and 8 on credit');
  await (await connect('o')).describeTopic('automatic', { create: true });
  const rejected = await second.createTopic('b');
  const elapsedMs = performance.now() - beginMs;
  assert.deepEqual(rejected.errorCodes, [THROTTLING_QUOTA_EXCEEDED]);
  const { throttleMs } = rejected;
  assert.ok(throttleMs <= 2000 && throttleMs >= 2000 - elapsedMs - 5, `${throttleMs} ms after ${elapsedMs} ms`);
  const later = await second.createTopic('b');
  assert.deepEqual(later.errorCodes, [0]);
  assert.ok(rejected.tookMs + later.tookMs >= throttleMs - 5);
  assert.deepEqual((await admin.describeTopic('automatic', { create: false })).errorCodes, [
    UNKNOWN_TOPIC_OR_PARTITION,
  ]);
});

test('throttles a member of a share group, which gets at most what the quota allows at once', async (t) => {
  const { node, admin } = await start(t);
  const recorder = new Recorder(node, new Normaliser([]));
  t.after(() => recorder.close());
  const topicId = await makeTopic(recorder, 'shared');
  await times(5, () => admin.produce('shared', BYTES));
  await initializeShareGroup(recorder, topicId);
  await admin.setQuota({ user: null }, 'consumer_byte_rate', QUOTA);
  const responses = [0, 1].map((epoch) => () => shareFetch(recorder, topicId, epoch, 10));
  const found: [records: number, isThrottled: boolean][] = [];

  for (const fetch of responses) {
    const { responses: topics, throttleTimeMs } = await fetch();
    const acquired = topics[0]?.partitions[0]?.acquiredRecords ?? [];
    const records = acquired.reduce(
      (sum, { firstOffset, lastOffset }) => sum + Number(lastOffset - firstOffset) + 1,
      0,
    );
    found.push([records, throttleTimeMs > 0]);
  }

  // Records that the member has acquired are sent, although they exceed the quota.
  assert.deepEqual(found, [
    [3, false],
    [2, true],
  ]);
});
