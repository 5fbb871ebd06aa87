/**
 * The state machine of one partition of `__consumer_offsets`: groups of every type, and their offsets.
 *
 * Replays records, starts timers when the partition is loaded, and expires offsets and empty groups. The deciders are
 * in files of their own.
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorShard.
 */
import {
  type DeletableGroupResult,
  ErrorCode,
  type GroupMetadataValue,
  newDeletableGroupResult,
  newJoinGroupResponse,
  newSyncGroupResponse,
} from '@skarab/protocol';
import type { CoordinatorShard, ReplaySource, ShardEnvironment } from '../runtime/coordinator-shard.ts';
import { type Decision, decided, decidedNonAtomically } from '../runtime/decision.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import { prepareRebalance } from './classic/rebalance.ts';
import { renewSession } from './classic/session.ts';
import { expireSession } from './classic/session-expiry.ts';
import { ConsumerGroup } from './consumer/consumer-group.ts';
import { MemberState } from './consumer/consumer-member.ts';
import { fenceOverdueMember } from './consumer/fence-members.ts';
import { replayConsumerGroupRecord } from './consumer/replay.ts';
import { awaitRevocation, renewConsumerSession } from './consumer/sessions.ts';
import { GroupRegistry } from './group-registry.ts';
import type { ClusterChange, ClusterImage } from './metadata/cluster-image.ts';
import { SubscribedTopicsIndex } from './metadata/subscribed-topics-index.ts';
import { allOffsetTombstones, type DeletedTopic, deletedTopicTombstones } from './offsets/delete-offsets.ts';
import { expireOffsets } from './offsets/expire-offsets.ts';
import { offsetFromRecord } from './offsets/offset-and-metadata.ts';
import { OffsetStore } from './offsets/offset-store.ts';
import type { GroupRecord, OffsetCommitRecord } from './records/group-record.ts';
import { isStreamsGroupRecord } from './records/streams-group-records.ts';
import { removeGroup } from './replayed-group.ts';
import type { ShardDependencies } from './shard-dependencies.ts';
import { withoutDeletedTopics } from './share/offsets.ts';
import { replayShareGroupRecord } from './share/replay.ts';
import { renewShareSession } from './share/sessions.ts';
import { ShareGroup } from './share/share-group.ts';
import { replayStreamsGroupRecord } from './streams/replay.ts';
import { resumeStreamsGroup } from './streams/sessions.ts';
import { StreamsGroup } from './streams/streams-group.ts';
import { endInitialWait } from './streams/target-tasks.ts';

const EXPIRATION_KEY = 'expire-group-metadata';

/** Settings that all shards of a coordinator share. */
interface ShardSettings extends Pick<ShardDependencies, 'config' | 'groupConfigs' | 'assignors' | 'random'> {
  /** Returns the newest image. */
  readonly image: () => ClusterImage;
}

export class GroupShard implements CoordinatorShard<GroupRecord> {
  readonly deps: ShardDependencies;

  readonly #image: () => ClusterImage;

  constructor(environment: ShardEnvironment<GroupRecord>, { image, ...settings }: ShardSettings) {
    const { timeline, timers, logger } = environment;
    this.#image = image;
    this.deps = {
      ...settings,
      registry: new GroupRegistry(timeline),
      offsets: new OffsetStore(timeline),
      topics: new SubscribedTopicsIndex(timeline),
      initializationsSinceMs: new Map(),
      timeline,
      timers,
      logger,
      onClassicSessionExpired: (groupId, memberId, nowMs) => expireSession(this.deps, groupId, memberId, nowMs),
      onConsumerMemberOverdue: (...overdue) => fenceOverdueMember(this.deps, ...overdue),
    };
  }

  replay(record: GroupRecord, source: ReplaySource): void {
    switch (record.type) {
      case 'offsetCommit':
        this.#replayOffsetCommit(record, source);
        break;
      case 'groupMetadata':
        this.#replayGroupMetadata(record.key.group, record.value);
        break;
      case 'shareGroupMetadata':
      case 'shareGroupMemberMetadata':
      case 'shareGroupTargetAssignmentMetadata':
      case 'shareGroupTargetAssignmentMember':
      case 'shareGroupCurrentMemberAssignment':
      case 'shareGroupStatePartitionMetadata':
        replayShareGroupRecord(this.deps, record);
        break;
      default:
        if (isStreamsGroupRecord(record)) replayStreamsGroupRecord(this.deps, record);
        else replayConsumerGroupRecord(this.deps, record);
    }
  }

