/**
 * The interface that every type of group implements. The registry, the offset handling, and the deletion and expiry of
 * groups use it.
 *
 * Source: org.apache.kafka.coordinator.group.Group.
 */
import type { Uuid } from '@skarab/base';
import type { ErrorCode, ListedGroup } from '@skarab/protocol';
import type { OffsetAndMetadata } from './offsets/offset-and-metadata.ts';
import type { GroupRecord } from './records/group-record.ts';

/** The group types, named as in the filter of ListGroups. */
export type GroupType = 'classic' | 'consumer' | 'share' | 'streams';

/** The member that commits offsets, as its request identifies it. */
export interface CommitOrigin {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationIdOrMemberEpoch: number;
  readonly isTransactional: boolean;
  readonly apiVersion: number;
}

/** Returns the time at which the retention period of an offset starts. */
export type RetentionBase = (offset: OffsetAndMetadata) => number;

export interface Group {
  readonly type: GroupType;
  readonly groupId: string;
  readonly isEmpty: boolean;
  /** Whether the periodic expiry deletes the group once it has neither members nor committed offsets. */
  readonly canExpire: boolean;
  /** The name of the state in ListGroups. */
  readonly stateName: string;
  asListedGroup(): ListedGroup;
  /** Returns NONE, or the error that rejects the commit. */
  validateOffsetCommit(origin: CommitOrigin): ErrorCode;
  /**
   * Validates one partition of an offset commit. Returns NONE, or an error that rejects the whole commit. Call it after
   * `validateOffsetCommit`.
   */
  validatePartitionCommit(origin: CommitOrigin, topicId: Uuid, partition: number, topic: string): ErrorCode;
  /** Returns NONE, or the error that rejects the fetch. */
  validateOffsetFetch(memberId: string | null, memberEpoch: number, isCommittedRead: boolean): ErrorCode;
  validateOffsetDelete(): ErrorCode;
  validateDeleteGroup(): ErrorCode;
  /** Makes the next heartbeat check the subscribed topics for changes. */
  requestMetadataRefresh(): void;
  isSubscribedToTopic(topic: string): boolean;
  /**
   * Returns a function that gives the start of an offset's retention period. Returns null if no offset of the group may
   * expire now.
   */
  retentionBase(): RetentionBase | null;
  /** Returns the records that delete the group. */
  tombstones(): GroupRecord[];
}
