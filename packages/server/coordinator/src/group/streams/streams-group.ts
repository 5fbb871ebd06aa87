/**
 * A streams group (KIP-1071): its members, the topology that they run, the target assignment, and each member's
 * progress towards that target.
 *
 * The state is persisted, and changes only when records are replayed. These values are not persisted:
 * - The configured topology, which can be computed again.
 * - The endpoint epoch.
 * - A member's request to shut down the application.
 * - The offsets that members report, and the topology description.
 *
 * As in JVM Kafka, they are lost when the group moves to another coordinator.
 * Source: org.apache.kafka.coordinator.group.streams.StreamsGroup.
 */
import type { Uuid } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { type ConfiguredTopology, NO_TASKS, requiredTopics, type Tasks, type Topology } from '@skarab/protocol/streams';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import { TimelineValue } from '../../runtime/timeline-value.ts';
import type { CommitOrigin, Group, RetentionBase } from '../group.ts';
import { ModernGroup } from '../modern-group.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { type StreamsEpoch, streamsGroupTombstones } from '../records/streams-group-records.ts';
import { NO_TARGET, type TargetMetadata } from '../target-metadata.ts';
import { TimelineTableOrder } from '../timeline-table-order.ts';
import { DescriptionSlot } from './description-slot.ts';
import { isStreamsReconciledTo, type StreamsMember } from './streams-member.ts';
import type { ReportedOffsets } from './task-offsets.ts';
import { TaskProcesses } from './task-processes.ts';

/** The states, named as ListGroups returns them. */
type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';
/** The lowest OffsetCommit version with which members of a streams group may commit. */
const MEMBER_EPOCH_COMMIT_MIN_VERSION = 9;
/** How many reports of offsets may remain from joins that have failed, and may be repeated. */
const MAX_STRAY_REPORTS = 10;

export class StreamsGroup extends ModernGroup<StreamsMember> implements Group {
  override readonly type = 'streams';
  readonly canExpire = true;
  readonly targets: TimelineMap<string, Tasks>;
  readonly processes: TaskProcesses;
  readonly topology: TimelineValue<Topology | null>;
  readonly epoch: TimelineValue<StreamsEpoch>;
  readonly target: TimelineValue<TargetMetadata>;
  /** The topology with the partition counts that were computed at the last check of the topics. It is not persisted. */
  configured: ConfiguredTopology | null = null;
  /** Increases whenever the partitions of an endpoint change. It is not persisted. */
  endpointEpoch = 0;
  /** What each member has reported about its local state, by member ID. */
  readonly reportedOffsets = new Map<string, ReportedOffsets>();
  readonly description = new DescriptionSlot();
  /** Maps instance IDs to member IDs. */
  readonly #staticMembers: TimelineMap<string, string>;
  readonly #order = new TimelineTableOrder();
  #shutdownRequester: string | null = null;

  constructor(groupId: string, timeline: Timeline) {
    super(groupId, timeline);
    this.targets = new TimelineMap(timeline);
    this.#staticMembers = new TimelineMap(timeline);
    this.processes = new TaskProcesses(timeline);
    this.topology = new TimelineValue<Topology | null>(timeline, null);
    this.epoch = new TimelineValue<StreamsEpoch>(timeline, {
      epoch: 1,
      metadataHash: 0n,
      validatedTopologyEpoch: -1,
      assignmentConfigs: new Map(),
      storedDescriptionTopologyEpoch: -1,
      failedDescriptionTopologyEpoch: -1,
    });
    this.target = new TimelineValue<TargetMetadata>(timeline, NO_TARGET);
  }

  override watchedTopics(): Iterable<string> {
    const topology = this.topology.get();
    return topology === null ? [] : requiredTopics(topology);
  }

  override get groupEpoch(): number {
    return this.epoch.get().epoch;
  }

  override get stateName(): StreamsGroupState {
    const members = [...this.members.committedEntries()].map(([, member]) => member);
    const { epoch, validatedTopologyEpoch } = this.epoch.getCommitted();
    const target = this.target.getCommitted();
    if (members.length === 0) return 'Empty';
    if (this.topology.getCommitted()?.epoch !== validatedTopologyEpoch) return 'NotReady';
    if (epoch > target.epoch) return 'Assigning';
    return members.every((member) => isStreamsReconciledTo(member, target.epoch)) ? 'Stable' : 'Reconciling';
  }

  /** Returns the members in the iteration order of a JVM coordinator. */
  orderedMembers(): StreamsMember[] {
    return this.#order.sort([...this.members.keys()]).map((memberId) => this.members.get(memberId)!);
  }

