import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@skarab/protocol';
import type { IsrProposal } from './isr-state.ts';
import { Leadership } from './leadership.ts';
import type { ReplicationEnvironment } from './replication-environment.ts';

const LAG_MS = 100;

/** Broker 1 is the leader of a partition with the replicas 1, 2 and 3. */
class Scene implements ReplicationEnvironment {
  readonly nodeId = 1;
  nowMs = 1000;
  readonly alive = new Map([
    [1, 10],
    [2, 20],
    [3, 30],
  ]);
  readonly shuttingDown = new Set<number>();
  readonly leadership = new Leadership('topic', 0, this);

  brokerEpoch = (): number => 10;
  aliveBrokerEpoch = (id: number): number | undefined => this.alive.get(id);
  isShuttingDown = (id: number): boolean => this.shuttingDown.has(id);
  lagTimeMaxMs = (): number => LAG_MS;
  monotonicMs = (): number => this.nowMs;
  persistLogStart = (): Promise<void> => assert.fail('there is no log');
  proposeIsr = (): void => assert.fail('the caller proposes');
  onIsrUpdate = (): void => assert.fail('the caller counts');

  lead(isr: readonly number[], epochs: { leaderEpoch?: number; partitionEpoch?: number } = {}, endOffset = 0): void {
    const { leaderEpoch = 5, partitionEpoch = 7 } = epochs;
    this.leadership.apply({ replicas: [1, 2, 3], isr, leaderEpoch, partitionEpoch }, endOffset, leaderEpoch === 5);
  }

  fetch(id: number, fetchOffset: number, leaderEndOffset: number, brokerEpoch = id * 10, logStartOffset = 0): boolean {
    const fetch = { fetchOffset, logStartOffset, leaderEndOffset, brokerEpoch, nowMs: this.nowMs };
    return this.leadership.onFetch(this.leadership.follower(id)!, fetch);
  }

  expand(id: number, highWatermark: number, logStartOffset = 0): IsrProposal | undefined {
    return this.leadership.proposeExpansion(this.leadership.follower(id)!, { highWatermark, logStartOffset });
  }
}

test('high watermark is the lowest log end offset in the ISR', () => {
  const scene = new Scene();
  scene.lead([1, 2, 3]);
  assert.equal(scene.leadership.highWatermark(10, 1), -1);
  assert.equal(scene.fetch(2, 8, 10), true);
  scene.fetch(3, 6, 10);
  assert.equal(scene.leadership.highWatermark(10, 1), 6);
  assert.equal(scene.fetch(3, 6, 10), false);
  scene.fetch(3, 10, 10);
  assert.equal(scene.leadership.highWatermark(10, 1), 8);
});

test('high watermark waits for an out-of-sync follower only while it is about to join the ISR', () => {
  const scene = new Scene();
  scene.lead([1, 2]);
  scene.fetch(2, 10, 10);
  assert.equal(scene.leadership.highWatermark(10, 1), 10);
  scene.fetch(3, 9, 9);
  assert.equal(scene.leadership.highWatermark(10, 1), 9, 'the follower was caught up just now');
  scene.alive.delete(3);
  assert.equal(scene.leadership.highWatermark(10, 1), 10, 'the follower is fenced');
  scene.alive.set(3, 30);
  scene.nowMs += LAG_MS + 1;
  assert.equal(scene.leadership.highWatermark(10, 1), 10, 'the follower has not been caught up for too long');
});

test('high watermark does not advance below min.insync.replicas', () => {
  const scene = new Scene();
  scene.lead([1]);
  assert.equal(scene.leadership.highWatermark(10, 2), undefined);
  assert.equal(scene.leadership.highWatermark(10, 1), 10);
  scene.lead([1, 2, 3], { partitionEpoch: 8 });
  scene.fetch(2, 10, 10);
  scene.fetch(3, 10, 10);
  assert.equal(scene.leadership.highWatermark(10, 4), 10, 'min.insync.replicas is limited to the number of replicas');
});

test('proposes to add a follower once it has caught up and its broker is eligible', () => {
  const scene = new Scene();
  scene.lead([1, 2], {}, 5);
  assert.equal(scene.expand(3, 0), undefined, 'has never fetched');

  scene.fetch(3, 4, 10);
  assert.equal(scene.expand(3, 3), undefined, 'below the start of the leader epoch');
  scene.fetch(3, 6, 10);
  assert.equal(scene.expand(3, 7), undefined, 'below the high watermark');

  scene.shuttingDown.add(3);
  assert.equal(scene.expand(3, 6), undefined, 'shutting down');
  scene.shuttingDown.clear();
  scene.alive.set(3, 31);
  assert.equal(scene.expand(3, 6), undefined, 'restarted since its last fetch');

  scene.fetch(3, 6, 10, -1);
  scene.fetch(2, 10, 10);
  assert.deepEqual(scene.expand(3, 6), {
    topicId: 'topic',
    partition: 0,
    leaderEpoch: 5,
    partitionEpoch: 7,
    isr: [
      { brokerId: 1, brokerEpoch: 10 },
      { brokerId: 2, brokerEpoch: 20 },
      { brokerId: 3, brokerEpoch: -1 },
    ],
  });
  assert.equal(scene.expand(3, 6), undefined, 'a proposal is pending');
});

