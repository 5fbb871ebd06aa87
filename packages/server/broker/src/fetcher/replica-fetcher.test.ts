/** A fetcher between the in-memory logs of a leader and a follower, without a network. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDataError, seededRandom, silentLogger, toBytes } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { LogHost, openPartitionLogNow, type PartitionLog } from '@skarab/log';
import type { PartitionRegistration } from '@skarab/metadata';
import {
  ErrorCode,
  type FetchRequestFetchPartition,
  type FetchResponse,
  newFetchResponse,
  newFetchResponsePartitionData,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import { Partition } from '../replica/partition.ts';
import type { ReplicationEnvironment } from '../replica/replication-environment.ts';
import { ReplicationQuota } from '../replica/replication-quota.ts';
import { type FetcherStep, ReplicaFetcher } from './replica-fetcher.ts';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const BACKOFF_MS = 1000;

function registration(leader: number, leaderEpoch: number): PartitionRegistration {
  return {
    replicas: [1, 2],
    directories: [],
    isr: [1, 2],
    removingReplicas: [],
    addingReplicas: [],
    elr: [],
    lastKnownElr: [],
    leader,
    leaderRecoveryState: 0,
    leaderEpoch,
    partitionEpoch: leaderEpoch,
  };
}

/** The replica of one broker. */
class Replica {
  readonly host = new LogHost({
    storage: new MemoryStorage(),
    clock: new ManualClock(0),
    random: seededRandom(1),
    tailCacheBytes: 0,
  });
  readonly log: PartitionLog;
  readonly partition: Partition;
  readonly #environment: ReplicationEnvironment;

  constructor(nodeId: number, leader: number, config: Partial<LogConfig> = {}) {
    this.log = openPartitionLogNow(this.host, '/data/t-0', { config: { ...defaultLogConfig, ...config } });
    this.#environment = {
      nodeId,
      brokerEpoch: () => nodeId,
      aliveBrokerEpoch: (id) => id,
      isShuttingDown: () => false,
      lagTimeMaxMs: () => 1000,
      monotonicMs: () => 0,
      persistLogStart: () => Promise.resolve(),
      proposeIsr: () => {},
      onIsrUpdate: () => {},
    };
    const replica = { topic: 't', topicId: TOPIC_ID, partition: 0, registration: registration(leader, 1) };
    this.partition = new Partition(this.#environment, replica, this.log, 1);
  }

  flush(): void {
    this.host.writer.flushStaged();
    this.partition.onWritten();
  }

  write(...values: string[]): void {
    for (const value of values) {
      const records = [{ key: null, value: Buffer.from(value), timestamp: 1, headers: [] }];
      assert.equal(this.partition.append(buildBatch({ records }), 1, 'client').errorCode, 0);
    }
    this.flush();
  }

  values(): string[] {
    const { logStartOffset: startOffset } = this.log;
    const read = this.log.read({ startOffset, maxBytes: 1 << 20, minOneMessage: true, upperBound: 'logEnd' });
    const bytes = toBytes(read.records);
    return Buffer.from(bytes).toString('latin1').match(/<\w+>/g) ?? [];
  }
}

/** Broker 1 leads, broker 2 follows. */
class Scene {
  readonly leader = new Replica(1, 1);
  readonly follower: Replica;
  nowMs = 0;
  readonly quota = new ReplicationQuota(2, { count: 2, sizeMs: 1000 });
  readonly fetcher: ReplicaFetcher;
  /** The partition as the leader's fetch session remembers it. */
  #requested: FetchRequestFetchPartition | undefined;

  constructor(follower = new Replica(2, 1)) {
    this.follower = follower;
    this.fetcher = new ReplicaFetcher({
      maxPartitionBytes: () => 1 << 20,
      backoffMs: () => BACKOFF_MS,
      quota: this.quota,
      flushStaged: () => this.follower.flush(),
      logger: silentLogger,
    });
    this.fetcher.add(this.follower.partition);
  }

  /** Returns the leader's response to a step. */
  serve(step: FetcherStep): FetchResponse {
    assert.equal(step.kind, 'fetch');
    if (step.kind === 'fetch') this.#requested = step.request.topics[0]?.partitions[0] ?? this.#requested;
    const requested = this.#requested!;

    const { errorCode, read, diverging, highWatermark, logStartOffset } = this.leader.partition.read({
      fetchOffset: Number(requested.fetchOffset),
      maxBytes: requested.partitionMaxBytes,
      minOneMessage: true,
      upperBound: 'logEnd',
      currentLeaderEpoch: requested.currentLeaderEpoch,
      lastFetchedEpoch: requested.lastFetchedEpoch,
      fromLeaderOnly: true,
      follower: { replicaId: 2, brokerEpoch: 2, logStartOffset: 0, isFirstRead: true },
    });

    return this.response(errorCode, {
      highWatermark: BigInt(highWatermark),
      logStartOffset: BigInt(logStartOffset),
      records: read?.records ?? null,
      ...(diverging && { divergingEpoch: { epoch: diverging.epoch, endOffset: BigInt(diverging.endOffset) } }),
    });
  }

