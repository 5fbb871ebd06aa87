/**
 * A committed offset as the coordinator stores it.
 *
 * `committedOffset` is a bigint, because clients may commit any int64 and the coordinator only returns it.
 * Source: org.apache.kafka.coordinator.group.OffsetAndMetadata.
 */
import type { Uuid } from '@skarab/base';
import type { OffsetCommitRequestPartition, OffsetCommitValue } from '@skarab/protocol';

export interface OffsetAndMetadata {
  readonly committedOffset: bigint;
  /** Leader epoch of the last consumed record. */
  readonly leaderEpoch: number | null;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** Set only by clients that choose a retention time (OffsetCommit v2 to v4). */
  readonly expireTimestampMs: bigint | null;
  readonly topicId: Uuid;
  /** The offset of this commit's own record in `__consumer_offsets`; -1 before the record is appended. */
  readonly recordOffset: number;
}

/** Converts the value of an offset commit record to an `OffsetAndMetadata`. */
export function offsetFromRecord(value: OffsetCommitValue, recordOffset: number): OffsetAndMetadata {
  return {
    committedOffset: value.offset,
    leaderEpoch: value.leaderEpoch === -1 ? null : value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: Number(value.commitTimestamp),
    expireTimestampMs: value.expireTimestamp === -1n ? null : value.expireTimestamp,
    topicId: value.topicId,
    recordOffset,
  };
}

/** Converts one partition of a commit request to an `OffsetAndMetadata`. */
export function offsetFromRequest(
  partition: Pick<OffsetCommitRequestPartition, 'committedOffset' | 'committedLeaderEpoch' | 'committedMetadata'>,
  topicId: Uuid,
  nowMs: number,
  expireTimestampMs: bigint | null,
): OffsetAndMetadata {
  return {
    committedOffset: partition.committedOffset,
    leaderEpoch: partition.committedLeaderEpoch === -1 ? null : partition.committedLeaderEpoch,
    metadata: partition.committedMetadata ?? '',
    commitTimestampMs: nowMs,
    expireTimestampMs,
    topicId,
    recordOffset: -1,
  };
}
