/**
 * A classic group: its members and its current generation. The members choose the protocol and the assignment among
 * themselves.
 *
 * The members and the group's state change directly in memory, without records, because a rebalance need not survive a
 * change of coordinator. Only a finished generation is written to the log, as one checkpoint record. The next
 * coordinator continues from that record (`fromRecord`).
 *
 * The timeline, which reverts failed writes, tracks only whether the group exists. The deciders are in the other files
 * of this directory. Source: org.apache.kafka.coordinator.group.classic.ClassicGroup.
 */
import { assert } from '@skarab/base';
import { inHashOrder } from '@skarab/base/java';
import {
  ErrorCode,
  type GroupMetadataValue,
  type JoinGroupResponse,
  type JoinGroupResponseMember,
  type ListedGroup,
  newJoinGroupResponse,
  newJoinGroupResponseMember,
  newListedGroup,
  newSyncGroupResponse,
  type SyncGroupResponse,
} from '@skarab/protocol';
import type { CommitOrigin, Group, RetentionBase } from '../group.ts';
import { type GroupRecord, groupMetadataRecord, groupMetadataTombstone } from '../records/group-record.ts';
import type { Reply } from '../reply.ts';
import { type ClassicGroupState, canTransition, type StableGeneration } from './classic-group-state.ts';
import { ClassicMember } from './classic-member.ts';
import { loadedMembers } from './loaded-members.ts';
import type { MemberProtocol } from './member-protocol.ts';
import { ProtocolSupport, selectProtocol } from './protocol-support.ts';
import { CONSUMER_PROTOCOL_TYPE, subscribedTopicsOf } from './subscribed-topics.ts';

export class ClassicGroup implements Group {
  readonly type = 'classic';
  readonly canExpire = true;
  readonly groupId: string;
  readonly members = new Map<string, ClassicMember>();
  /** Member IDs by group instance ID. */
  readonly staticMembers = new Map<string, string>();
  /** Member IDs that were assigned with MEMBER_ID_REQUIRED and have not joined yet. */
  readonly pendingJoinMembers = new Set<string>();
  /** Members that have received the new generation and have not synced yet. */
  readonly pendingSyncMembers = new Set<string>();
  /**
   * Whether a new member has joined during the current delay of the initial rebalance. If so, the delay is extended.
   */
  newMemberAdded = false;
  generationId = 0;
  protocolType: string | null = null;
  protocolName: string | null = null;
  leaderId: string | null = null;
  #state: ClassicGroupState = 'Empty';
  #previousState: ClassicGroupState = 'Dead';
  #currentStateTimestampMs: number | null;
  #subscribedTopics: ReadonlySet<string> | null = null;
  #awaitingJoinCount = 0;
  readonly #support = new ProtocolSupport();

  /** Creates an empty group; `nowMs` is null if the group only holds offsets. */
  constructor(groupId: string, nowMs: number | null) {
    this.groupId = groupId;
    this.#currentStateTimestampMs = nowMs;
  }

  /**
   * Restores a group from its checkpoint record.
   *
   * @throws CorruptDataError if the record does not describe a valid group.
   */
  static fromRecord(groupId: string, value: GroupMetadataValue): ClassicGroup {
    const members = loadedMembers(groupId, value);
    const timestamp = Number(value.currentStateTimestamp);
    const group = new ClassicGroup(groupId, timestamp === -1 ? null : timestamp);
    group.generationId = value.generation;
    group.protocolType = value.protocolType === '' ? null : value.protocolType;
    group.leaderId = members.some(({ memberId }) => memberId === value.leader) ? value.leader : null;
    return group.#populate(members, () => value.protocol);
  }

  /**
   * Creates a stable group of members that already have an assignment. The first member becomes the leader, and the
   * members vote for the protocol.
   */
  static ofMembers(groupId: string, generation: StableGeneration, members: readonly ClassicMember[]): ClassicGroup {
    const group = new ClassicGroup(groupId, generation.currentStateTimestampMs);
    group.generationId = generation.generationId;
    group.protocolType = generation.protocolType;
    return group.#populate(members, () => group.selectProtocol());
  }