  /** Returns the members as they will be once `member` has joined or changed. It replaces its static predecessor. */
  membersWith(member: StreamsMember | null): StreamsMember[] {
    const members = this.orderedMembers();
    if (member === null) return members;
    const predecessor = this.staticMember(member.instanceId);
    const updated = members.map((one) => (one.memberId === member.memberId ? member : one));
    if (!this.members.has(member.memberId)) updated.push(member);
    return updated.filter((one) => one !== predecessor);
  }

  targetOf(memberId: string): Tasks {
    return this.targets.get(memberId) ?? NO_TASKS;
  }

  /** Returns the member that has this instance ID. */
  staticMember(instanceId: string | null): StreamsMember | undefined {
    const memberId = instanceId === null ? undefined : this.#staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.members.get(memberId);
  }

  putMember(member: StreamsMember): void {
    const before = this.members.get(member.memberId);
    this.#order.onPut(this.members.size);
    this.members.set(member.memberId, member);
    this.processes.update(before, member);
    this.#forgetInstance(before);
    if (member.instanceId !== null) this.#staticMembers.set(member.instanceId, member.memberId);
  }

  removeMember(memberId: string): void {
    const before = this.members.get(memberId);
    this.members.delete(memberId);
    this.processes.update(before, undefined);
    this.#forgetInstance(before);
    this.reportedOffsets.delete(memberId);
    if (this.isEmpty) this.#shutdownRequester = null;
  }

  reportOffsets(memberId: string, offsets: ReportedOffsets): void {
    const { reportedOffsets, members } = this;
    if (reportedOffsets.size > members.size + MAX_STRAY_REPORTS)
      for (const id of reportedOffsets.keys()) if (!members.has(id)) reportedOffsets.delete(id);
    reportedOffsets.set(memberId, offsets);
  }

  /** In a compacted log, the instance ID may already belong to the member's successor. */
  #forgetInstance(member: StreamsMember | undefined): void {
    if (member?.instanceId != null && this.#staticMembers.get(member.instanceId) === member.memberId)
      this.#staticMembers.delete(member.instanceId);
  }

  /** The first member that has requested the shutdown of the whole application, or null. */
  get shutdownRequester(): string | null {
    return this.#shutdownRequester;
  }

  requestShutdown(memberId: string): void {
    this.#shutdownRequester ??= memberId;
  }

  /** Accepts commits with an older member epoch, if `validatePartitionCommit` also accepts each of their partitions. */
  validateOffsetCommit({ memberId, groupInstanceId, ...origin }: CommitOrigin): ErrorCode {
    const { generationIdOrMemberEpoch: epoch, isTransactional, apiVersion } = origin;
    if (epoch < 0 && this.isEmpty) return ErrorCode.NONE;
    if (isTransactional && epoch === -1 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
    const member = this.members.get(memberId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (!isTransactional && apiVersion < MEMBER_EPOCH_COMMIT_MIN_VERSION) return ErrorCode.UNSUPPORTED_VERSION;
    return epoch > member.memberEpoch ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.NONE;
  }

  /**
   * Validates one partition of a commit that has an older member epoch. The partition is accepted only if its task was
   * assigned to the member in that epoch or earlier.
   */
  validatePartitionCommit(origin: CommitOrigin, _topicId: Uuid, partition: number, topic: string): ErrorCode {
    const { generationIdOrMemberEpoch: epoch, memberId } = origin;
    const member = this.members.get(memberId);
    if (member === undefined || epoch === member.memberEpoch) return ErrorCode.NONE;
    const subtopologyId = this.topology.get()?.subtopologyOfSource.get(topic) ?? '';
    const claimEpoch =
      member.assigned.active.get(subtopologyId)?.get(partition) ??
      member.pendingRevocation.active.get(subtopologyId)?.get(partition);
    return claimEpoch === undefined || epoch < claimEpoch ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.NONE;
  }

  validateOffsetFetch(memberId: string | null, memberEpoch: number, isCommittedRead: boolean): ErrorCode {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
    const { members } = this;
    const member = isCommittedRead ? members.getCommitted(memberId ?? '') : members.get(memberId ?? '');
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return member.memberEpoch === memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
  }

  validateOffsetDelete(): ErrorCode {
    return ErrorCode.NONE;
  }

  isSubscribedToTopic(topic: string): boolean {
    return !this.isEmpty && (this.topology.get()?.subtopologyOfSource.has(topic) ?? false);
  }

  retentionBase(): RetentionBase {
    return ({ commitTimestampMs }) => commitTimestampMs;
  }

  tombstones(): GroupRecord[] {
    return streamsGroupTombstones(this.groupId);
  }
}
