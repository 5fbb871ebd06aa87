/**
 * Invariants of share partitions under random requests, checked from the outside.
 *
 * SEEDS=5000 runs more random tests.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch } from '@skarab/records';
import { seeds } from '../../../../tests/harness/seeds.ts';
import {
  AcknowledgeType,
  type AcquiredRecords,
  type DeadLetterEffect,
  SharePartition,
  type WriteStateEffect,
} from '../src/index.ts';
import { combineStateBatches } from '../src/share/state/combine-state-batches.ts';
import type { StateBatch } from '../src/share/state/state-batch.ts';
import { isTerminal, RecordState } from '../src/share-partition/record-state.ts';
import { LOCK_MS, SharePartitionWorld, type WorldObserver } from './share-partition-world.ts';

/** Checks every delivery, and stores persisted state as the share coordinator does. */
class Watcher implements WorldObserver {
  readonly #holders = new Map<number, { readonly memberId: string; readonly untilMs: number }>();
  readonly #deliveries = new Map<number, number>();
  /** Offsets that must not be delivered again. */
  readonly done = new Set<number>();
  /** Offsets in the dead letter queue. */
  readonly lettered = new Set<number>();
  /** Offsets that were accepted, or acknowledged as gaps. */
  readonly processed = new Set<number>();
  deliveryCount = 0;
  startOffset = 0n;
  batches: readonly StateBatch[] = [];

  onAcquired(memberId: string, records: readonly AcquiredRecords[], nowMs: number): void {
    for (const { firstOffset, lastOffset, deliveryCount } of records)
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const holder = this.#holders.get(offset);
        assert.ok(
          holder === undefined || holder.untilMs <= nowMs,
          `offset ${offset} is still acquired by ${holder?.memberId}`,
        );
        assert.ok(!this.done.has(offset), `offset ${offset} is already completed`);
        const before = this.#deliveries.get(offset);
        if (before !== undefined) assert.equal(deliveryCount, before + 1, `deliveries of offset ${offset}`);
        this.#deliveries.set(offset, deliveryCount);
        this.#holders.set(offset, { memberId, untilMs: nowMs + LOCK_MS });
        this.deliveryCount++;
      }
  }

  onAcknowledged(firstOffset: number, types: readonly number[], isPersisted: boolean, askedMs: number): void {
    if (!isPersisted) return;
    for (const [index, type] of types.entries()) {
      const offset = firstOffset + index;
      const holder = this.#holders.get(offset);
      if (type === AcknowledgeType.ACCEPT || type === AcknowledgeType.GAP) this.processed.add(offset);
      if (type === AcknowledgeType.RELEASE) this.#holders.delete(offset);
      else if (type !== AcknowledgeType.RENEW) this.done.add(offset);
      else if (holder !== undefined) this.#holders.set(offset, { ...holder, untilMs: askedMs + LOCK_MS });
    }
  }

  onReleased(memberId: string, isPersisted: boolean): void {
    if (!isPersisted) return;
    for (const [offset, holder] of this.#holders) if (holder.memberId === memberId) this.#holders.delete(offset);
  }

  onDeadLettered({ firstOffset, lastOffset }: DeadLetterEffect): void {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      assert.ok(!this.lettered.has(offset), `offset ${offset} is already in the dead letter queue`);
      this.lettered.add(offset);
      this.done.add(offset);
    }
  }

  onWrite({ startOffset, stateBatches }: WriteStateEffect): void {
    this.startOffset = BigInt(startOffset);
    this.batches = combineStateBatches(this.batches, stateBatches, this.startOffset);
  }
}

/** Returns the state of each offset at or after `startOffset`: completed, or its delivery count. */
function pictureOf(partition: SharePartition, startOffset: number): string[] {
  const picture: string[] = [];
  for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of partition.inFlight())
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      if (offset < BigInt(startOffset) || deliveryCount === 0) continue;
      const isDone = deliveryState === RecordState.ACKNOWLEDGED || deliveryState === RecordState.ARCHIVED;
      picture.push(`${offset} ${isDone ? 'done' : `delivered ${deliveryCount}`}`);
    }
  return picture;
}

const orderly = { movesLogStart: false, failsWrites: false, hasHoles: false };
// While the start of the log moves, released records may be removed before the release is persisted, as in Kafka.
const everything = { movesLogStart: false, failsWrites: true, hasHoles: true };

