/**
 * Tests one partition with its log in memory, mostly as the leader of two followers.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { LogHost, openPartitionLogNow } from '@skarab/log';
import type { PartitionRegistration } from '@skarab/metadata';
import { ErrorCode } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import type { IsrProposal, IsrProposalResult } from './isr-state.ts';
import { Partition } from './partition.ts';
import { appendAsFollower } from './partition-append.ts';
import type { IsrUpdate, ReplicationEnvironment } from './replication-environment.ts';

const LAG_MS = 1000;

/** Broker 1 leads a partition that brokers 2 and 3 follow. */
class Scene implements ReplicationEnvironment {
  readonly nodeId = 1;
  nowMs = 0;
  readonly fenced = new Set<number>();
  readonly proposals: { readonly proposal: IsrProposal; readonly respond: (result: IsrProposalResult) => void }[] = [];
  readonly updates: IsrUpdate[] = [];
  readonly highWatermarks: number[] = [];
  readonly #host = new LogHost({
    storage: new MemoryStorage(),
    clock: new ManualClock(0),
    random: seededRandom(1),
    tailCacheBytes: 0,
  });
  readonly partition: Partition;

  constructor(fields: Partial<PartitionRegistration> = {}, minInsyncReplicas = 2, config: Partial<LogConfig> = {}) {
    const log = openPartitionLogNow(this.#host, '/data/t-0', { config: { ...defaultLogConfig, ...config } });
    const replica = { topic: 't', topicId: 'id', partition: 0, registration: this.registration(fields) };
    this.partition = new Partition(this, replica, log, minInsyncReplicas);
    this.partition.onHighWatermark = ({ log: { highWatermark } }) => this.highWatermarks.push(highWatermark);
  }

  brokerEpoch = (): number => 10;
  aliveBrokerEpoch = (id: number): number | undefined => (this.fenced.has(id) ? undefined : id * 10);
  isShuttingDown = (): boolean => false;
  lagTimeMaxMs = (): number => LAG_MS;
  monotonicMs = (): number => this.nowMs;
  persistLogStart = (): Promise<void> => Promise.resolve();
  proposeIsr = (proposal: IsrProposal, respond: (result: IsrProposalResult) => void): void => {
    this.proposals.push({ proposal, respond });
  };
  onIsrUpdate = (update: IsrUpdate): void => {
    this.updates.push(update);
  };

  registration(fields: Partial<PartitionRegistration> = {}): PartitionRegistration {
    return {
      replicas: [1, 2, 3],
      directories: [],
      isr: [1, 2, 3],
      removingReplicas: [],
      addingReplicas: [],
      elr: [],
      lastKnownElr: [],
      leader: 1,
      leaderRecoveryState: 0,
      leaderEpoch: 1,
      partitionEpoch: 1,
      ...fields,
    };
  }

  /**
   * Appends and writes one record with acks=all. The returned array receives the error code once the record is
   * acknowledged.
   */
  produce(): number[] {
    const records = [{ key: null, value: Buffer.from('v'), timestamp: 1, headers: [] }];
    const result = this.partition.append(buildBatch({ records }), -1, 'client');
    if (!('nextOffset' in result)) return [result.errorCode];
    const codes: number[] = [];
    this.partition.whenAcknowledged(-1, result.nextOffset, (code) => codes.push(code));
    this.flushStaged();
    this.partition.onWritten();
    return codes;
  }

  flushStaged(): void {
    this.#host.writer.flushStaged();
  }

  fetch(
    replicaId: number,
    fetchOffset: number,
    fields: { brokerEpoch?: number; currentLeaderEpoch?: number; lastFetchedEpoch?: number } = {},
  ) {
    const { brokerEpoch = replicaId * 10, currentLeaderEpoch = 1, lastFetchedEpoch = -1 } = fields;
    return this.partition.read({
      fetchOffset,
      maxBytes: 1000,
      minOneMessage: true,
      upperBound: 'logEnd',
      currentLeaderEpoch,
      lastFetchedEpoch,
      fromLeaderOnly: true,
      follower: { replicaId, brokerEpoch, logStartOffset: 0, isFirstRead: true },
    });
  }
}

test('notifies followers after the write, then acknowledges and notifies consumers once the ISR has the record', () => {
  const scene = new Scene();
  const notified: string[] = [];
  const watcher = (name: string) => ({
    onReadable: () => notified.push(name),
    onInvalidated: () => notified.push(`${name} invalidated`),
  });
  scene.partition.watchers.add(watcher('follower'), true);
  scene.partition.watchers.add(watcher('consumer'), false);
  const codes = scene.produce();
  assert.deepEqual(notified, ['follower']);
  scene.fetch(2, 1);
  assert.deepEqual([codes, scene.partition.log.highWatermark], [[], 0]);
  scene.fetch(3, 1);
  assert.deepEqual([codes, scene.highWatermarks, notified], [[ErrorCode.NONE], [1], ['follower', 'consumer']]);
});