  response(errorCode: ErrorCode, fields: Parameters<typeof newFetchResponsePartitionData>[0] = {}): FetchResponse {
    const data = newFetchResponsePartitionData({ partitionIndex: 0, errorCode, ...fields });
    return newFetchResponse({ sessionId: 7, responses: [{ topic: '', topicId: TOPIC_ID, partitions: [data] }] });
  }

  round() {
    return this.fetcher.onResponse(this.serve(this.fetcher.next(this.nowMs)), this.nowMs);
  }
}

test('replicates records, epochs, high watermark and log start offset', () => {
  const scene = new Scene();
  scene.leader.write('<a>', '<b>');
  scene.round();
  assert.deepEqual(scene.follower.values(), ['<a>', '<b>']);
  assert.equal(scene.follower.log.highWatermark, 0, 'the leader had not advanced it yet');
  scene.round();
  assert.equal(scene.leader.log.highWatermark, 2);
  scene.round();
  assert.equal(scene.follower.log.highWatermark, 2);
  assert.deepEqual(scene.follower.log.epochEntries, scene.leader.log.epochEntries);
  assert.equal(scene.fetcher.maxLag, 0);
  scene.leader.log.maybeIncrementLogStartOffset(1);
  scene.leader.write('<c>');
  scene.round();
  assert.equal(scene.follower.log.logStartOffset, 1);
});

test('truncates a diverging log over several epochs', () => {
  // The follower led in epochs 2 and 4 and replicated nothing; the leader led in 3 and 5.
  const follower = new Replica(2, 1);
  const scene = new Scene(follower);
  scene.leader.write('<a>', '<b>');
  scene.round();
  follower.partition.applyRegistration(registration(2, 2));
  follower.write('<x>');
  follower.partition.applyRegistration(registration(2, 4));
  follower.write('<y>');
  scene.leader.partition.applyRegistration(registration(1, 3));
  scene.leader.write('<c>');
  for (const replica of [scene.leader, follower]) replica.partition.applyRegistration(registration(1, 5));
  scene.leader.write('<d>', '<e>');
  scene.fetcher.add(follower.partition);
  for (let i = 0; i < 5; i++) scene.round();
  assert.deepEqual(follower.values(), ['<a>', '<b>', '<c>', '<d>', '<e>']);
  assert.deepEqual(follower.log.epochEntries, scene.leader.log.epochEntries);
});

test('truncates a log without epochs to its high watermark', () => {
  const follower = new Replica(2, 1);
  for (const [baseOffset, value] of ['<a>', '<x>'].entries()) {
    const records = [{ key: null, value: Buffer.from(value), timestamp: 1, headers: [] }];
    follower.log.appendAsFollower(buildBatch({ records, baseOffset, partitionLeaderEpoch: -1 }), { leaderEpoch: 1 });
  }
  follower.flush();
  follower.log.updateHighWatermark(1);
  const scene = new Scene(follower);
  scene.leader.write('<a>', '<b>');
  scene.round();
  assert.deepEqual(follower.values(), ['<a>', '<b>']);
});

test('waits in a new epoch until its records are synced, and continues after them', async () => {
  const follower = new Replica(2, 1, { flushMessages: 1 });
  const scene = new Scene(follower);
  scene.leader.write('<a>', '<b>');
  scene.round();
  for (const replica of [scene.leader, follower]) replica.partition.applyRegistration(registration(1, 2));
  scene.leader.write('<c>');
  scene.fetcher.add(follower.partition);

  const step = scene.fetcher.next(scene.nowMs);
  assert.deepEqual(
    step.kind === 'fetch' && step.request.topics,
    [],
    'unsynced records must not be counted as replicated',
  );

  scene.fetcher.onResponse(newFetchResponse({ sessionId: 7 }), scene.nowMs);
  await new Promise((resolve) => setImmediate(resolve));
  scene.round();
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual([follower.values(), scene.fetcher.size], [['<a>', '<b>', '<c>'], 1]);
});

