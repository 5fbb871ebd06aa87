/**
 * A consumer group (KIP-848): its members and their subscriptions, the target assignment, and each member's progress
 * towards that target.
 *
 * All state is persisted: it changes only when records are replayed, and is reverted if their write fails. State that
 * the log does not hold (counts, owners of partitions) is derived from the members in `putMember` and
 * `removeMember`. Source: org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup, ModernGroup.
 */
import type { Uuid } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import { TimelineValue } from '../../runtime/timeline-value.ts';
import { CONSUMER_PROTOCOL_TYPE } from '../classic/subscribed-topics.ts';
import type { CommitOrigin, Group, RetentionBase } from '../group.ts';
import { ModernGroup } from '../modern-group.ts';
import { consumerGroupTombstones } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { NO_TARGET, type TargetMetadata } from '../target-metadata.ts';
import { TimelineTableOrder } from '../timeline-table-order.ts';
import { type Assignment, NO_PARTITIONS } from './assignment.ts';
import { type ConsumerMember, isReconciledTo, subscribedRegexOf } from './consumer-member.ts';
import { PartitionEpochs } from './partition-epochs.ts';
import { decrement, increment, TopicSubscriptions } from './subscription-counts.ts';
import { type SubscriptionType, subscriptionTypeOf } from './subscription-type.ts';
import { TargetAssignments } from './target-assignments.ts';

/** The states, named as ListGroups returns them. */
type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

/** The topics that a regular expression matches. */
interface ResolvedRegex {
  readonly topics: readonly string[];
  /** The version of the cluster metadata that the expression was matched against. */
  readonly version: number;
  /** When the matching of the expression against the topics started. */
  readonly timestampMs: number;
}

export class ConsumerGroup extends ModernGroup<ConsumerMember> implements Group {
  override readonly type = 'consumer';
  readonly canExpire = true;
  readonly targets: TargetAssignments;
  readonly partitionEpochs: PartitionEpochs;
  readonly resolvedRegexes: TimelineMap<string, ResolvedRegex>;
  readonly subscriptions: TopicSubscriptions;
  /** Maps each regular expression to the number of members that subscribe to it. */
  readonly regexCounts: TimelineMap<string, number>;
  /** Member IDs by instance ID. */
  readonly staticMembers: TimelineMap<string, string>;
  /** Maps each assignor to the number of members that prefer it. */
  readonly assignorCounts: TimelineMap<string, number>;
  /**
   * Whether the log still holds a legacy record that lists the group's topics. Only Kafka versions before 4.1 wrote
   * that record.
   */
  readonly hasSubscriptionMetadataRecord: TimelineValue<boolean>;
  readonly #groupEpoch: TimelineValue<number>;
  readonly #metadataHash: TimelineValue<bigint>;
  readonly #targetMetadata: TimelineValue<TargetMetadata>;
  readonly #subscriptionType: TimelineValue<SubscriptionType>;
  /** Maps each protocol to the number of classic members that support it. */
  readonly #classicProtocolCounts: TimelineMap<string, number>;
  readonly #classicMemberCount: TimelineValue<number>;
  readonly #order = new TimelineTableOrder();

  constructor(groupId: string, timeline: Timeline) {
    super(groupId, timeline);
    this.targets = new TargetAssignments(timeline);
    this.partitionEpochs = new PartitionEpochs(timeline);
    this.resolvedRegexes = new TimelineMap(timeline);
    this.subscriptions = TopicSubscriptions.onTimeline(timeline);
    this.regexCounts = new TimelineMap(timeline);
    this.staticMembers = new TimelineMap(timeline);
    this.assignorCounts = new TimelineMap(timeline);
    this.hasSubscriptionMetadataRecord = new TimelineValue(timeline, false);
    this.#groupEpoch = new TimelineValue(timeline, 1);
    this.#metadataHash = new TimelineValue(timeline, 0n);
    this.#targetMetadata = new TimelineValue(timeline, NO_TARGET);
    this.#subscriptionType = new TimelineValue<SubscriptionType>(timeline, 'homogeneous');
    this.#classicProtocolCounts = new TimelineMap(timeline);
    this.#classicMemberCount = new TimelineValue(timeline, 0);
  }