  #populate(members: readonly ClassicMember[], protocolName: () => string | null): this {
    this.#state = members.length === 0 ? 'Empty' : 'Stable';
    for (const member of members) this.add(member, null);
    this.protocolName = protocolName();
    this.#subscribedTopics = this.#computeSubscribedTopics();
    return this;
  }

  get state(): ClassicGroupState {
    return this.#state;
  }

  get previousState(): ClassicGroupState {
    return this.#previousState;
  }

  get stateName(): string {
    return this.#state;
  }

  get isEmpty(): boolean {
    return this.#state === 'Empty';
  }
  isIn(...states: readonly ClassicGroupState[]): boolean {
    return states.includes(this.#state);
  }

  get canRebalance(): boolean {
    return canTransition(this.#state, 'PreparingRebalance');
  }

  transitionTo(state: ClassicGroupState, nowMs: number): void {
    assert(canTransition(this.#state, state), `group ${this.groupId} cannot change from ${this.#state} to ${state}`);
    this.#previousState = this.#state;
    this.#state = state;
    this.#currentStateTimestampMs = nowMs;
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE;
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId;
  }

  /** The number of members that are waiting for their JoinGroup response. */
  get awaitingJoinCount(): number {
    return this.#awaitingJoinCount;
  }

  get hasAllMembersJoined(): boolean {
    return this.members.size === this.#awaitingJoinCount && this.pendingJoinMembers.size === 0;
  }

  /** The longest rebalance timeout of all members. */
  get rebalanceTimeoutMs(): number {
    let timeoutMs = 0;
    for (const member of this.members.values()) timeoutMs = Math.max(timeoutMs, member.rebalanceTimeoutMs);
    return timeoutMs;
  }

  member(memberId: string): ClassicMember {
    const member = this.members.get(memberId);
    assert(member !== undefined, `group ${this.groupId} has no member ${memberId}`);
    return member;
  }

  /**
   * Adds a member, and keeps `reply` so that its JoinGroup can be answered later. The first member sets the group's
   * protocol type and becomes the leader.
   */
  add(member: ClassicMember, reply: Reply<JoinGroupResponse> | null): void {
    const { memberId, groupInstanceId } = member;
    if (groupInstanceId !== null) {
      assert(
        !this.staticMembers.has(groupInstanceId),
        `static member ${groupInstanceId} is already in group ${this.groupId}`,
      );
      this.staticMembers.set(groupInstanceId, memberId);
    }
    if (this.members.size === 0) this.protocolType = member.protocolType;
    assert(this.protocolType === member.protocolType, `group ${this.groupId} has another protocol type`);
    const names = member.protocols.map(({ name }) => name);
    assert(this.supportsProtocols(member.protocolType, names), `group ${this.groupId} supports none of ${names}`);
    this.leaderId ??= memberId;
    this.members.set(memberId, member);
    this.#support.add(member.protocols);
    this.#park(member, reply);
    this.pendingJoinMembers.delete(memberId);
  }

  /** Updates the protocols and timeouts of a member, and replaces its pending JoinGroup request. */
  update(
    member: ClassicMember,
    protocols: readonly MemberProtocol[],
    rebalanceTimeoutMs: number,
    sessionTimeoutMs: number,
    reply: Reply<JoinGroupResponse> | null,
  ): void {
    this.#support.remove(member.protocols);
    member.protocols = protocols;
    this.#support.add(protocols);
    member.rebalanceTimeoutMs = rebalanceTimeoutMs;
    member.sessionTimeoutMs = sessionTimeoutMs;
    this.#park(member, reply);
  }

  /**
   * Removes a member and fails its pending requests, so that the client joins again if it is still running.
   * `memberId` may also be an ID that a client has received but has not yet used to join.
   */
  remove(memberId: string): void {
    const member = this.members.get(memberId);
    if (member !== undefined) {
      this.members.delete(memberId);
      this.#support.remove(member.protocols);
      if (member.groupInstanceId !== null) this.staticMembers.delete(member.groupInstanceId);
      const errorCode = ErrorCode.UNKNOWN_MEMBER_ID;
      this.completeJoin(member, newJoinGroupResponse({ memberId: '', errorCode }));
      this.completeSync(member, newSyncGroupResponse({ errorCode }));
    }
    if (this.isLeader(memberId)) this.leaderId = this.#idsInHashOrder()[0] ?? null;
    this.pendingJoinMembers.delete(memberId);
    this.pendingSyncMembers.delete(memberId);
  }

  /** Gives a static member a new member ID. Pending requests with the old ID fail with FENCED_INSTANCE_ID. */
  replaceStaticMember(groupInstanceId: string, oldMemberId: string, newMemberId: string): ClassicMember {
    const old = this.member(oldMemberId);
    this.members.delete(oldMemberId);
    const errorCode = ErrorCode.FENCED_INSTANCE_ID;
    this.completeJoin(old, newJoinGroupResponse({ memberId: oldMemberId, errorCode }));
    this.completeSync(old, newSyncGroupResponse({ errorCode }));
    const { rebalanceTimeoutMs, sessionTimeoutMs, protocols } = old;
    const identity = { ...old, memberId: newMemberId };
    const replacement = new ClassicMember(identity, rebalanceTimeoutMs, sessionTimeoutMs, protocols);
    replacement.assignment = old.assignment;
    this.members.set(newMemberId, replacement);
    if (this.isLeader(oldMemberId)) this.leaderId = newMemberId;
    this.staticMembers.set(groupInstanceId, newMemberId);
    return replacement;
  }

  /**
   * Stores a member's JoinGroup so that it can be answered later. An earlier pending JoinGroup is replaced. That is
   * safe, because a client only sends another JoinGroup after the earlier connection has closed.
   */
  #park(member: ClassicMember, reply: Reply<JoinGroupResponse> | null): void {
    const { memberId, awaitingJoin } = member;
    this.#awaitingJoinCount += Number(reply !== null) - Number(awaitingJoin !== null);
    member.awaitingJoin = reply;
    awaitingJoin?.send(newJoinGroupResponse({ memberId, errorCode: ErrorCode.REBALANCE_IN_PROGRESS }));
  }

  /** Stores a member's SyncGroup so that it can be answered later. An earlier pending SyncGroup is replaced. */
  parkSync(member: ClassicMember, reply: Reply<SyncGroupResponse>): void {
    const { awaitingSync } = member;
    member.awaitingSync = reply;
    awaitingSync?.send(newSyncGroupResponse({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS }));
  }

  /** Responds to a member's pending JoinGroup request, if it has one. */
  completeJoin(member: ClassicMember, response: JoinGroupResponse): void {
    member.awaitingJoin?.send(response);
    this.#park(member, null);
  }

  /** Responds to a member's pending SyncGroup request. Returns false if the member has no such request. */
  completeSync(member: ClassicMember, response: SyncGroupResponse): boolean {
    const reply = member.awaitingSync;
    member.awaitingSync = null;
    reply?.send(response);
    return reply !== null;
  }

  /**
   * Chooses a new leader if the current leader has not rejoined. The new leader is one of the members that have
   * rejoined. Returns false if no member has rejoined.
   */
  maybeElectNewJoinedLeader(): boolean {
    if (this.leaderId === null) return false;
    if (this.member(this.leaderId).awaitingJoin !== null) return true;
    const joined = this.#idsInHashOrder().find((memberId) => this.member(memberId).awaitingJoin !== null);
    this.leaderId = joined ?? this.leaderId;
    return joined !== undefined;
  }

  /** Returns the member IDs in the order in which a JVM coordinator looks for the next leader. */
  #idsInHashOrder(): string[] {
    return inHashOrder([...this.members.keys()]);
  }

  /** Whether a member that supports these protocols can join the group. */
  supportsProtocols(protocolType: string, names: readonly string[]): boolean {
    if (this.isEmpty) return protocolType !== '' && names.length > 0;
    return this.protocolType === protocolType && names.some((name) => this.#support.count(name) === this.members.size);
  }

  selectProtocol(): string {
    return selectProtocol(this.members.values(), this.#support.candidates(this.members.size));
  }

  /**
   * Starts the next generation with the members that have joined. The generation starts even if no member has joined.
   */
  initNextGeneration(nowMs: number): void {
    this.generationId++;
    const isEmpty = this.members.size === 0;
    this.protocolName = isEmpty ? null : this.selectProtocol();
    this.#subscribedTopics = this.#computeSubscribedTopics();
    this.transitionTo(isEmpty ? 'Empty' : 'CompletingRebalance', nowMs);
    this.pendingSyncMembers.clear();
  }

  /** Lists the members for the JoinGroup response to the group's leader. */
  joinResponseMembers(): JoinGroupResponseMember[] {
    const { protocolName } = this;
    assert(protocolName !== null, `group ${this.groupId} has no protocol yet`);
    return [...this.members.values()].map((member) => {
      const { memberId, groupInstanceId } = member;
      return newJoinGroupResponseMember({ memberId, groupInstanceId, metadata: member.metadata(protocolName) });
    });
  }

  /** Returns a successful JoinGroup response for a member. Only the response to the leader lists the members. */
  joinResponse(memberId: string): JoinGroupResponse {
    return newJoinGroupResponse({
      generationId: this.generationId,
      protocolType: this.protocolType,
      protocolName: this.protocolName,
      leader: this.leaderId ?? '',
      memberId,
      members: this.isLeader(memberId) ? this.joinResponseMembers() : [],
    });
  }

  /**
   * Returns the checkpoint record of the current generation. It contains `assignments` if they are given, and otherwise
   * the members' current assignments.
   */
  toRecord(assignments?: ReadonlyMap<string, Uint8Array>): GroupRecord {
    const { groupId, protocolType, protocolName, generationId, leaderId } = this;
    const members = [...this.members.values()].map((member) => {
      assert(protocolName !== null, `group ${groupId} has members and no protocol`);
      const assignment = assignments === undefined ? member.assignment : assignments.get(member.memberId);
      assert(assignment !== undefined, `member ${member.memberId} of group ${groupId} has no assignment`);
      return member.persisted(protocolName, assignment);
    });
    const currentStateTimestampMs = this.#currentStateTimestampMs;
    const generation = { protocolType, protocolName, generationId, leaderId, currentStateTimestampMs };
    return groupMetadataRecord({ groupId, ...generation, members });
  }

  tombstones(): GroupRecord[] {
    return [groupMetadataTombstone(this.groupId)];
  }

  asListedGroup(): ListedGroup {
    const { groupId, protocolType, state: groupState, type: groupType } = this;
    return newListedGroup({ groupId, protocolType: protocolType ?? '', groupState, groupType });
  }

  /** Returns NONE if a request comes from a current member, and otherwise the error code that says why it does not. */
  validateMember(memberId: string, groupInstanceId: string | null): ErrorCode {
    if (groupInstanceId !== null) {
      const current = this.staticMembers.get(groupInstanceId);
      if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
      if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
    }
    return this.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }

  validateOffsetCommit(origin: CommitOrigin): ErrorCode {
    const { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId, isTransactional } = origin;
    if (this.#state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    // A commit without a generation comes from an admin client, or from a consumer that assigns partitions to itself.
    if (generationId < 0 && this.isEmpty) return ErrorCode.NONE;
    if (generationId >= 0 || memberId !== '' || groupInstanceId !== null) {
      const error = this.validateMember(memberId, groupInstanceId);
      if (error !== ErrorCode.NONE) return error;
      if (generationId !== this.generationId) return ErrorCode.ILLEGAL_GENERATION;
    } else if (!isTransactional && !this.isEmpty) return ErrorCode.UNKNOWN_MEMBER_ID;
    // Reject the commit: the member knows the new generation, but not its assignment yet. Transactional commits are
    // exempt, because old producers do not identify their member.
    if (!isTransactional && this.#state === 'CompletingRebalance') return ErrorCode.REBALANCE_IN_PROGRESS;
    return ErrorCode.NONE;
  }

  validatePartitionCommit(): ErrorCode {
    return ErrorCode.NONE;
  }

  validateOffsetFetch(): ErrorCode {
    return this.#state === 'Dead' ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE;
  }

  validateOffsetDelete(): ErrorCode {
    if (this.#state === 'Dead') return ErrorCode.GROUP_ID_NOT_FOUND;
    return this.isEmpty || this.usesConsumerProtocol ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  validateDeleteGroup(): ErrorCode {
    if (this.#state === 'Dead') return ErrorCode.GROUP_ID_NOT_FOUND;
    return this.isEmpty ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  /** Does nothing, because the members of a classic group watch the topic metadata themselves. */
  requestMetadataRefresh(): void {}

  /**
   * If the members are consumers but their subscriptions are unknown, the group counts as subscribed to every topic.
   */
  isSubscribedToTopic(topic: string): boolean {
    return this.#subscribedTopics?.has(topic) ?? this.usesConsumerProtocol;
  }

  retentionBase(): RetentionBase | null {
    const ofCommit: RetentionBase = ({ commitTimestampMs }) => commitTimestampMs;
    if (this.protocolType === null) return ofCommit;
    const emptySinceMs = this.#currentStateTimestampMs;
    if (this.isEmpty) return emptySinceMs === null ? ofCommit : () => emptySinceMs;
    const isAware = this.usesConsumerProtocol && this.#subscribedTopics !== null;
    return isAware && this.#state === 'Stable' ? ofCommit : null;
  }

  #computeSubscribedTopics(): Set<string> | null {
    const { protocolName } = this;
    if (!this.usesConsumerProtocol) return null;
    if (this.members.size === 0) return new Set();
    if (protocolName === null) return null;
    return subscribedTopicsOf([...this.members.values()].map((member) => member.metadata(protocolName)));
  }
}
