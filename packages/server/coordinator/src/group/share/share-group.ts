/**
 * A share group (KIP-932): its members share the partitions of the topics that they subscribe to. All its state is
 * persisted in the log.
 *
 * Source: org.apache.kafka.coordinator.group.modern.share.ShareGroup.
 */
import { ErrorCode } from '@skarab/protocol';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import { TimelineValue } from '../../runtime/timeline-value.ts';
import { type Assignment, NO_PARTITIONS } from '../consumer/assignment.ts';
import { TopicSubscriptions } from '../consumer/subscription-counts.ts';
import type { Group } from '../group.ts';
import { ModernGroup } from '../modern-group.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { shareGroupTombstones } from '../records/share-group-records.ts';
import { NO_TARGET, type TargetMetadata } from '../target-metadata.ts';
import type { ShareMember } from './share-member.ts';
import { NO_STATES, type ShareStatePartitions } from './state-partitions.ts';

export class ShareGroup extends ModernGroup<ShareMember> implements Group {
  override readonly type = 'share';
  /** Its progress is at the share coordinator, so having no committed offsets does not mean that it is unused. */
  readonly canExpire = false;
  readonly targets: TimelineMap<string, Assignment>;
  readonly subscriptions: TopicSubscriptions;
  readonly epoch: TimelineValue<{ readonly groupEpoch: number; readonly metadataHash: bigint }>;
  readonly target: TimelineValue<TargetMetadata>;
  /** The partitions that have a state at the share coordinator. Null if no partition has ever had such a state. */
  readonly states: TimelineValue<ShareStatePartitions | null>;

  constructor(groupId: string, timeline: Timeline) {
    super(groupId, timeline);
    this.targets = new TimelineMap(timeline);
    this.subscriptions = TopicSubscriptions.onTimeline(timeline);
    this.epoch = new TimelineValue(timeline, { groupEpoch: 1, metadataHash: 0n });
    this.target = new TimelineValue<TargetMetadata>(timeline, NO_TARGET);
    this.states = new TimelineValue<ShareStatePartitions | null>(timeline, null);
  }

  override watchedTopics(): Iterable<string> {
    return this.subscriptions.topics();
  }

  override get groupEpoch(): number {
    return this.epoch.get().groupEpoch;
  }

  get statePartitions(): ShareStatePartitions {
    return this.states.get() ?? NO_STATES;
  }

  override get stateName(): string {
    for (const _member of this.members.committedEntries()) return 'Stable';
    return 'Empty';
  }

  targetOf(memberId: string): Assignment {
    return this.targets.get(memberId) ?? NO_PARTITIONS;
  }

  putMember(member: ShareMember): void {
    const before = this.members.get(member.memberId);
    if (before !== undefined) this.subscriptions.removeNames(before.subscribedTopicNames);
    this.subscriptions.addNames(member.subscribedTopicNames);
    this.members.set(member.memberId, member);
  }

  removeMember(memberId: string): void {
    const before = this.members.get(memberId);
    if (before === undefined) return;
    this.subscriptions.removeNames(before.subscribedTopicNames);
    this.members.delete(memberId);
  }

  validateOffsetCommit(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND;
  }

  validatePartitionCommit(): ErrorCode {
    return ErrorCode.NONE;
  }

  validateOffsetFetch(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND;
  }

  validateOffsetDelete(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND;
  }

  isSubscribedToTopic(topic: string): boolean {
    return this.subscriptions.has(topic);
  }

  /** Share groups have no committed offsets. */
  retentionBase(): null {
    return null;
  }

  tombstones(): GroupRecord[] {
    return shareGroupTombstones(this.groupId, [...this.members.keys()]);
  }
}
