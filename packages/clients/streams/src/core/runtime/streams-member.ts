/**
 * A member of a streams group. The coordinator assigns the tasks. The member joins, receives its tasks and leaves
 * through heartbeats.
 *
 * This class does no I/O, and gets the time as an argument. The caller runs the tasks in `target`, and then calls
 * `onRunning`.
 * Source: KIP-1071.
 */
import { type ExponentialBackoff, KafkaError } from '@skarab/base';
import type { MemberIdentity } from '@skarab/client/internal';
import { type Call, isCoordinatorGone } from '@skarab/connections';
import {
  ApiError,
  type EndpointToPartitions,
  ErrorCode,
  joinGroupApi,
  newJoinGroupRequest,
  newStreamsGroupHeartbeatRequest,
  type StreamsGroupDescribeResponse,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupDescribeApi,
  streamsGroupHeartbeatApi,
} from '@skarab/protocol';
import { type AssignedTask, fromTaskLists, keyOf, toTaskLists } from './assignment.ts';
import { heartbeatError, statusError } from './group-status.ts';

/** The fields that a member sends in its first heartbeat, when it joins the group. */
export type MemberDescription = Pick<
  StreamsGroupHeartbeatRequest,
  'groupId' | 'memberId' | 'processId' | 'rackId' | 'rebalanceTimeoutMs' | 'topology' | 'userEndpoint'
>;

export interface MemberPorts {
  readonly backoff: ExponentialBackoff;
  forgetCoordinator(): void;
  /** Called once for each new reason why the member cannot get tasks yet. */
  onWaiting(reason: string): void;
}

const FIRST_PAUSE_MS = 100;
const MAX_WAITING_PAUSE_MS = 500;
/**
 * How long to retry joining while incompatible members are using the group ID. A crashed member stays in its group
 * until the session times out, which takes at most a minute by default.
 */
const MAX_GROUP_CONFLICT_MS = 70_000;
/**
 * After a failed heartbeat, the member fetches its assignment, and fetches it again after this delay. The second check
 * is needed because the failed heartbeat may still reach the coordinator late.
 */
const SECOND_CHECK_MS = 30_000;
/** The lowest session timeout that brokers accept by default. */
const CLASSIC_SESSION_MS = 6000;
const NO_TASKS: readonly AssignedTask[] = [];

export class StreamsMember {
  /**
   * The tasks that the caller should run. The array is replaced on each change, so the caller can compare it by
   * identity.
   */
  target: readonly AssignedTask[] = NO_TASKS;
  /** Whether the group has removed this member. Its tasks must end without a commit. */
  isLost = false;
  /** Whether the coordinator has accepted the topology and found all its topics. */
  hasJoined = false;
  endpoints: readonly EndpointToPartitions[] = [];
  error: KafkaError | undefined;
  readonly #description: MemberDescription;
  readonly #ports: MemberPorts;
  #running = NO_TASKS;
  #epoch = 0;
  #endpointEpoch = -1;
  #isBusy = false;
  #heartbeatAtMs = 0;
  /**
   * The delay before the next heartbeat. It doubles each time, up to the heartbeat interval. An assignment change
   * resets it, because more changes usually follow.
   */
  #pauseMs = FIRST_PAUSE_MS;
  #failures = 0;
  /**
   * The times at which to fetch the assignment with StreamsGroupDescribe. The coordinator sends each assignment only
   * once, so a lost heartbeat response may have contained one.
   */
  #checksAtMs: number[] = [];
  /** Requests to send before the next heartbeat. */
  #priorityCalls: Call[] = [];
  #conflictSinceMs: number | undefined;
  #statusSinceMs = new Map<number, number>();

  constructor(description: MemberDescription, ports: MemberPorts) {
    this.#description = description;
    this.#ports = ports;
  }