test('high watermark includes joining replicas immediately, and leaving ones until they have left', () => {
  const scene = new Scene();
  scene.lead([1, 2]);
  scene.fetch(2, 10, 10);
  scene.fetch(3, 8, 10);

  const expansion = scene.expand(3, 8)!;
  scene.nowMs += 10 * LAG_MS;
  assert.deepEqual(
    [scene.leadership.isr, scene.leadership.maximalIsr],
    [
      [1, 2],
      [1, 2, 3],
    ],
  );
  assert.equal(scene.leadership.highWatermark(10, 1), 8);

  const joined = { errorCode: 0, leaderEpoch: 5, partitionEpoch: 8, isr: [1, 2, 3] } as const;
  assert.equal(scene.leadership.onResult(expansion, joined), 'committed');

  const shrink = scene.leadership.proposeShrink(10)!;
  assert.deepEqual(
    [shrink.partitionEpoch, shrink.isr.map(({ brokerId }) => brokerId)],
    [8, [1, 2]],
    'a replica with all records never lags',
  );
  assert.equal(scene.leadership.highWatermark(10, 1), 8);
  assert.equal(
    scene.leadership.onResult(shrink, { errorCode: 0, leaderEpoch: 5, partitionEpoch: 9, isr: [1, 2] }),
    'committed',
  );
  assert.equal(scene.leadership.highWatermark(10, 1), 10);
});

test('a follower stays in the ISR while each fetch reaches the log end of the previous one', () => {
  const scene = new Scene();
  scene.lead([1, 2, 3]);
  scene.fetch(3, 100, 100);
  for (let end = 10; end <= 60; end += 10) {
    // Each fetch starts at the leader's log end as of the previous fetch.
    scene.fetch(2, end - 10, end);
    assert.equal(scene.leadership.proposeShrink(end + 5), undefined, `at ${end}`);
    scene.nowMs += LAG_MS - 1;
    scene.fetch(3, end + 5, end + 5);
  }
  scene.nowMs += LAG_MS;
  assert.notEqual(scene.leadership.proposeShrink(100), undefined);
});

test('retries, drops or ignores a rejected proposal depending on the error code', () => {
  const scene = new Scene();
  scene.lead([1, 2, 3]);
  scene.nowMs += LAG_MS + 1;
  const first = scene.leadership.proposeShrink(10)!;
  assert.equal(scene.leadership.onResult(first, { errorCode: ErrorCode.NETWORK_EXCEPTION }), 'retry');
  assert.equal(scene.leadership.onResult(first, { errorCode: ErrorCode.INELIGIBLE_REPLICA }), 'failed');
  assert.deepEqual(scene.leadership.maximalIsr, [1, 2, 3]);
  const second = scene.leadership.proposeShrink(10)!;
  assert.equal(scene.leadership.onResult(first, { errorCode: ErrorCode.NETWORK_EXCEPTION }), 'superseded');
  assert.equal(scene.leadership.onResult(second, { errorCode: ErrorCode.FENCED_LEADER_EPOCH }), 'failed');
  assert.equal(scene.leadership.proposeShrink(10), undefined, 'the proposal is pending until newer metadata arrives');
  scene.lead([1, 2], { partitionEpoch: 8 });
  assert.deepEqual(scene.leadership.proposeShrink(10)?.isr, [{ brokerId: 1, brokerEpoch: 10 }]);
});

test('keeps follower offsets in a new epoch of the same leader, and gives the ISR time to catch up', () => {
  const scene = new Scene();
  scene.lead([1, 2, 3]);
  scene.fetch(2, 10, 10);
  scene.nowMs += 10 * LAG_MS;
  scene.lead([1, 2], { leaderEpoch: 6, partitionEpoch: 8 }, 10);
  assert.equal(scene.leadership.epochStartOffset, 10);
  assert.equal(scene.leadership.follower(2)!.logEndOffset, 10);
  assert.equal(scene.leadership.proposeShrink(20), undefined);
  scene.nowMs += LAG_MS + 1;
  assert.deepEqual(scene.leadership.proposeShrink(20)?.isr, [{ brokerId: 1, brokerEpoch: 10 }]);
});

test('a follower joins the ISR only after it has deleted what the leader has deleted', () => {
  const scene = new Scene();
  scene.lead([1, 2]);
  scene.fetch(3, 10, 10, 30, 4);
  assert.equal(scene.expand(3, 10, 7), undefined);
  scene.fetch(3, 10, 10, 30, 7);
  assert.notEqual(scene.expand(3, 10, 7), undefined);
});