test('acks=all waits for the followers even if the record is written already', () => {
  const scene = new Scene();
  scene.produce();
  const codes: number[] = [];
  scene.partition.whenAcknowledged(-1, 1, (code) => codes.push(code));
  scene.fetch(2, 1);
  assert.deepEqual(codes, []);
  scene.fetch(3, 1);
  assert.deepEqual(codes, [ErrorCode.NONE]);
});

test('returns NOT_ENOUGH_REPLICAS_AFTER_APPEND if the ISR has become too small since the record was replicated', () => {
  const scene = new Scene();
  scene.produce();
  for (const id of [2, 3]) scene.fetch(id, 1);
  scene.partition.applyRegistration(scene.registration({ isr: [1], partitionEpoch: 2 }));
  const codes: number[] = [];
  scene.partition.whenAcknowledged(-1, 1, (code) => codes.push(code));
  assert.deepEqual(codes, [ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND]);
});

test('ignores the fetch offset of a follower whose log diverges', () => {
  const scene = new Scene();
  scene.produce();
  scene.partition.applyRegistration(scene.registration({ leaderEpoch: 5, partitionEpoch: 2 }));
  const codes = scene.produce();
  scene.fetch(2, 2, { currentLeaderEpoch: 5, lastFetchedEpoch: 5 });
  const { diverging } = scene.fetch(3, 2, { currentLeaderEpoch: 5, lastFetchedEpoch: 3 });
  assert.deepEqual([diverging, codes], [{ epoch: 1, endOffset: 1 }, []]);
  const further = scene.fetch(3, 2, { currentLeaderEpoch: 5, lastFetchedEpoch: 1 });
  assert.deepEqual([further.diverging, codes], [{ epoch: 1, endOffset: 1 }, []]);
  scene.fetch(3, 2, { currentLeaderEpoch: 5, lastFetchedEpoch: 5 });
  assert.deepEqual(codes, [ErrorCode.NONE]);
});

test("a follower adopts the leader's log start offset up to its own high watermark", () => {
  const scene = new Scene();
  for (let i = 0; i < 3; i++) scene.produce();
  scene.partition.applyRegistration(scene.registration({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }));
  const { log } = scene.partition;
  scene.partition.onLeaderOffsets(2, 1);
  assert.deepEqual([log.highWatermark, log.logStartOffset], [2, 1]);
  scene.partition.onLeaderOffsets(2, 3);
  assert.deepEqual([log.highWatermark, log.logStartOffset], [2, 2]);
});

test('removes a lagging follower from the ISR, then acknowledges if enough replicas are left', () => {
  for (const minInsyncReplicas of [2, 3]) {
    const scene = new Scene({}, minInsyncReplicas);
    const codes = scene.produce();
    scene.fetch(2, 1);
    scene.nowMs = LAG_MS + 1;
    scene.fetch(2, 1);
    scene.partition.shrinkIsr();
    scene.partition.shrinkIsr();
    const [{ proposal, respond }] = scene.proposals as [(typeof scene.proposals)[0]];
    assert.deepEqual([scene.proposals.length, proposal.isr.map(({ brokerId }) => brokerId)], [1, [1, 2]]);
    assert.deepEqual(codes, []);
    respond({ errorCode: 0, leaderEpoch: 1, partitionEpoch: 2, isr: [1, 2] });
    assert.deepEqual(scene.updates, ['shrunk']);
    // Below min.insync.replicas the high watermark does not advance, so nothing is acknowledged.
    assert.deepEqual(codes, minInsyncReplicas === 2 ? [ErrorCode.NONE] : []);
    assert.deepEqual(scene.produce(), minInsyncReplicas === 2 ? [] : [ErrorCode.NOT_ENOUGH_REPLICAS]);
  }
});

test('stops waiting for a follower that is about to join the ISR when it is fenced or lags', () => {
  for (const cause of ['fenced', 'lags']) {
    const scene = new Scene();
    scene.fetch(2, 0);
    scene.fetch(3, 0);
    const codes = scene.produce();
    scene.fetch(2, 1);
    scene.partition.applyRegistration(scene.registration({ isr: [1, 2], partitionEpoch: 2 }));
    assert.deepEqual(codes, [], cause);

    if (cause === 'fenced') {
      scene.fenced.add(3);
      scene.partition.onBrokersChanged();
    } else {
      scene.nowMs = LAG_MS + 1;
      scene.fetch(2, 1);
      assert.deepEqual(codes, []);
      scene.partition.shrinkIsr();
    }
    assert.deepEqual(codes, [ErrorCode.NONE], cause);
  }
});