  #replayOffsetCommit({ key, value }: OffsetCommitRecord, { offset, producerId }: ReplaySource): void {
    const { group, topic, partition } = key;
    const { offsets, registry } = this.deps;
    if (value === null) {
      offsets.delete(group, topic, partition);
      return;
    }
    registry.getOrCreateSimple(group);
    const committed = offsetFromRecord(value, offset);
    if (producerId === -1) offsets.put(group, topic, partition, committed);
    else offsets.putPending(group, topic, partition, committed, producerId);
  }

  #replayGroupMetadata(groupId: string, value: GroupMetadataValue | null): void {
    removeGroup(this.deps, groupId);
    if (value !== null) this.deps.registry.put(ClassicGroup.fromRecord(groupId, value));
  }

  replayEndTransactionMarker(producerId: number, isCommit: boolean): void {
    this.deps.offsets.endTransaction(producerId, isCommit);
  }

  onLoaded(nowMs: number): void {
    this.onMetadataUpdate(this.#image(), { hasCreatedTopics: false, changedTopics: [], deletedTopics: [] });
    for (const group of this.deps.registry.values())
      if (group instanceof ClassicGroup) this.#resumeClassic(group, nowMs);
      else if (group instanceof ConsumerGroup) this.#resumeConsumer(group, nowMs);
      else if (group instanceof ShareGroup)
        for (const memberId of group.members.keys()) renewShareSession(this.deps, group.groupId, memberId, nowMs);
      else if (group instanceof StreamsGroup) resumeStreamsGroup(this.deps, group, nowMs);
    this.#scheduleExpiration(nowMs);
  }

  /**
   * Switches to a newer cluster image. Groups that subscribe to a changed topic refresh their topic metadata at their
   * next heartbeat.
   */
  onMetadataUpdate(image: ClusterImage, change: ClusterChange): void {
    const { topics, registry } = this.deps;
    for (const groupId of topics.update(image, change)) registry.get(groupId)?.requestMetadataRefresh();
  }

  #resumeConsumer(group: ConsumerGroup, nowMs: number): void {
    const { groupId } = group;
    const { sessionTimeoutMs } = this.deps.groupConfigs.consumer(groupId);
    for (const member of group.orderedMembers()) {
      renewConsumerSession(this.deps, groupId, member.memberId, sessionTimeoutMs, nowMs);
      if (member.state === MemberState.UNREVOKED_PARTITIONS) awaitRevocation(this.deps, groupId, member, nowMs);
    }
  }

  #resumeClassic(group: ClassicGroup, nowMs: number): void {
    const { config } = this.deps;
    for (const member of group.members.values()) renewSession(this.deps, group, member, nowMs);
    const { groupId } = group;
    const size = group.members.size;
    if (size <= config.maxSize) return;
    // The group is too large, because `group.max.size` was lowered since it was last loaded. Start a rebalance. No
    // member has rejoined yet, so the rebalance produces no records to append.
    const reason = `Freshly-loaded group ${groupId} (size ${size}) is over capacity ${config.maxSize}. Rebalancing in order to give a chance for consumers to commit offsets`;
    prepareRebalance(this.deps, group, reason, nowMs);
  }

  onUnloaded(nowMs: number): void {
    const errorCode = ErrorCode.NOT_COORDINATOR;
    for (const group of this.deps.registry.values()) {
      if (!(group instanceof ClassicGroup)) continue;
      group.transitionTo('Dead', nowMs);
      for (const member of group.members.values()) {
        group.completeJoin(member, newJoinGroupResponse({ memberId: member.memberId, errorCode }));
        group.completeSync(member, newSyncGroupResponse({ errorCode }));
      }
    }
  }

  /** Decides DeleteGroups for groups of this shard. */
  deleteGroups(groupIds: readonly string[]): Decision<DeletableGroupResult[], GroupRecord> {
    const { registry, offsets, logger } = this.deps;
    const records: GroupRecord[] = [];
    const results = groupIds.map((groupId) => {
      const group = registry.get(groupId);
      const errorCode = group?.validateDeleteGroup() ?? ErrorCode.GROUP_ID_NOT_FOUND;
      if (group !== undefined && errorCode === ErrorCode.NONE) {
        for (const record of allOffsetTombstones(offsets, groupId)) records.push(record);
        records.push(...group.tombstones());
        endInitialWait(this.deps, groupId);
        logger.info({ groupId }, 'deleting group');
      }
      return newDeletableGroupResult({ groupId, errorCode });
    });
    return decided(records, results);
  }

  /** Decides which offsets and share states must be deleted because their topics were deleted. */
  onTopicsDeleted(topics: readonly DeletedTopic[]): Decision<null, GroupRecord> {
    const topicIds = new Set(topics.map(({ id }) => id));
    const { offsets } = this.deps;
    return decidedNonAtomically([
      ...deletedTopicTombstones(offsets, topics),
      ...withoutDeletedTopics(this.deps, topicIds),
    ]);
  }

  #scheduleExpiration(nowMs: number): void {
    const { offsetsRetentionCheckIntervalMs: intervalMs } = this.deps.config;
    this.deps.timers.schedule(EXPIRATION_KEY, nowMs + intervalMs, intervalMs, (dueMs) => this.#expire(dueMs));
  }

  /** Deletes expired offsets, and empty groups that have no offsets left. Share groups stay. */
  #expire(nowMs: number): Decision<null, GroupRecord> {
    const records: GroupRecord[] = [];
    for (const group of this.deps.registry.values()) {
      const { tombstones, hasOffsetsLeft } = expireOffsets(this.deps, group, nowMs);
      for (const record of tombstones) records.push(record);
      if (hasOffsetsLeft || !group.isEmpty || !group.canExpire) continue;
      records.push(...group.tombstones());
      endInitialWait(this.deps, group.groupId);
    }
    if (records.length > 0) this.deps.logger.info({ count: records.length }, 'expired offsets and empty groups');
    this.#scheduleExpiration(nowMs);
    return decidedNonAtomically(records);
  }
}
