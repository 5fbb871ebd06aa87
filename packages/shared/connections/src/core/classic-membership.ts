/**
 * The membership in a group with the classic protocol: all members join, their leader computes an assignment for each,
 * and heartbeats keep them in the group.
 *
 * What the members exchange is up to a `GroupProtocol`: partitions for consumers, a leader for the nodes of a schema
 * registry. The host sends the calls that `step` returns, and calls `step` again after each outcome.
 * Source: org.apache.kafka.clients.consumer.internals.AbstractCoordinator; KIP-345.
 */
import { CorruptDataError, type ExponentialBackoff, type KafkaError, NewerFormatError } from '@skarab/base';
import {
  ApiError,
  ErrorCode,
  type HeartbeatRequest,
  type HeartbeatResponse,
  heartbeatApi,
  type JoinGroupRequest,
  type JoinGroupResponse,
  joinGroupApi,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  leaveGroupApi,
  newHeartbeatRequest,
  newJoinGroupRequest,
  newLeaveGroupRequest,
  newMemberIdentity,
  newSyncGroupRequest,
  type SyncGroupRequest,
  type SyncGroupResponse,
  syncGroupApi,
} from '@skarab/protocol';
import type { Call, MemberCall, MemberStep } from './call.ts';
import { isCoordinatorGone } from './error-codes.ts';

export interface MembershipSettings {
  readonly groupId: string;
  /** Makes the member static, so that it keeps its assignment if it returns within the session timeout. */
  readonly groupInstanceId?: string | undefined;
  /** The kind of group, such as `consumer`. All members must use the same protocol type. */
  readonly protocolType: string;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** How long the coordinator waits for this member to join again. */
  readonly rebalanceTimeoutMs: number;
}

/**
 * Defines the data that the members of one kind of group exchange. If `onJoined` or `onAssigned` throws
 * `CorruptDataError` or `NewerFormatError`, the join counts as failed, as in the Java client.
 */
export interface GroupProtocol {
  /**
   * Called at each step while the member needs to join. Returns true if the member is ready to join. Returns false to
   * delay the join, for example while the member is still giving up its assignment.
   */
  prepareJoin(): boolean;
  /**
   * Returns this member's metadata for each protocol that it supports, in order of preference. Called once for each
   * JoinGroup request.
   */
  protocols(): JoinGroupRequest['protocols'];
  /** Called when a generation begins. The protocol must then call `sync` or `fail`, at once or later. */
  onJoined(response: JoinGroupResponse): void;
  /** Receives this member's assignment. `sentMs` is when the SyncGroup request was sent. */
  onAssigned(assignment: Uint8Array, sentMs: number): void;
  /** Called when the coordinator has confirmed the generation. `sentMs` is when the heartbeat was sent. */
  onHeartbeat?(sentMs: number): void;
  /** Called when the group has removed this member, whose assignment may already belong to others. */
  onLost?(): void;
  /**
   * Called when joining has failed, or a heartbeat was refused. The member tries again if the host goes on calling
   * `step`.
   */
  onFailure(error: KafkaError): void;
}

export interface MembershipPorts {
  readonly backoff: ExponentialBackoff;
  /** Called when the broker no longer coordinates the group, so that the host looks up the coordinator again. */
  readonly forgetCoordinator: () => void;
}

const NO_GENERATION = -1;
/**
 * The margin that the JoinGroup timeout adds to the rebalance timeout. The coordinator responds after the rebalance
 * timeout at the latest.
 */
const JOIN_MARGIN_MS = 5000;

export class ClassicMembership {
  /**
   * The member ID that the coordinator has assigned, or '' until it has assigned one. Only this class may write this
   * field and the fields below it.
   */
  memberId = '';
  generationId: number = NO_GENERATION;
  /** In `idle`, the member must join. It is `joining` from JoinGroup until its assignment arrives. */
  phase: 'idle' | 'joining' | 'stable' = 'idle';
  /** When the coordinator last confirmed the membership. */
  lastHeartbeatMs: number | undefined;
  readonly #settings: MembershipSettings;
  readonly #protocol: GroupProtocol;
  readonly #ports: MembershipPorts;
  #protocolName = '';
  #joinAtMs = 0;
  #failures = 0;
  #heartbeatAtMs = 0;
  #isHeartbeatInFlight = false;
  /** The assignments that the next `step` sends in a SyncGroup request. */
  #assignments: SyncGroupRequest['assignments'] | undefined;

