/**
 * A consumer group member with the classic protocol: all members join, and one of them assigns the partitions.
 *
 * An eager member gives up all its partitions before it rejoins. A cooperative member keeps its partitions while it
 * rejoins. It then gives up those that are no longer assigned to it, and rejoins once more. If the group has switched
 * to the consumer protocol, the coordinator assigns the partitions instead.
 */
import {
  ErrorCode,
  errorName,
  heartbeatApi,
  type JoinGroupResponse,
  joinGroupApi,
  leaveGroupApi,
  newHeartbeatRequest,
  newJoinGroupRequest,
  newLeaveGroupRequest,
  newMemberIdentity,
  newSyncGroupRequest,
  syncGroupApi,
} from '@skarab/protocol';
import type { Simulation } from '../cluster/simulation.ts';
import { assign } from './classic-assignor.ts';
import { TRANSIENT_ERRORS } from './coordinator-client.ts';
import { assignmentOf, partitionsIn, subscriptionTo } from './embedded-protocol.ts';
import { Member, type MemberOptions } from './member.ts';

const PROTOCOL_TYPE = 'consumer';
const EAGER_ASSIGNOR = 'range';
const COOPERATIVE_ASSIGNOR = 'cooperative-sticky';
/** The leader ID that JoinGroup returns in a group with the consumer protocol. */
const NO_LEADER = '';
const REBALANCE_TIMEOUT_MS = 20_000;
const JOIN_TIMEOUT_MS = REBALANCE_TIMEOUT_MS + 5000;
const HEARTBEAT_INTERVAL_MS = 2000;
const BACKOFF_MS = 200;
const LEAVE_ATTEMPTS = 3;

/** The errors after which the member joins as a new member. */
const UNKNOWN: ReadonlySet<number> = new Set([ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.GROUP_ID_NOT_FOUND]);

export interface ClassicMemberOptions extends MemberOptions {
  readonly partitions: number;
  /** Whether the member rebalances cooperatively instead of eagerly. It must be the same for all members of a group. */
  readonly isCooperative: boolean;
}

export class ClassicMember extends Member {
  memberId = '';
  memberEpoch = -1;
  readonly #options: ClassicMemberOptions;
  #sessionEndMs = 0;
  /** False if the group had the consumer protocol at the last join. */
  #hasLeader = true;
  /**
   * True after the member's first assignment. A new coordinator does not know members that have never had an
   * assignment.
   */
  #isKnown = false;
  /** True after another member has taken this member's instance ID. */
  #isReplaced = false;

  constructor(simulation: Simulation, process: number, options: ClassicMemberOptions) {
    super(simulation, process, 'classic member', options);
    this.#options = options;
  }

  /**
   * Returns whether this member still owns its partitions. It does until its session expires, except in one case that
   * JVM Kafka also has:
   *
   * 1. The group switches from the consumer protocol to the classic protocol. The coordinator now treats the member's
   *    target assignment as the member's partitions.
   * 2. The group switches back before the member has rejoined.
   * 3. The member's partitions outside the target assignment are reassigned.
   */
  override isOwnerAt(nowMs: number, groupEpoch: number): boolean {
    return nowMs < this.#sessionEndMs && groupEpoch < this.memberEpoch + 2;
  }