test('retries an ISR proposal after a retriable error, and ignores older metadata afterwards', () => {
  const scene = new Scene({ isr: [1, 2] });
  scene.fetch(3, 0);
  scene.proposals[0]!.respond({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR });
  assert.deepEqual([scene.proposals.length, scene.updates], [2, ['failed']]);
  scene.proposals[1]!.respond({ errorCode: 0, leaderEpoch: 1, partitionEpoch: 2, isr: [1, 2, 3] });
  assert.deepEqual(
    [scene.partition.leadership?.isr, scene.updates],
    [
      [1, 2, 3],
      ['failed', 'expanded'],
    ],
  );
  assert.equal(scene.partition.applyRegistration(scene.registration()), false, 'older than the committed proposal');
});

test('starts a leader epoch after unflushed records, so that followers with these records need not truncate', async () => {
  const scene = new Scene({}, 2, { flushMessages: 1 });
  scene.produce();
  scene.partition.applyRegistration(scene.registration({ leaderEpoch: 2, partitionEpoch: 2 }));
  assert.deepEqual(scene.partition.log.epochEntries, [
    { epoch: 1, startOffset: 0 },
    { epoch: 2, startOffset: 1 },
  ]);
  const fetch = () => {
    const { errorCode, diverging } = scene.fetch(2, 1, { currentLeaderEpoch: 2, lastFetchedEpoch: 1 });
    return [errorCode, diverging, scene.partition.log.logEndOffset];
  };
  assert.deepEqual(fetch(), [ErrorCode.NONE, undefined, 0]);
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(fetch(), [ErrorCode.NONE, undefined, 1]);
});

test('a follower advances its high watermark once the records of the fetch response are flushed', async () => {
  const scene = new Scene({ leader: 2 }, 2, { flushMessages: 1 });
  const { partition } = scene;
  const records = [{ key: null, value: Buffer.from('v'), timestamp: 1, headers: [] }];
  appendAsFollower(partition.log, buildBatch({ records, partitionLeaderEpoch: 1 }), 1);
  scene.flushStaged();
  partition.onLeaderOffsets(1, 0);
  assert.deepEqual([partition.log.logEndOffset, partition.log.highWatermark], [0, 0]);
  await new Promise((resolve) => setImmediate(resolve));
  partition.onWritten();
  assert.deepEqual([partition.log.logEndOffset, partition.log.highWatermark], [1, 1]);
});

test('rejects fetches of unknown replicas, stale epochs and restarted brokers, and ignores their offsets', () => {
  const scene = new Scene();
  assert.equal(scene.fetch(7, 0).errorCode, ErrorCode.UNKNOWN_LEADER_EPOCH);
  assert.equal(scene.fetch(7, 0, { currentLeaderEpoch: -1 }).errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  assert.equal(scene.fetch(2, 0, { currentLeaderEpoch: 0 }).errorCode, ErrorCode.FENCED_LEADER_EPOCH);
  assert.equal(scene.fetch(2, 0, { currentLeaderEpoch: 2 }).errorCode, ErrorCode.UNKNOWN_LEADER_EPOCH);
  assert.equal(
    scene.fetch(2, 0, { brokerEpoch: 19 }).errorCode,
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    'stale broker epoch',
  );
  assert.equal(scene.fetch(2, 9).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
  assert.equal(scene.partition.leadership?.follower(2)?.logEndOffset, -1, 'no fetch was recorded');
});

test('fails all waiting requests when the leader changes, the log directory fails or the partition is deleted', () => {
  for (const [end, expected] of [
    [
      (scene: Scene) =>
        scene.partition.applyRegistration(scene.registration({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 })),
      ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ],
    [(scene: Scene) => scene.partition.goOffline(), ErrorCode.KAFKA_STORAGE_ERROR],
    [(scene: Scene) => scene.partition.close(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ] as const) {
    const scene = new Scene();
    const codes = scene.produce();
    const deleted: number[] = [];
    let invalidations = 0;
    scene.partition.lowWatermark.whenReached(1, (code) => deleted.push(code));
    scene.partition.watchers.add({ onReadable: () => {}, onInvalidated: () => invalidations++ }, true);
    end(scene);
    assert.deepEqual([codes, deleted, invalidations], [[expected], [expected], 1]);
  }
});
