/**
 * The records of `__share_group_state`.
 *
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorRecordHelpers.
 */
import {
  newShareSnapshotValue,
  newShareSnapshotValueStateBatch,
  newShareUpdateValue,
  newShareUpdateValueStateBatch,
  type ShareSnapshotValue,
  type ShareUpdateValue,
} from '@skarab/protocol';
import type { SharePartitionKey } from '../share-partition-key.ts';
import type { ShareGroupOffset } from '../state/share-group-offset.ts';

/** The whole state of a key; a null value is a tombstone. */
export interface ShareSnapshotRecord {
  readonly type: 'shareSnapshot';
  readonly key: SharePartitionKey;
  readonly value: ShareSnapshotValue | null;
}

/** The changes to a key's state since its last snapshot or update. */
export interface ShareUpdateRecord {
  readonly type: 'shareUpdate';
  readonly key: SharePartitionKey;
  readonly value: ShareUpdateValue;
}

export type ShareRecord = ShareSnapshotRecord | ShareUpdateRecord;

export function shareSnapshotRecord(key: SharePartitionKey, offset: ShareGroupOffset): ShareSnapshotRecord {
  const { snapshotEpoch, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = offset;
  return {
    type: 'shareSnapshot',
    key,
    value: newShareSnapshotValue({
      snapshotEpoch,
      stateEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      createTimestamp: offset.createTimestampMs,
      writeTimestamp: offset.writeTimestampMs,
      stateBatches: offset.stateBatches.map(newShareSnapshotValueStateBatch),
    }),
  };
}

/** Returns an update record. Updates have neither a state epoch nor timestamps. */
export function shareUpdateRecord(
  key: SharePartitionKey,
  change: Omit<ShareGroupOffset, 'stateEpoch' | 'createTimestampMs' | 'writeTimestampMs'>,
): ShareUpdateRecord {
  const { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = change;
  return {
    type: 'shareUpdate',
    key,
    value: newShareUpdateValue({
      snapshotEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches: change.stateBatches.map(newShareUpdateValueStateBatch),
    }),
  };
}

export function shareStateTombstone(key: SharePartitionKey): ShareSnapshotRecord {
  return { type: 'shareSnapshot', key, value: null };
}
