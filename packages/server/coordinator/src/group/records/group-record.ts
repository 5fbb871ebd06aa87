/**
 * The records of `__consumer_offsets`, and the functions that create them in the right versions.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers.
 */
import {
  type GroupMetadataKey,
  type GroupMetadataValue,
  newGroupMetadataKey,
  newGroupMetadataValue,
  newMemberMetadata,
  newOffsetCommitKey,
  newOffsetCommitValue,
  type OffsetCommitKey,
  type OffsetCommitValue,
} from '@skarab/protocol';
import type { OffsetAndMetadata } from '../offsets/offset-and-metadata.ts';
import type { ConsumerGroupRecord } from './consumer-group-records.ts';
import type { ShareGroupRecord } from './share-group-records.ts';
import type { StreamsGroupRecord } from './streams-group-records.ts';

/** The offset that a group has committed for a partition; a null value deletes it. */
export interface OffsetCommitRecord {
  readonly type: 'offsetCommit';
  readonly key: OffsetCommitKey;
  readonly value: OffsetCommitValue | null;
  readonly valueVersion: number;
}

/** The current generation of a classic group; a null value deletes the group. */
interface GroupMetadataRecord {
  readonly type: 'groupMetadata';
  readonly key: GroupMetadataKey;
  readonly value: GroupMetadataValue | null;
  readonly valueVersion: number;
}

/** Every record that can be replayed. */
export type GroupRecord =
  | OffsetCommitRecord
  | GroupMetadataRecord
  | ConsumerGroupRecord
  | ShareGroupRecord
  | StreamsGroupRecord;

export type RecordOf<T extends GroupRecord['type']> = Extract<GroupRecord, { readonly type: T }>;

/** The version of GroupMetadataValue at metadata.version 4.3. */
const GROUP_METADATA_VALUE_VERSION = 3;
/** The OffsetCommitValue version that contains a topic ID. */
const OFFSET_COMMIT_VALUE_VERSION = 4;
/** The only OffsetCommitValue version that contains an expiry time. */
const EXPIRING_OFFSET_COMMIT_VALUE_VERSION = 1;

export function offsetCommitRecord(
  groupId: string,
  topic: string,
  partition: number,
  offset: OffsetAndMetadata,
): OffsetCommitRecord {
  const { expireTimestampMs } = offset;
  return {
    type: 'offsetCommit',
    key: newOffsetCommitKey({ group: groupId, topic, partition }),
    value: newOffsetCommitValue({
      offset: offset.committedOffset,
      leaderEpoch: offset.leaderEpoch ?? -1,
      metadata: offset.metadata,
      commitTimestamp: BigInt(offset.commitTimestampMs),
      expireTimestamp: expireTimestampMs ?? -1n,
      topicId: offset.topicId,
    }),
    valueVersion: expireTimestampMs === null ? OFFSET_COMMIT_VALUE_VERSION : EXPIRING_OFFSET_COMMIT_VALUE_VERSION,
  };
}

export function offsetCommitTombstone(groupId: string, topic: string, partition: number): OffsetCommitRecord {
  const key = newOffsetCommitKey({ group: groupId, topic, partition });
  return { type: 'offsetCommit', key, value: null, valueVersion: OFFSET_COMMIT_VALUE_VERSION };
}

/** A member as the group's checkpoint record stores it. */
export interface PersistedMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly subscription: Uint8Array;
  readonly assignment: Uint8Array;
}

/** The checkpoint of a classic group. */
interface PersistedGroup {
  readonly groupId: string;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly generationId: number;
  readonly leaderId: string | null;
  readonly currentStateTimestampMs: number | null;
  readonly members: readonly PersistedMember[];
}

export function groupMetadataRecord(group: PersistedGroup): GroupMetadataRecord {
  return {
    type: 'groupMetadata',
    key: newGroupMetadataKey({ group: group.groupId }),
    value: newGroupMetadataValue({
      protocolType: group.protocolType ?? '',
      generation: group.generationId,
      protocol: group.protocolName,
      leader: group.leaderId,
      currentStateTimestamp: BigInt(group.currentStateTimestampMs ?? -1),
      members: group.members.map(({ rebalanceTimeoutMs, sessionTimeoutMs, ...member }) =>
        newMemberMetadata({
          ...member,
          rebalanceTimeout: rebalanceTimeoutMs,
          sessionTimeout: sessionTimeoutMs,
        }),
      ),
    }),
    valueVersion: GROUP_METADATA_VALUE_VERSION,
  };
}

/** The checkpoint of a new group without members. */
export function newGroupRecord(groupId: string, nowMs: number): GroupMetadataRecord {
  const empty = { protocolType: null, protocolName: null, generationId: 0, leaderId: null, members: [] };
  return groupMetadataRecord({ groupId, ...empty, currentStateTimestampMs: nowMs });
}

export function groupMetadataTombstone(groupId: string): GroupMetadataRecord {
  const key = newGroupMetadataKey({ group: groupId });
  return { type: 'groupMetadata', key, value: null, valueVersion: GROUP_METADATA_VALUE_VERSION };
}