test('does not fetch while the log is written in the background', () => {
  const scene = new Scene();
  scene.leader.write('<a>');
  const { log } = scene.follower;
  log.state.unfinishedWrites++;
  assert.deepEqual(scene.fetcher.next(1000), { kind: 'wait', untilMs: 1020 });
  log.state.unfinishedWrites--;
  assert.equal(scene.fetcher.next(1020).kind, 'fetch');
});

test('does not fetch until the recovery point that a truncation has lowered is checkpointed', () => {
  const scene = new Scene();
  const { log } = scene.follower;
  log.state.pendingCheckpoints = 1;
  assert.deepEqual(scene.fetcher.next(1000), { kind: 'wait', untilMs: 1020 });
  log.state.pendingCheckpoints = 0;
  assert.equal(scene.fetcher.next(1020).kind, 'fetch');
});

test('a request without a partition that is being written says when to look at that partition again', () => {
  const scene = new Scene();
  scene.fetcher.add(Object.assign(new Replica(2, 1).partition, { index: 1 }));
  const { log } = scene.follower;
  const summaryOf = ({ kind, untilMs }: FetcherStep): unknown => [kind, untilMs];
  log.state.unfinishedWrites++;
  assert.deepEqual(summaryOf(scene.fetcher.next(1000)), ['fetch', 1020]);
  log.state.unfinishedWrites--;
  assert.deepEqual(summaryOf(scene.fetcher.next(1020)), ['fetch', undefined]);
});

test('waits briefly for the writes of a response, so that the next request need not omit their partitions', () => {
  const scene = new Scene();
  scene.fetcher.add(Object.assign(new Replica(2, 1).partition, { index: 1 }));
  const { log } = scene.follower;
  const summaryOf = ({ kind, untilMs }: FetcherStep): unknown => [kind, untilMs];
  scene.leader.write('<a>');
  scene.round();
  log.state.unfinishedWrites++;
  assert.deepEqual(summaryOf(scene.fetcher.next(0)), ['wait', 5]);
  log.state.unfinishedWrites--;
  assert.deepEqual(summaryOf(scene.fetcher.next(1)), ['fetch', undefined]);
  // A write that stalls does not hold up the other partitions.
  scene.fetcher.onResponse(scene.response(ErrorCode.NONE), 100);
  log.state.unfinishedWrites++;
  assert.deepEqual(summaryOf(scene.fetcher.next(104)), ['wait', 105]);
  assert.deepEqual(summaryOf(scene.fetcher.next(105)), ['fetch', 125]);
});

test('restarts at the log start offset of a leader that is far ahead', () => {
  const scene = new Scene();
  scene.leader.write('<a>', '<b>');
  scene.round();
  scene.leader.log.truncateFullyAndStartAt(50);
  scene.leader.log.assignEpochStartOffset(1, 50);
  scene.leader.write('<c>');
  const outOfRange = scene.round();
  assert.equal(outOfRange.length, 1);
  scene.fetcher.onLeaderBounds(outOfRange[0]!, { startOffset: 50, endOffset: 51 }, scene.nowMs);
  scene.round();
  assert.deepEqual(scene.follower.values(), ['<c>']);
  assert.equal(scene.follower.log.logStartOffset, 50);
});

test("truncates to the end of a leader's log that is shorter", () => {
  const scene = new Scene();
  scene.leader.write('<a>', '<b>', '<c>');
  scene.round();
  const step = scene.fetcher.next(0);
  assert.equal(step.kind, 'fetch');
  const outOfRange = scene.fetcher.onResponse(scene.response(ErrorCode.OFFSET_OUT_OF_RANGE), 0);
  scene.fetcher.onLeaderBounds(outOfRange[0]!, { startOffset: 0, endOffset: 2 }, 0);
  assert.deepEqual(scene.follower.values(), ['<a>', '<b>']);
});

test('truncates the epochs that a rollback of the metadata has lost, although the leader is further ahead', () => {
  const follower = new Replica(2, 1);
  const records = [{ key: null, value: Buffer.from('<lost>'), timestamp: 1 }];
  follower.log.appendAsLeader(buildBatch({ records }), { leaderEpoch: 7, origin: 'client' });
  follower.flush();
  const scene = new Scene(follower);
  scene.leader.write('<a>', '<b>');
  scene.fetcher.onLeaderBounds(scene.round()[0]!, { startOffset: 0, endOffset: 2 }, scene.nowMs);
  scene.round();
  assert.deepEqual(follower.values(), ['<a>', '<b>']);
});

