import assert from 'node:assert/strict';
import { test } from 'node:test';
import { finishNow } from '@skarab/base';
import { type PartitionSketch, smallCluster } from '../../testing/small-cluster.ts';
import { deriveRates } from './rates.ts';
import { NO_TRAFFIC } from './snapshot.ts';

/** Returns the bytes per second after each reading but the first. The readings are ten seconds apart. */
function ratesOf(readings: readonly PartitionSketch[], uptimes?: readonly number[]): (number | undefined)[] {
  const snapshots = readings.map((partition, index) => {
    const snapshot = smallCluster([{}, {}], [partition]);
    const counters = uptimes && { uptimeMs: uptimes[index]! * 1000, busyMs: 0, produceRequests: 0, produceMs: 0 };
    return {
      ...snapshot,
      brokers: snapshot.brokers.map((one) => ({ ...one, counters })),
      observedMs: 0,
      readMs: index * 10_000,
    };
  });
  return snapshots.slice(1).map((snapshot, index) => {
    finishNow(deriveRates(snapshots[index]!, snapshot, 1));
    return snapshot.topics[0]!.partitions[0]!.rates?.bytesIn;
  });
}

test('measured rates survive a change of the leader and a restart', () => {
  const validOffsets = (...totals: number[]) => ({
    replicas: [0, 1],
    logs: totals.map((bytesIn, broker) => ({
      broker,
      disk: 0,
      size: 0,
      isFuture: false,
      counters: { ...NO_TRAFFIC, bytesIn },
    })),
  });
  assert.deepEqual(
    ratesOf([validOffsets(500, 0), validOffsets(600, 0), validOffsets(650, 150), validOffsets(0, 7)], [10, 20, 30, 1]),
    [10, 20, 20],
  );
});

test('estimated rates follow the size of a log, and its offsets when segments were deleted', () => {
  const log = (size: number, start: number, end: number) => ({ replicas: [0], size, offsets: { start, end } });
  assert.deepEqual(ratesOf([log(100, 0, 10), log(400, 0, 20), log(200, 20, 40)]), [30, 20]);
});