  override watchedTopics(): Iterable<string> {
    return this.subscriptions.topics();
  }

  override get groupEpoch(): number {
    return this.#groupEpoch.get();
  }

  get metadataHash(): bigint {
    return this.#metadataHash.get();
  }

  setEpoch(groupEpoch: number, metadataHash: bigint): void {
    this.#groupEpoch.set(groupEpoch);
    this.#metadataHash.set(metadataHash);
  }

  get target(): TargetMetadata {
    return this.#targetMetadata.get();
  }

  setTarget(target: TargetMetadata): void {
    this.#targetMetadata.set(target);
  }

  get subscriptionType(): SubscriptionType {
    return this.#subscriptionType.get();
  }

  get classicMemberCount(): number {
    return this.#classicMemberCount.get();
  }

  override get stateName(): ConsumerGroupState {
    const members = [...this.members.committedEntries()].map(([, member]) => member);
    const { epoch } = this.#targetMetadata.getCommitted();
    if (members.length === 0) return 'Empty';
    if (this.#groupEpoch.getCommitted() > epoch) return 'Assigning';
    return members.every((member) => isReconciledTo(member, epoch)) ? 'Stable' : 'Reconciling';
  }

  /** Returns the committed epochs of the group and of its target assignment. */
  committedEpochs(): { groupEpoch: number; assignmentEpoch: number } {
    return { groupEpoch: this.#groupEpoch.getCommitted(), assignmentEpoch: this.#targetMetadata.getCommitted().epoch };
  }

  /** Returns the members in the iteration order of a JVM coordinator. */
  orderedMembers(): ConsumerMember[] {
    return this.#order.sort([...this.members.keys()]).map((memberId) => this.members.get(memberId)!);
  }

  staticMember(instanceId: string | null): ConsumerMember | undefined {
    const memberId = instanceId === null ? undefined : this.staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.members.get(memberId);
  }

  /**
   * Returns the target assignment of a member. For a static member, returns the target assignment of the member that
   * currently holds the instance ID.
   */
  targetOf({ memberId, instanceId }: ConsumerMember): Assignment {
    const owner = instanceId === null ? memberId : this.staticMembers.get(instanceId);
    return (owner === undefined ? undefined : this.targets.get(owner)) ?? NO_PARTITIONS;
  }

  /** Adds or replaces a member. */
  putMember(member: ConsumerMember): void {
    const before = this.members.get(member.memberId);
    this.#order.onPut(this.members.size);
    this.members.set(member.memberId, member);
    this.#updateDerived(before, member);
  }

  removeMember(memberId: string): void {
    const before = this.members.get(memberId);
    this.members.delete(memberId);
    this.#updateDerived(before, undefined);
  }

  /** Updates everything that is derived from the members. */
  #updateDerived(before: ConsumerMember | undefined, after: ConsumerMember | undefined): void {
    if (before !== undefined) this.#discount(before);
    this.partitionEpochs.update(before, after);
    if (before?.instanceId != null && before.instanceId !== after?.instanceId)
      this.#forgetInstance(before.instanceId, before);
    if (after !== undefined) this.#count(after);
    const type = subscriptionTypeOf(this.regexCounts, this.subscriptions, this.members.size);
    this.#subscriptionType.set(type);
  }

  /**
   * Removes a member's instance ID from the static members, unless the ID now belongs to another member.
   * Two members can have the same instance ID during replay, if compaction has removed the earlier member's tombstone.
   */
  #forgetInstance(instanceId: string, { memberId }: ConsumerMember): void {
    if (this.staticMembers.get(instanceId) === memberId) this.staticMembers.delete(instanceId);
  }

  #discount(member: ConsumerMember): void {
    this.subscriptions.removeNames(member.subscribedTopicNames);
    const regex = subscribedRegexOf(member);
    if (regex !== null) decrement(this.regexCounts, regex);
    if (member.serverAssignorName !== null) decrement(this.assignorCounts, member.serverAssignorName);
    if (member.classic === null) return;
    this.#classicMemberCount.set(this.#classicMemberCount.get() - 1);
    for (const { name } of member.classic.supportedProtocols) decrement(this.#classicProtocolCounts, name);
  }