test('appends a batch that begins before the fetch offset', () => {
  const scene = new Scene();
  const values = ['<a>', '<b>', '<c>'].map((value) => ({
    key: null,
    value: Buffer.from(value),
    timestamp: 1,
    headers: [],
  }));
  scene.leader.partition.append(buildBatch({ records: values }), 1, 'client');
  scene.leader.flush();
  scene.follower.log.truncateFullyAndStartAt(1);
  scene.fetcher.remove(scene.follower.partition);
  scene.fetcher.add(scene.follower.partition);
  scene.round();
  assert.deepEqual([scene.follower.log.logStartOffset, scene.follower.log.logEndOffset], [0, 3]);
});

test('delays a partition after an error, and all partitions after a failed request', () => {
  const scene = new Scene();
  scene.fetcher.next(0);
  scene.fetcher.onResponse(scene.response(ErrorCode.KAFKA_STORAGE_ERROR), 0);
  const step = scene.fetcher.next(BACKOFF_MS - 1);
  assert.deepEqual(
    step.kind === 'fetch' && step.request.forgottenTopicsData.length,
    1,
    'the session forgets the partition during its delay',
  );
  scene.fetcher.onResponse(newFetchResponse({ sessionId: 7 }), BACKOFF_MS - 1);
  assert.deepEqual(scene.fetcher.next(BACKOFF_MS - 1), { kind: 'wait', untilMs: BACKOFF_MS });
  assert.equal(scene.fetcher.next(BACKOFF_MS).kind, 'fetch');
  scene.fetcher.onFailure(BACKOFF_MS);
  assert.deepEqual(scene.fetcher.next(BACKOFF_MS), { kind: 'wait', untilMs: 2 * BACKOFF_MS });
  assert.equal(scene.fetcher.next(2 * BACKOFF_MS).kind, 'fetch');
});

test('retries a leader with stale metadata soon, then backs off', () => {
  const scene = new Scene();
  let nowMs = 0;
  const delays: number[] = [];
  for (let i = 0; i < 9; i++) {
    assert.equal(scene.fetcher.next(nowMs).kind, 'fetch');
    scene.fetcher.onResponse(scene.response(ErrorCode.UNKNOWN_LEADER_EPOCH), nowMs);
    // The session forgets the partition during its delay.
    scene.fetcher.next(nowMs);
    scene.fetcher.onResponse(newFetchResponse({ sessionId: 7 }), nowMs);
    const step = scene.fetcher.next(nowMs);
    const untilMs = step.kind === 'wait' ? step.untilMs! : Number.NaN;
    delays.push(untilMs - nowMs);
    nowMs = untilMs;
  }
  assert.deepEqual(delays, [10, 20, 40, 80, 160, 320, 640, BACKOFF_MS, BACKOFF_MS]);
});

test('drops a fenced partition until its metadata changes', () => {
  const scene = new Scene();
  scene.fetcher.next(0);
  scene.fetcher.onResponse(scene.response(ErrorCode.FENCED_LEADER_EPOCH), 0);
  assert.equal(scene.fetcher.size, 0);
  scene.follower.partition.applyRegistration(registration(1, 2));
  scene.fetcher.add(scene.follower.partition);
  assert.equal(scene.fetcher.size, 1);
});

test('ignores the response to a request of an earlier leader epoch', () => {
  const scene = new Scene();
  scene.leader.write('<a>');
  const late = scene.serve(scene.fetcher.next(0));
  scene.follower.partition.applyRegistration(registration(1, 2));
  scene.fetcher.add(scene.follower.partition);
  scene.fetcher.onResponse(late, 0);
  assert.deepEqual(scene.follower.values(), []);
  const step = scene.fetcher.next(0);
  assert.equal(
    step.kind === 'fetch' && step.request.sessionEpoch,
    0,
    'a new session, in which the leader sends the data again',
  );
});

test('ignores the response if the fetch offset has changed since the request', () => {
  const scene = new Scene();
  scene.leader.write('<a>', '<b>');
  scene.round();
  scene.leader.write('<c>');
  const late = scene.serve(scene.fetcher.next(0));
  // The leader's bounds, which were requested earlier, arrive first.
  const { partition } = scene.follower;
  scene.fetcher.onLeaderBounds({ partition, leaderEpoch: 1 }, { startOffset: 0, endOffset: 1 }, 0);
  scene.fetcher.onResponse(late, 0);
  assert.deepEqual(scene.follower.values(), ['<a>']);
  scene.round();
  assert.deepEqual(scene.follower.values(), ['<a>', '<b>', '<c>']);
});