  get identity(): MemberIdentity {
    return { memberId: this.#description.memberId, epoch: this.#epoch, instanceId: null };
  }

  /** Returns the next request for the coordinator, or the time at which to call `step` again. */
  step(nowMs: number): Call | number {
    // A member that was removed joins again only after it has dropped its tasks, so that none of their work is
    // committed in the new epoch.
    if (this.#isBusy || this.isLost || this.error !== undefined) return Number.POSITIVE_INFINITY;
    if (nowMs < this.#heartbeatAtMs && this.#priorityCalls.length === 0) return this.#heartbeatAtMs;
    this.#isBusy = true;
    return this.#priorityCalls.shift() ?? this.#heartbeat();
  }

  /**
   * Reports that exactly these tasks are now running. Call this only after the work of all revoked tasks has been
   * committed.
   */
  onRunning(tasks: readonly AssignedTask[]): void {
    const kept = new Set(tasks.map(keyOf));
    if (this.isLost || this.#running.some((task) => !kept.has(keyOf(task)))) this.#heartbeatAtMs = 0;
    this.#running = tasks;
    if (tasks.length === 0) this.isLost = false;
  }

  /** Returns the request that leaves the group. */
  leave(): Call {
    const { groupId, memberId } = this.#description;
    const request = newStreamsGroupHeartbeatRequest({ groupId, memberId, memberEpoch: -1 });
    return this.#callWithoutResult(streamsGroupHeartbeatApi, request);
  }

  #heartbeat(): Call<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse> {
    const { groupId, memberId } = this.#description;
    const request = newStreamsGroupHeartbeatRequest({
      ...(this.#epoch === 0 ? { ...this.#description, clientTags: [] } : { groupId, memberId }),
      // Report target tasks as owned even before they have started. Otherwise, the coordinator could give them to
      // another member in the meantime.
      ...toTaskLists([...this.#running, ...this.target]),
      memberEpoch: this.#epoch,
      endpointInformationEpoch: this.#endpointEpoch,
    });
    return {
      api: streamsGroupHeartbeatApi,
      request,
      onResponse: (response, nowMs) => this.#onResponse(response, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
  }

  #onResponse(response: StreamsGroupHeartbeatResponse, nowMs: number): void {
    const { errorCode, errorMessage } = response;
    const isJoining = this.#epoch === 0;
    this.#isBusy = false;
    if (isCoordinatorGone(errorCode)) this.#ports.forgetCoordinator();
    const isRemoved = errorCode === ErrorCode.FENCED_MEMBER_EPOCH || errorCode === ErrorCode.UNKNOWN_MEMBER_ID;
    if (errorCode === ErrorCode.NONE) this.#onAccepted(response, nowMs);
    else if (isRemoved || (errorCode === ErrorCode.GROUP_ID_NOT_FOUND && !isJoining)) this.#onRemoved();
    else if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND)
      this.#onGroupConflict(new ApiError(errorCode, errorMessage), nowMs);
    else if (isJoining && errorMessage?.startsWith('Topology updates') === true) this.#replaceTopology(nowMs);
    else this.#onFailure(new ApiError(errorCode, errorMessage), nowMs);
  }

  #onAccepted(response: StreamsGroupHeartbeatResponse, nowMs: number): void {
    const { memberEpoch, activeTasks, standbyTasks, status, partitionsByUserEndpoint } = response;
    if (memberEpoch !== this.#epoch) this.#pauseMs = FIRST_PAUSE_MS;
    this.#failures = 0;
    this.#conflictSinceMs = undefined;
    this.#epoch = memberEpoch;
    this.#endpointEpoch = response.endpointInformationEpoch;
    this.endpoints = partitionsByUserEndpoint ?? this.endpoints;
    const isCheckDue = (this.#checksAtMs[0] ?? Number.POSITIVE_INFINITY) <= nowMs;
    if (isCheckDue) this.#checksAtMs.shift();
    if (activeTasks !== null && standbyTasks !== null) this.#assign(fromTaskLists({ activeTasks, standbyTasks }));
    else if (isCheckDue) this.#priorityCalls.push(this.#lookUpAssignment());
    if (status !== null) this.#onStatus(status, nowMs);
    const maxMs = this.#statusSinceMs.size > 0 ? MAX_WAITING_PAUSE_MS : Number.POSITIVE_INFINITY;
    this.#pauseMs = Math.min(this.#pauseMs, response.heartbeatIntervalMs, maxMs);
    this.#heartbeatAtMs = nowMs + this.#pauseMs;
    this.#pauseMs *= 2;
  }

  #assign(tasks: readonly AssignedTask[]): void {
    this.target = tasks;
    this.#pauseMs = FIRST_PAUSE_MS;
  }

  #onStatus(status: NonNullable<StreamsGroupHeartbeatResponse['status']>, nowMs: number): void {
    const before = this.#statusSinceMs;
    this.#statusSinceMs = new Map(status.map(({ statusCode }) => [statusCode, before.get(statusCode) ?? nowMs]));
    this.hasJoined ||= status.length === 0;
    for (const one of status) {
      if (!before.has(one.statusCode)) this.#ports.onWaiting(one.statusDetail);
      this.error ??= statusError(this.#description.groupId, one, nowMs - this.#statusSinceMs.get(one.statusCode)!);
    }
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    this.#isBusy = false;
    this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    this.#checksAtMs = [nowMs, nowMs + SECOND_CHECK_MS];
    this.#endpointEpoch = -1;
    if (!error.retriable) this.error = heartbeatError(this.#description.groupId, error);
  }

  #onRemoved(): void {
    this.#epoch = 0;
    this.#endpointEpoch = -1;
    this.target = [];
    this.isLost = true;
  }

  /**
   * Retries the join while the group ID is used by incompatible members, which may have crashed or be shutting down.
   * Fails after `MAX_GROUP_CONFLICT_MS`.
   */
  #onGroupConflict(cause: KafkaError, nowMs: number): void {
    const error = heartbeatError(this.#description.groupId, cause);
    if (this.#conflictSinceMs === undefined) this.#ports.onWaiting(error.message);
    this.#conflictSinceMs ??= nowMs;
    this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    if (nowMs - this.#conflictSinceMs > MAX_GROUP_CONFLICT_MS) this.error = error;
  }

  /**
   * Replaces the topology of an empty group without losing its offsets.
   *
   * A streams group keeps its first topology, and deleting the group would delete its offsets. So the group is
   * converted twice:
   *
   * 1. A JoinGroup request converts the empty group to a classic group with the same offsets.
   * 2. The next heartbeat converts the classic group to a new streams group.
   *
   * Brokers reject the JoinGroup request while the group has members.
   */
  #replaceTopology(nowMs: number): void {
    const request = newJoinGroupRequest({
      groupId: this.#description.groupId,
      sessionTimeoutMs: CLASSIC_SESSION_MS,
      rebalanceTimeoutMs: CLASSIC_SESSION_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'stream', metadata: new Uint8Array(0) }],
    });
    // Leave first: if the previous process with this state directory crashed, its member ID (which is also ours) is
    // still in the group.
    this.#priorityCalls = [this.leave(), this.#callWithoutResult(joinGroupApi, request)];
    if (this.#failures === 0) this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    else this.#onGroupConflict(new KafkaError('TOPOLOGY_CHANGED', 'the group has another topology'), nowMs);
  }

  #lookUpAssignment(): Call {
    const { groupId, memberId } = this.#description;
    const onResponse = ({ groups: [group] }: StreamsGroupDescribeResponse, nowMs: number): void => {
      this.#isBusy = false;
      const member = group?.members.find((one) => one.memberId === memberId);
      if (member?.memberEpoch === this.#epoch) this.#assign(fromTaskLists(member.assignment));
      else this.#checksAtMs.unshift(nowMs);
    };
    const request = { groupIds: [groupId], includeAuthorizedOperations: false };
    return {
      api: streamsGroupDescribeApi,
      request,
      onResponse,
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
  }

  #callWithoutResult(api: Call['api'], request: object): Call {
    const end = (): void => {
      this.#isBusy = false;
    };
    return { api, request, onResponse: end, onFailure: end };
  }
}
