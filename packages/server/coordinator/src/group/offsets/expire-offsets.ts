/**
 * Finds the expired offsets of a group.
 *
 * Offsets of subscribed topics and of open transactions do not expire.
 * Source: OffsetMetadataManager.cleanupExpiredOffsets, OffsetExpirationConditionImpl.
 */
import type { Group, RetentionBase } from '../group.ts';
import { type GroupRecord, offsetCommitTombstone } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { OffsetAndMetadata } from './offset-and-metadata.ts';

/** The tombstones of a group's expired offsets, and whether any offsets remain. */
interface Expiry {
  readonly tombstones: readonly GroupRecord[];
  readonly hasOffsetsLeft: boolean;
}

export function expireOffsets(
  { offsets, config }: Pick<ShardDependencies, 'offsets' | 'config'>,
  group: Group,
  nowMs: number,
): Expiry {
  const { groupId } = group;
  const byTopic = offsets.committed.ofGroup(groupId);
  const hasPending = offsets.hasPendingInGroup(groupId);
  if (byTopic === undefined) return { tombstones: [], hasOffsetsLeft: hasPending };

  const base = group.retentionBase();
  if (base === null) return { tombstones: [], hasOffsetsLeft: true };

  const retentionMs = config.offsetsRetentionMinutes * 60_000;
  const tombstones: GroupRecord[] = [];
  let hasOffsetsLeft = hasPending;

  for (const [topic, partitions] of byTopic) {
    const isSubscribed = group.isSubscribedToTopic(topic);
    for (const [partition, offset] of partitions) {
      const isExpired =
        !isSubscribed && hasExpired(offset, base, retentionMs, nowMs) && !offsets.hasPending(groupId, topic, partition);
      if (isExpired) tombstones.push(offsetCommitTombstone(groupId, topic, partition));
      else hasOffsetsLeft = true;
    }
  }

  return { tombstones, hasOffsetsLeft };
}

function hasExpired(offset: OffsetAndMetadata, base: RetentionBase, retentionMs: number, nowMs: number): boolean {
  if (offset.expireTimestampMs !== null) return BigInt(nowMs) >= offset.expireTimestampMs;
  return nowMs - base(offset) >= retentionMs;
}