test('rejects damaged records and fetches them again after the backoff', () => {
  const scene = new Scene();
  scene.leader.write('<a>');
  const response = scene.serve(scene.fetcher.next(0));
  const data = response.responses[0]!.partitions[0]!;
  const damaged = Uint8Array.from(toBytes(data.records!));
  damaged[damaged.length - 2]! ^= 1;
  data.records = damaged;
  scene.fetcher.onResponse(response, 0);
  assert.deepEqual([scene.follower.log.logEndOffset, scene.fetcher.size], [0, 1]);
  assert.deepEqual(scene.fetcher.next(BACKOFF_MS - 1).kind, 'fetch', 'the session forgets the partition');
  scene.fetcher.onResponse(newFetchResponse({ sessionId: 7 }), BACKOFF_MS - 1);
  scene.nowMs = BACKOFF_MS;
  scene.round();
  assert.deepEqual(scene.follower.values(), ['<a>']);
});

test('drops a partition whose storage fails', () => {
  const scene = new Scene();
  scene.leader.write('<a>');
  const response = scene.serve(scene.fetcher.next(0));
  scene.follower.log.abandon();
  scene.fetcher.onResponse(response, 0);
  assert.equal(scene.fetcher.size, 0);
});

test('drops only the partition whose damaged log cannot be truncated', () => {
  const scene = new Scene();
  scene.leader.write('<a>');
  scene.round();
  const response = scene.serve(scene.fetcher.next(0));
  scene.follower.partition.log.truncateTo = () => {
    throw new CorruptDataError('a segment is damaged');
  };
  const data = newFetchResponsePartitionData({ divergingEpoch: { epoch: 1, endOffset: 0n } });
  const [topic] = response.responses;
  assert.deepEqual(scene.fetcher.onResponse({ ...response, responses: [{ ...topic!, partitions: [data] }] }, 0), []);
  assert.equal(scene.fetcher.size, 0);
});

test('throttles a replica that is out of sync, but not one that is in sync', () => {
  const scene = new Scene();
  scene.leader.write('<a>', '<b>');
  scene.quota.setThrottled('t', '*');
  scene.quota.setRate(10);
  scene.round();
  assert.deepEqual(scene.follower.values(), ['<a>', '<b>']);
  scene.round();
  assert.deepEqual(scene.fetcher.next(0).kind, 'fetch', 'in sync');
  scene.fetcher.remove(scene.follower.partition);
  scene.fetcher.add(scene.follower.partition);
  scene.fetcher.next(0);
  scene.fetcher.onResponse(newFetchResponse({ sessionId: 7 }), 0);
  assert.equal(scene.fetcher.next(0).kind, 'fetch', 'in the ISR, with an unknown lag');
  scene.fetcher.onResponse(newFetchResponse({ sessionId: 7 }), 0);
  scene.follower.partition.applyRegistration({ ...scene.follower.partition.registration, isr: [1] });
  scene.fetcher.next(0);
  scene.fetcher.onResponse(newFetchResponse({ sessionId: 7 }), 0);
  assert.deepEqual(scene.fetcher.next(0), { kind: 'wait', untilMs: BACKOFF_MS });
  assert.equal(scene.fetcher.next(2 * BACKOFF_MS).kind, 'fetch');
});

test('a partition without epochs that is added during a background write is truncated after it', () => {
  const follower = new Replica(2, 1);
  follower.log.appendAsFollower(buildBatch({ records: [{ key: null, value: null, timestamp: 1 }] }), {
    leaderEpoch: 1,
  });
  follower.log.state.unfinishedWrites = 1;
  const { fetcher } = new Scene(follower);
  assert.deepEqual([fetcher.next(0).kind, follower.log.stagedEndOffset], ['wait', 1]);
  follower.log.state.unfinishedWrites = 0;
  assert.deepEqual([fetcher.next(0).kind, follower.log.stagedEndOffset], ['fetch', 0]);
});

test('does not look at an idle partition until its log changes', async (t) => {
  const scene = new Scene();
  const { fetcher, follower } = scene;
  scene.leader.write('<a>', '<b>');
  for (let round = 0; round < 5; round++) fetcher.onResponse(scene.serve(fetcher.next(0)), 0);
  fetcher.next(0);
  const visits = t.mock.getter(Partition.prototype, 'durableLogStartOffset');
  fetcher.next(0);
  assert.equal(visits.mock.callCount(), 0);

  follower.log.maybeIncrementLogStartOffset(1);
  fetcher.onLogChanged(follower.partition);
  await Promise.resolve(fetcher.next(0));
  const step = fetcher.next(0);
  assert.equal(step.kind === 'fetch' && step.request.topics[0]?.partitions[0]?.logStartOffset, 1n);
});