  #count(member: ConsumerMember): void {
    this.subscriptions.addNames(member.subscribedTopicNames);
    const regex = subscribedRegexOf(member);
    if (regex !== null) increment(this.regexCounts, regex);
    if (member.serverAssignorName !== null) increment(this.assignorCounts, member.serverAssignorName);
    if (member.instanceId !== null) this.staticMembers.set(member.instanceId, member.memberId);
    if (member.classic === null) return;
    this.#classicMemberCount.set(this.#classicMemberCount.get() + 1);
    for (const { name } of member.classic.supportedProtocols) increment(this.#classicProtocolCounts, name);
  }

  /** Sets the topics that a regular expression matches. Pass null when no member uses the expression any longer. */
  setResolvedRegex(regex: string, resolved: ResolvedRegex | null): void {
    const before = this.resolvedRegexes.get(regex);
    if (before !== undefined) {
      this.resolvedRegexes.delete(regex);
      this.subscriptions.removeRegex(before.topics);
    }
    if (resolved === null) return;
    this.resolvedRegexes.set(regex, resolved);
    this.subscriptions.addRegex(resolved.topics);
  }

  /** Whether a classic member that supports these protocols can join the group. */
  supportsClassicProtocols(protocolType: string, names: readonly string[]): boolean {
    if (protocolType !== CONSUMER_PROTOCOL_TYPE) return false;
    if (this.isEmpty) return names.length > 0;
    return names.some((name) => (this.#classicProtocolCounts.get(name) ?? 0) === this.classicMemberCount);
  }

  /**
   * Accepts commits with an older member epoch (KIP-1251), if `validatePartitionCommit` also accepts each of their
   * partitions.
   */
  validateOffsetCommit({ memberId, groupInstanceId, ...origin }: CommitOrigin): ErrorCode {
    const { generationIdOrMemberEpoch: epoch, isTransactional, apiVersion } = origin;
    if (epoch < 0 && this.isEmpty) return ErrorCode.NONE;
    // Old transactional clients do not identify their member.
    if (isTransactional && epoch === -1 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
    const member = this.members.get(memberId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (!isTransactional && member.classic === null && apiVersion < MEMBER_EPOCH_COMMIT_MIN_VERSION)
      return ErrorCode.UNSUPPORTED_VERSION;
    return epoch > member.memberEpoch ? staleEpochError(member) : ErrorCode.NONE;
  }

  /**
   * Validates one partition of a commit that has an older member epoch. The partition is accepted only if it was
   * assigned to the member in that epoch or earlier.
   */
  validatePartitionCommit(origin: CommitOrigin, topicId: Uuid, partition: number): ErrorCode {
    const { generationIdOrMemberEpoch: epoch, memberId } = origin;
    const member = this.members.get(memberId);
    if (member === undefined || epoch === member.memberEpoch) return ErrorCode.NONE;
    const assigned = member.assignedPartitions.get(topicId)?.get(partition);
    const claimEpoch = assigned ?? member.partitionsPendingRevocation.get(topicId)?.get(partition);
    return claimEpoch === undefined || epoch < claimEpoch ? staleEpochError(member) : ErrorCode.NONE;
  }

  validateOffsetFetch(memberId: string | null, memberEpoch: number, isCommittedRead: boolean): ErrorCode {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
    const { members } = this;
    const member = isCommittedRead ? members.getCommitted(memberId ?? '') : members.get(memberId ?? '');
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return member.memberEpoch === memberEpoch ? ErrorCode.NONE : staleEpochError(member);
  }

  validateOffsetDelete(): ErrorCode {
    return ErrorCode.NONE;
  }

  isSubscribedToTopic(topic: string): boolean {
    return this.subscriptions.has(topic);
  }

  retentionBase(): RetentionBase {
    return ({ commitTimestampMs }) => commitTimestampMs;
  }

  tombstones(): GroupRecord[] {
    return consumerGroupTombstones(this.groupId, [...this.members.keys()], [...this.resolvedRegexes.keys()]);
  }
}

/** The lowest OffsetCommit version with which members of the consumer protocol may commit. */
const MEMBER_EPOCH_COMMIT_MIN_VERSION = 9;

function staleEpochError({ classic }: ConsumerMember): ErrorCode {
  return classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
}