  protected override async finish(): Promise<void> {
    await this.partitions.keepOnly([]);
    if (this.#isReplaced || !this.isLeavingForGood) return;
    const { memberId, instanceId: groupInstanceId } = this;
    const members = [newMemberIdentity({ memberId, groupInstanceId })];
    const request = newLeaveGroupRequest({ groupId: this.#options.groupId, members });
    for (let i = 0; i < LEAVE_ATTEMPTS; i++) {
      const response = await this.coordinator.send(leaveGroupApi, request);
      if (response !== undefined && !TRANSIENT_ERRORS.has(response.errorCode)) break;
      this.coordinator.forget();
      await this.client.pause(BACKOFF_MS);
    }
  }

  protected override async run(): Promise<void> {
    while (!this.#isOver) {
      if (!this.#options.isCooperative) await this.partitions.keepOnly([]);
      const joined = await this.#join();
      if (joined !== undefined && (await this.#sync(joined))) await this.#stay();
      else await this.client.pause(BACKOFF_MS);
    }
  }

  get #isOver(): boolean {
    return this.isStopped || this.#isReplaced;
  }

  get #assignor(): string {
    return this.#options.isCooperative ? COOPERATIVE_ASSIGNOR : EAGER_ASSIGNOR;
  }

  async #join(): Promise<JoinGroupResponse | undefined> {
    const { groupId, topic, sessionTimeoutMs, owners } = this.#options;
    const sentMs = this.nowMs;
    const { memberId, instanceId: groupInstanceId, memberEpoch: generationId, owned } = this;
    const metadata = subscriptionTo(topic, { owned, generationId });
    if (memberId === '') owners.replaceBy(this);
    this.#releaseToLeader();

    const request = newJoinGroupRequest({
      groupId,
      sessionTimeoutMs,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      memberId,
      groupInstanceId,
      protocolType: PROTOCOL_TYPE,
      protocols: [{ name: this.#assignor, metadata }],
    });
    const response = await this.coordinator.send(joinGroupApi, request, JOIN_TIMEOUT_MS);

    if (response?.errorCode === ErrorCode.MEMBER_ID_REQUIRED) this.memberId = response.memberId;
    else if (this.#isAccepted('JoinGroup', response?.errorCode, sentMs)) {
      this.memberId = response!.memberId;
      this.memberEpoch = response!.generationId;
      this.#hasLeader = response!.leader !== NO_LEADER;
      this.#releaseToLeader();
      return response;
    }

    return undefined;
  }

  /**
   * Stops counting this member as the owner of its partitions, until the group leader assigns them to it again.
   *
   * This is needed because the group may switch to the consumer protocol during the rebalance. The coordinator then
   * immediately reassigns the partitions that the leader has taken from this member, without waiting for their
   * revocation.
   */
  #releaseToLeader(): void {
    if (this.#hasLeader) for (const partition of this.owned) this.#options.owners.giveUp(partition, this);
  }

  /**
   * Sends SyncGroup and receives this member's assignment. If this member is the group leader, the request carries the
   * assignments of all members. Returns false if the member must join again.
   */
  async #sync({ generationId, leader, members, skipAssignment }: JoinGroupResponse): Promise<boolean> {
    const { groupId, topic, partitions, sessionTimeoutMs } = this.#options;
    const sentMs = this.nowMs;
    const isAssigning = leader === this.memberId && !skipAssignment;
    const assigned = isAssigning ? assign(members, partitions) : [];
    const assignments = assigned.map((owned, i) => ({
      memberId: members[i]!.memberId,
      assignment: assignmentOf(topic, owned),
    }));

    const request = newSyncGroupRequest({
      groupId,
      generationId,
      memberId: this.memberId,
      groupInstanceId: this.instanceId,
      protocolType: PROTOCOL_TYPE,
      protocolName: this.#assignor,
      assignments,
    });
    const response = await this.coordinator.send(syncGroupApi, request, JOIN_TIMEOUT_MS);
    if (!this.#isAccepted('SyncGroup', response?.errorCode, sentMs)) return false;

    // Ignore the response if another member has joined with the same instance ID in the meantime.
    if (this.#options.owners.isReplaced(this)) return false;
    this.#isKnown = true;
    this.#sessionEndMs = sentMs + sessionTimeoutMs;
    return this.#reconcile(partitionsIn(response!.assignment));
  }

  /**
   * Starts to own the newly assigned partitions, and gives up those that are no longer assigned. Returns false if the
   * member gave up any, because it must then join again.
   */
  async #reconcile(assigned: readonly number[]): Promise<boolean> {
    this.partitions.take(assigned);
    const revoked = this.owned.filter((partition) => !assigned.includes(partition));
    await this.partitions.keepOnly(assigned);
    return revoked.length === 0;
  }

  /** Sends heartbeats until the member must join again. */
  async #stay(): Promise<void> {
    while (!this.#isOver) {
      await this.client.pause(HEARTBEAT_INTERVAL_MS);
      const sentMs = this.nowMs;
      const { memberId, memberEpoch: generationId, instanceId: groupInstanceId } = this;
      const { groupId } = this.#options;
      const request = newHeartbeatRequest({ groupId, generationId, memberId, groupInstanceId });
      const response = await this.coordinator.send(heartbeatApi, request);
      const errorCode = response?.errorCode;
      if (this.#isAccepted('Heartbeat', errorCode, sentMs)) continue;
      if (errorCode !== undefined && !TRANSIENT_ERRORS.has(errorCode)) return;
    }
  }

  /**
   * Returns true for a response without an error.
   *
   * @throws Error for an error code that breaks the protocol.
   */
  #isAccepted(what: string, errorCode: number | undefined, sentMs: number): boolean {
    if (errorCode === undefined || TRANSIENT_ERRORS.has(errorCode)) this.coordinator.forget();
    else if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS) {
      if (this.#isKnown) this.#sessionEndMs = sentMs + this.#options.sessionTimeoutMs;
    } else if (UNKNOWN.has(errorCode)) {
      if (this.nowMs < this.#sessionEndMs)
        throw new Error(`${this.name}: ${what}: unknown before the session has expired`);
      this.#begin('');
    } else if (errorCode === ErrorCode.ILLEGAL_GENERATION) this.#begin(this.memberId);
    else if (errorCode === ErrorCode.FENCED_INSTANCE_ID && this.#options.owners.isReplaced(this)) {
      this.partitions.drop();
      this.#isReplaced = true;
    } else throw new Error(`${this.name}: ${what} failed with ${errorName(errorCode)}`);
    return errorCode === ErrorCode.NONE;
  }

  /**
   * Resets the member so that it rejoins under `memberId`. Drops all partitions, because the group may have assigned
   * them to other members.
   */
  #begin(memberId: string): void {
    this.partitions.drop();
    this.memberId = memberId;
    this.memberEpoch = -1;
    this.#isKnown = false;
  }
}