test('records have one owner and exact delivery counts, completed ones are not redelivered, and a reload restores the state', () => {
  let deliveryCount = 0;

  for (const seed of seeds(300)) {
    const watcher = new Watcher();
    const isOrderly = seed % 2 === 0;
    const world = new SharePartitionWorld(seed, watcher, {
      ...(isOrderly ? orderly : everything),
      hasDeadLetterQueue: seed % 3 === 0,
    });
    watcher.startOffset = BigInt(world.initial.startOffset);
    watcher.batches = world.initial.stateBatches.map((batch) => ({
      ...batch,
      firstOffset: BigInt(batch.firstOffset),
      lastOffset: BigInt(batch.lastOffset),
    }));

    for (let step = 0; step < 200; step++) world.step();
    world.settle();
    deliveryCount += watcher.deliveryCount;
    // Not persisted: records that are archived because of gaps in the log, and changes that were reverted.
    if (!isOrderly) continue;

    const loaded = new SharePartition({ settings: () => world.settings, resetOffset: () => 0 });
    loaded.initialize();
    const stateBatches = watcher.batches.map((batch) => ({
      ...batch,
      firstOffset: Number(batch.firstOffset),
      lastOffset: Number(batch.lastOffset),
    }));
    assert.equal(loaded.onRead({ startOffset: Number(watcher.startOffset), stateEpoch: 3, stateBatches }), null);
    // Gaps between loaded batches can hold the start offset back until they are fetched; the reloaded partition has no
    // gaps.
    assert.ok(loaded.startOffset >= world.partition.startOffset, `start of seed ${seed}`);

    const { startOffset } = loaded;
    assert.deepEqual(pictureOf(loaded, startOffset), pictureOf(world.partition, startOffset), `seed ${seed}`);
  }

  assert.ok(deliveryCount > 1000);
});

test('with a dead letter queue, a record is completed only if it was accepted or has reached the queue', () => {
  let letterCount = 0;

  for (const seed of seeds(200)) {
    const watcher = new Watcher();
    const world = new SharePartitionWorld(seed, watcher, { ...orderly, failsWrites: true, hasDeadLetterQueue: true });
    const { startOffset, stateBatches } = world.initial;
    const wasCompleted = (offset: number): boolean =>
      stateBatches.some(
        ({ firstOffset, lastOffset, deliveryState }) =>
          firstOffset <= offset && offset <= lastOffset && isTerminal(deliveryState as RecordState),
      );

    let checkedOffset = startOffset;
    for (let step = 0; step < 200; step++) {
      world.step();
      for (; checkedOffset < world.partition.startOffset; checkedOffset++) {
        const isSafe = watcher.processed.has(checkedOffset) || watcher.lettered.has(checkedOffset);
        assert.ok(isSafe || wasCompleted(checkedOffset), `seed ${seed} loses offset ${checkedOffset}`);
      }
    }

    world.settle();
    const stuck = [...world.partition.inFlight()].filter(
      ({ deliveryState }) => deliveryState === RecordState.ARCHIVING,
    );
    assert.deepEqual(stuck, [], `seed ${seed}`);
    letterCount += watcher.lettered.size;
  }

  assert.ok(letterCount > 1000);
});

test('rejects acknowledgements by members that have not acquired the records', () => {
  const partition = new SharePartition({
    settings: () => ({
      recordLockDurationMs: LOCK_MS,
      deliveryCountLimit: 5,
      maxRecordLocks: 100,
      renewAcknowledgeEnable: true,
      hasDeadLetterQueue: false,
    }),
    resetOffset: () => 0,
  });
  partition.initialize();
  assert.equal(partition.onRead({ startOffset: 0, stateEpoch: 3, stateBatches: [] }), null);

  const bytes = buildBatch({ records: Array.from({ length: 4 }, () => ({ timestamp: 0, key: null, value: null })) });
  const batch = { baseOffset: 0, lastOffset: 3, producerId: -1, isTransactional: false, isAbortMarker: false, bytes };
  const wanted = { memberId: 'alice', isRecordLimit: false, batchSize: 4, maxRecords: 4, fetchOffset: 0 };
  assert.equal(partition.acquire(wanted, { batches: [batch], abortedTransactions: [] }, 0).count, 4);

  const rejections: (string | undefined)[] = [];
  const acknowledge = (memberId: string, firstOffset: number, lastOffset: number): void => {
    const acknowledged = { firstOffset, lastOffset, acknowledgeTypes: [AcknowledgeType.ACCEPT] };
    partition.acknowledge(memberId, [acknowledged], (problem) => rejections.push(problem?.message), 1);
  };

  acknowledge('bob', 0, 3);
  // This splits the batch: from here on, records are checked one by one.
  acknowledge('alice', 0, 0);
  acknowledge('bob', 1, 1);
  assert.deepEqual(rejections, ['Member is not the owner of batch record', 'Member is not the owner of offset']);
});

test('rejects the renewal of locks if share.renew.acknowledge.enable is false', () => {
  const settings = { recordLockDurationMs: LOCK_MS, deliveryCountLimit: 5, maxRecordLocks: 100 };
  const partition = new SharePartition({
    settings: () => ({ ...settings, renewAcknowledgeEnable: false, hasDeadLetterQueue: false }),
    resetOffset: () => 0,
  });
  partition.initialize();
  partition.onRead({ startOffset: 0, stateEpoch: 3, stateBatches: [] });
  const bytes = buildBatch({ records: [{ timestamp: 0, key: null, value: null }] });
  const batch = { baseOffset: 0, lastOffset: 0, producerId: -1, isTransactional: false, isAbortMarker: false, bytes };
  const wanted = { memberId: 'alice', isRecordLimit: false, batchSize: 1, maxRecords: 1, fetchOffset: 0 };
  partition.acquire(wanted, { batches: [batch], abortedTransactions: [] }, 0);
  const renewal = { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [AcknowledgeType.RENEW] };
  const problems: (string | undefined)[] = [];
  partition.acknowledge('alice', [renewal], (problem) => problems.push(problem?.message), 1);
  assert.deepEqual(problems, ['Renewing acquisition locks is not enabled for the group.']);
});