  constructor(settings: MembershipSettings, protocol: GroupProtocol, ports: MembershipPorts) {
    this.#settings = settings;
    this.#protocol = protocol;
    this.#ports = ports;
  }

  step(nowMs: number): MemberStep {
    const calls = this.#assignments === undefined ? [] : [this.#sync(this.#assignments, nowMs)];
    this.#assignments = undefined;
    let wakeAtMs = Number.POSITIVE_INFINITY;
    const at = (timeMs: number, call: () => MemberCall): void => {
      if (nowMs >= timeMs) calls.push(call());
      else wakeAtMs = Math.min(wakeAtMs, timeMs);
    };
    const isMember = this.generationId !== NO_GENERATION && this.phase !== 'joining';
    if (isMember && !this.#isHeartbeatInFlight) at(this.#heartbeatAtMs, () => this.#heartbeat(nowMs));
    if (this.phase === 'idle' && this.#protocol.prepareJoin()) at(this.#joinAtMs, () => this.#join());
    return { calls, wakeAtMs };
  }

  /**
   * Call this after `onJoined` to send the SyncGroup request. The group leader passes the assignments of all members,
   * and the other members pass an empty list.
   */
  sync(assignments: readonly SyncGroupRequest['assignments'][number][]): void {
    this.#assignments = [...assignments];
  }

  /** Fails the current attempt to join. The member tries again after a backoff. */
  fail(error: KafkaError, nowMs: number): void {
    // A failed heartbeat is simply retried, so only a failed join changes the phase.
    if (this.phase === 'joining') this.phase = 'idle';
    this.#joinAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    this.#protocol.onFailure(error);
  }

  /** Makes a stable member join again. */
  rejoin(): void {
    if (this.phase === 'stable') this.phase = 'idle';
  }

  /** Makes the next heartbeat due now. */
  heartbeatNow(): void {
    this.#heartbeatAtMs = 0;
  }

  /** Returns the call that ends the membership, or undefined if none is needed. */
  leave(reason: string): MemberCall | undefined {
    // A static member sends no LeaveGroup request, so that it keeps its assignment until the session times out.
    return this.memberId === '' || this.#settings.groupInstanceId !== undefined ? undefined : this.remove(reason);
  }

  /** Returns the call that removes this member from the group, even if it is static. */
  remove(reason: string): MemberCall {
    const { groupId, groupInstanceId = null } = this.#settings;
    const member = newMemberIdentity({ memberId: this.memberId, groupInstanceId, reason });
    const call: Call<LeaveGroupRequest, LeaveGroupResponse> = {
      api: leaveGroupApi,
      request: newLeaveGroupRequest({ groupId, members: [member] }),
      onResponse: () => {},
      onFailure: () => {},
    };
    return { to: 'coordinator', ...call };
  }

  /** Forgets the member's ID, so that it joins as a new member. */
  reset(nowMs: number): void {
    this.memberId = '';
    this.#onLost(nowMs);
  }

  #join(): MemberCall {
    this.phase = 'joining';
    const { groupId, groupInstanceId = null, protocolType, sessionTimeoutMs, rebalanceTimeoutMs } = this.#settings;
    const call: Call<JoinGroupRequest, JoinGroupResponse> = {
      api: joinGroupApi,
      timeoutMs: rebalanceTimeoutMs + JOIN_MARGIN_MS,
      request: newJoinGroupRequest({
        groupId,
        sessionTimeoutMs,
        memberId: this.memberId,
        protocolType,
        rebalanceTimeoutMs,
        groupInstanceId,
        protocols: this.#protocol.protocols(),
      }),
      onResponse: (response, nowMs) => this.#onJoined(response, nowMs),
      onFailure: (error, nowMs) => this.fail(error, nowMs),
    };
    return { to: 'coordinator', isLongPoll: true, ...call };
  }

  #onJoined(response: JoinGroupResponse, nowMs: number): void {
    const { errorCode, memberId, generationId, protocolName } = response;
    if (errorCode === ErrorCode.NONE) {
      this.memberId = memberId;
      this.generationId = generationId;
      this.#protocolName = protocolName ?? '';
      this.lastHeartbeatMs = nowMs;
      this.#decode(() => this.#protocol.onJoined(response), nowMs);
    } else if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.memberId = memberId;
      this.#joinNow(nowMs);
    } else this.#onError(errorCode, nowMs);
  }

  #sync(assignments: SyncGroupRequest['assignments'], sentMs: number): MemberCall {
    const { groupId, groupInstanceId = null, protocolType, rebalanceTimeoutMs } = this.#settings;
    const call: Call<SyncGroupRequest, SyncGroupResponse> = {
      api: syncGroupApi,
      timeoutMs: rebalanceTimeoutMs + JOIN_MARGIN_MS,
      request: newSyncGroupRequest({
        groupId,
        generationId: this.generationId,
        memberId: this.memberId,
        groupInstanceId,
        protocolType,
        protocolName: this.#protocolName,
        assignments,
      }),
      onResponse: ({ errorCode, assignment }, nowMs) => {
        if (errorCode === ErrorCode.NONE) this.#decode(() => this.#onAssigned(assignment, sentMs, nowMs), nowMs);
        else this.#onError(errorCode, nowMs);
      },
      onFailure: (error, nowMs) => this.fail(error, nowMs),
    };
    return { to: 'coordinator', isLongPoll: true, ...call };
  }

  #onAssigned(assignment: Uint8Array, sentMs: number, nowMs: number): void {
    this.#protocol.onAssigned(assignment, sentMs);
    this.#failures = 0;
    this.phase = 'stable';
    this.#heartbeatAtMs = nowMs + this.#settings.heartbeatIntervalMs;
    this.lastHeartbeatMs = nowMs;
  }

  /** Runs `work`, which decodes data from other members. If the data is corrupt, the join fails. */
  #decode(work: () => void, nowMs: number): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof CorruptDataError || error instanceof NewerFormatError)) throw error;
      this.fail(error, nowMs);
    }
  }

  #heartbeat(sentMs: number): MemberCall {
    this.#isHeartbeatInFlight = true;
    const { groupId, groupInstanceId = null, heartbeatIntervalMs } = this.#settings;
    const { memberId, generationId } = this;

    const call: Call<HeartbeatRequest, HeartbeatResponse> = {
      api: heartbeatApi,
      request: newHeartbeatRequest({ groupId, memberId, generationId, groupInstanceId }),
      onResponse: ({ errorCode }, nowMs) => {
        this.#isHeartbeatInFlight = false;
        this.#heartbeatAtMs = nowMs + heartbeatIntervalMs;
        // The response may belong to an earlier generation.
        if (generationId !== this.generationId || this.phase === 'joining') return;
        if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS) this.lastHeartbeatMs = nowMs;
        if (errorCode === ErrorCode.NONE) this.#protocol.onHeartbeat?.(sentMs);
        else this.#onError(errorCode, nowMs);
      },
      onFailure: (_error, nowMs) => {
        this.#isHeartbeatInFlight = false;
        this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(0);
      },
    };

    return { to: 'coordinator', ...call };
  }

  #onError(errorCode: ErrorCode, nowMs: number): void {
    if (isCoordinatorGone(errorCode)) this.#ports.forgetCoordinator();
    if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) this.#joinNow(nowMs);
    else if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.reset(nowMs);
    else if (errorCode === ErrorCode.ILLEGAL_GENERATION) this.#onLost(nowMs);
    else this.fail(new ApiError(errorCode), nowMs);
  }

  #onLost(nowMs: number): void {
    this.generationId = NO_GENERATION;
    this.#joinNow(nowMs);
    this.#protocol.onLost?.();
  }

  #joinNow(nowMs: number): void {
    this.phase = 'idle';
    this.#joinAtMs = nowMs;
  }
}
