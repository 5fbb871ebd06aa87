/**
 * Writes new snapshots of cold states, which are states that have not been written for a while. Their old snapshots
 * would otherwise prevent pruning of the log.
 *
 * Source: ShareCoordinatorShard.snapshotColdPartitions.
 */
import { type Decision, decided } from '../../runtime/decision.ts';
import { type ShareRecord, shareSnapshotRecord } from '../records/share-record.ts';
import type { ShareStateShard } from '../share-state-shard.ts';

/**
 * Decides new snapshots for the states that have not been written within the configured interval. Writes nothing if the
 * latest snapshot of every state was itself written by this function.
 */
export function snapshotColdPartitions(shard: ShareStateShard, nowMs: number): Decision<null, ShareRecord> {
  const states = [...shard.states()];
  const areAllCold = states.every(({ offset }) => offset.createTimestampMs !== offset.writeTimestampMs);
  if (areAllCold) return decided([], null);
  const now = BigInt(nowMs);
  const records = states
    .filter(({ offset }) => now - offset.writeTimestampMs >= BigInt(shard.config.coldPartitionSnapshotIntervalMs))
    .map(({ key, offset }) =>
      shareSnapshotRecord(key, { ...offset, snapshotEpoch: offset.snapshotEpoch + 1, writeTimestampMs: now }),
    );
  return decided(records, null);
}
