/**
 * A member of a streams group. The coordinator assigns the tasks. The member joins, receives its tasks and leaves
 * through heartbeats.
 *
 * Source: KIP-1071, KIP-1331.
 */
import { KafkaError } from '@skarab/base';
import type { MemberIdentity } from '@skarab/client/internal';
import { type Call, isCoordinatorGone, type MemberCall } from '@skarab/connections';
import {
  ApiError,
  type EndpointToPartitions,
  ErrorCode,
  isRetriable,
  joinGroupApi,
  newJoinGroupRequest,
  newStreamsGroupHeartbeatRequest,
  type StreamsGroupDescribeResponse,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  type StreamsGroupTopologyDescriptionUpdateResponse,
  streamsGroupDescribeApi,
  streamsGroupHeartbeatApi,
  streamsGroupTopologyDescriptionUpdateApi,
} from '@skarab/protocol';
import type { TopologyDescription } from '@skarab/protocol/streams';
import { type AssignedTask, fromTaskLists, keyOf, NO_ASSIGNMENT, toTaskLists } from './assignment.ts';
import { ClosedMembers, closedTags, type DescribedGroupMember, isClosed } from './closed-members.ts';
import {
  type Departure,
  type GroupMember,
  type GroupStep,
  type MemberDescription,
  type MemberPorts,
  NO_STEP,
} from './group-member.ts';
import { GroupStatus } from './group-status.ts';
import { OffsetReports, type TaskProgress } from './offset-reports.ts';

const FIRST_PAUSE_MS = 100;
const MAX_WAITING_PAUSE_MS = 500;
/**
 * After a failed heartbeat, the member fetches its assignment, and fetches it again after this delay. The second check
 * is needed because the failed heartbeat may still reach the coordinator late.
 */
const SECOND_CHECK_MS = 30_000;
/** The lowest session timeout that brokers accept by default. */
const CLASSIC_SESSION_MS = 6000;
/**
 * How long after a change of the group the member looks for closed members. Members that are stopped together thus have
 * time to close before they remove each other.
 */
const CLOSED_CHECK_MS = 1000;
/** The errors with which a streams group rejects a member that has another topology. */
const TOPOLOGY_ERRORS: readonly ErrorCode[] = [ErrorCode.INVALID_REQUEST, ErrorCode.STREAMS_INVALID_TOPOLOGY_EPOCH];

const LEAVE_EPOCH = -1;
/** A static member that leaves with this epoch keeps its tasks until its session ends. */
const STATIC_LEAVE_EPOCH = -2;

interface StreamsMemberOptions {
  readonly isStateful: boolean;
  /** Returns undefined until the disk has been read. The caller then calls `step`. */
  readonly taskProgress: () => readonly TaskProgress[] | undefined;
  /** What to send when the coordinator asks for the topology's description. Undefined to send nothing. */
  readonly topologyDescription?: TopologyDescription | undefined;
}

export class StreamsMember implements GroupMember {
  readonly protocol = 'streams';
  target: readonly AssignedTask[] = NO_ASSIGNMENT;
  isLost = false;
  hasJoined = false;
  endpoints: readonly EndpointToPartitions[] = [];
  readonly #status: GroupStatus;
  readonly #reports = new OffsetReports();
  readonly #taskProgress: StreamsMemberOptions['taskProgress'];
  /** Undefined if the topology has no state, because members then simply leave. */
  readonly #closed: ClosedMembers | undefined;
  #closedCheckAtMs = Number.POSITIVE_INFINITY;
  readonly #description: MemberDescription;
  readonly #ports: MemberPorts;
  readonly #topologyDescription: TopologyDescription | undefined;
  /** Null for a dynamic member, and once a coordinator has said that it has no static members. */
  #instanceId: string | null;
  #running = NO_ASSIGNMENT;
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

  constructor(
    description: MemberDescription,
    ports: MemberPorts,
    { isStateful, taskProgress, topologyDescription }: StreamsMemberOptions,
  ) {
    this.#instanceId = description.instanceId;
    this.#topologyDescription = topologyDescription;
    this.#description = description;
    this.#ports = ports;
    this.#taskProgress = taskProgress;
    this.#status = new GroupStatus(description.groupId, ports);
    this.#closed = isStateful ? new ClosedMembers(description.memberId) : undefined;
    if (isStateful) this.#closedCheckAtMs = 0;
  }

  get error(): KafkaError | undefined {
    return this.#status.error;
  }

  get identity(): MemberIdentity {
    return { memberId: this.#description.memberId, epoch: this.#epoch, instanceId: null };
  }

  step(nowMs: number): GroupStep {
    // A member that was removed joins again only after it has dropped its tasks, so that none of their work is
    // committed in the new epoch.
    if (this.#isBusy || this.isLost || this.error !== undefined) return NO_STEP;
    if (this.#epoch === 0 && this.#taskProgress() === undefined) return NO_STEP;
    if (nowMs >= this.#closedCheckAtMs) this.#priorityCalls.push(this.#removeClosedMembers());
    if (nowMs < this.#heartbeatAtMs && this.#priorityCalls.length === 0)
      return { calls: [], wakeAtMs: Math.min(this.#heartbeatAtMs, this.#closedCheckAtMs) };
    this.#isBusy = true;
    const call = this.#priorityCalls.shift() ?? this.#heartbeat(this.#reports.take(this.#taskProgress() ?? [], nowMs));
    return { ...NO_STEP, calls: [{ to: 'coordinator', ...call }] };
  }

  onRunning(tasks: readonly AssignedTask[]): void {
    const kept = new Set(tasks.map(keyOf));
    if (this.isLost || this.#running.some((task) => !kept.has(keyOf(task)))) this.#heartbeatAtMs = 0;
    this.#running = tasks;
    if (tasks.length === 0) this.isLost = false;
  }

  /** A member that may return stays in the group as a closed member, unless it is alone; see closed-members.ts. */
  *leave(departure: Departure): Generator<MemberCall> {
    if (departure === 'restart') {
      if (this.#instanceId !== null) yield { to: 'coordinator', ...this.#releaseInstanceId() };
      return;
    }

    let hasOthers = false;
    let isTagged = false;
    if (departure === 'may-return' && this.#epoch > 0) {
      const describe = this.#describe((members = []) => {
        hasOthers = members.length > 1;
      });
      yield { to: 'coordinator', ...describe };
    }

    if (hasOthers) {
      const { api, request } = this.#heartbeat();
      const onResponse = ({ errorCode }: StreamsGroupHeartbeatResponse): void => {
        isTagged = errorCode === ErrorCode.NONE;
      };
      const tagged = { ...request, clientTags: [...(this.#description.clientTags ?? []), ...closedTags(this.#epoch)] };
      yield { to: 'coordinator', ...this.#callWithoutResult(api, tagged), onResponse };
    }
    if (!isTagged) yield { to: 'coordinator', ...this.#remove(this.#description.memberId) };
  }

  #remove(memberId: string): Call {
    const { groupId } = this.#description;
    const request = newStreamsGroupHeartbeatRequest({ groupId, memberId, memberEpoch: LEAVE_EPOCH });
    return this.#callWithoutResult(streamsGroupHeartbeatApi, request);
  }

  /** The coordinator refuses this if a member with another ID owns the instance ID. */
  #releaseInstanceId(): Call {
    const { groupId, memberId } = this.#description;
    const fields = { groupId, memberId, instanceId: this.#instanceId, memberEpoch: STATIC_LEAVE_EPOCH };
    return this.#callWithoutResult(streamsGroupHeartbeatApi, newStreamsGroupHeartbeatRequest(fields));
  }

  #heartbeat(
    report?: Partial<StreamsGroupHeartbeatRequest>,
  ): Call<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse> {
    const { groupId, memberId } = this.#description;
    const request = newStreamsGroupHeartbeatRequest({
      ...(this.#epoch === 0 ? this.#description : { groupId, memberId }),
      instanceId: this.#instanceId,
      // Report target tasks as owned even before they have started. Otherwise, the coordinator could give them to
      // another member in the meantime.
      ...toTaskLists([...this.#running, ...this.target]),
      ...report,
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
    if (errorCode !== ErrorCode.NONE) this.#reports.onFailure();
    // The next heartbeat follows at once, without a report.
    if (this.#reports.isRejectedBy(response)) return;

    const isRemoved = errorCode === ErrorCode.FENCED_MEMBER_EPOCH || errorCode === ErrorCode.UNKNOWN_MEMBER_ID;
    if (errorCode === ErrorCode.NONE) this.#onAccepted(response, nowMs);
    else if (isRemoved || (errorCode === ErrorCode.GROUP_ID_NOT_FOUND && !isJoining)) this.#onRemoved();
    else if (this.#instanceId !== null && isAboutInstanceId(response)) this.#onInstanceIdRejected(response, nowMs);
    else if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) {
      this.#onGroupConflict(new ApiError(errorCode, errorMessage), nowMs);
      this.#ports.onOtherProtocol();
    } else if (isJoining && TOPOLOGY_ERRORS.includes(errorCode))
      this.#priorityCalls = [this.#replaceTopology(new ApiError(errorCode, errorMessage))];
    else this.#onFailure(new ApiError(errorCode, errorMessage), nowMs);
  }

  #onInstanceIdRejected({ errorCode, errorMessage }: StreamsGroupHeartbeatResponse, nowMs: number): void {
    const error = new ApiError(errorCode, errorMessage);
    if (errorCode === ErrorCode.INVALID_REQUEST) {
      this.#instanceId = null;
      this.#ports.onWarning(
        'NO_STATIC_MEMBERS',
        'the streams groups of these brokers have no static members, so only a restart with the same state directory keeps the tasks (upgrade the brokers to Kafka 4.4)',
      );
    } else if (errorCode === ErrorCode.FENCED_INSTANCE_ID) {
      this.#onRemoved();
      this.#onFailure(error, nowMs);
    } else {
      // The owner may have our member ID: a crashed process with this state directory, or this process before it was
      // fenced. Another owner may have crashed too, and then its session ends.
      this.#priorityCalls.push(this.#releaseInstanceId());
      if (this.#failures > 0) this.#onGroupConflict(error, nowMs);
      else this.#failures++;
    }
  }

  #onAccepted(response: StreamsGroupHeartbeatResponse, nowMs: number): void {
    const { memberEpoch, activeTasks, standbyTasks, status, partitionsByUserEndpoint } = response;
    if (memberEpoch !== this.#epoch) this.#pauseMs = FIRST_PAUSE_MS;
    if (memberEpoch !== this.#epoch && this.#closed !== undefined) this.#closedCheckAtMs = nowMs + CLOSED_CHECK_MS;
    this.#failures = 0;
    this.#status.onAccepted();
    this.#reports.onAccepted(response.taskOffsetIntervalMs);
    this.#epoch = memberEpoch;
    this.#endpointEpoch = response.endpointInformationEpoch;
    this.endpoints = partitionsByUserEndpoint ?? this.endpoints;
    const isCheckDue = (this.#checksAtMs[0] ?? Number.POSITIVE_INFINITY) <= nowMs;
    if (isCheckDue) this.#checksAtMs.shift();
    if (activeTasks !== null && standbyTasks !== null) this.#assign(fromTaskLists({ activeTasks, standbyTasks }));
    else if (isCheckDue) this.#priorityCalls.push(this.#lookUpAssignment());
    if (status !== null) this.#status.onStatus(status, nowMs);
    if (response.topologyDescriptionRequired) this.#pushDescription();
    this.hasJoined ||= status !== null && !this.#status.isWaiting;
    const maxMs = this.#status.isWaiting ? MAX_WAITING_PAUSE_MS : Number.POSITIVE_INFINITY;
    this.#pauseMs = Math.min(this.#pauseMs, response.heartbeatIntervalMs, maxMs);
    this.#heartbeatAtMs = nowMs + this.#pauseMs;
    this.#pauseMs *= 2;
  }

  /** Nothing depends on the description, and the coordinator asks again. So a failure is only a warning. */
  #pushDescription(): void {
    const { groupId, memberId, topology } = this.#description;
    const topologyDescription = this.#topologyDescription;
    if (topologyDescription === undefined) return;
    const onFailure = ({ message }: KafkaError): void => {
      this.#isBusy = false;
      this.#ports.onWarning('DESCRIPTION_NOT_STORED', `cannot store the description of the topology: ${message}`);
    };
    const onResponse = ({ errorCode, errorMessage }: StreamsGroupTopologyDescriptionUpdateResponse): void => {
      this.#isBusy = false;
      if (errorCode !== ErrorCode.NONE) onFailure(new ApiError(errorCode, errorMessage));
    };
    const request = { groupId, memberId, topologyEpoch: topology?.epoch ?? 0, topologyDescription };
    this.#priorityCalls.push({ api: streamsGroupTopologyDescriptionUpdateApi, request, onResponse, onFailure });
  }

  #assign(tasks: readonly AssignedTask[]): void {
    this.target = tasks;
    this.#pauseMs = FIRST_PAUSE_MS;
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    this.#isBusy = false;
    this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    this.#checksAtMs = [nowMs, nowMs + SECOND_CHECK_MS];
    this.#endpointEpoch = -1;
    this.#reports.onFailure();
    this.#status.onFailure(error);
  }

  #onRemoved(): void {
    this.#epoch = 0;
    this.#endpointEpoch = -1;
    this.target = [];
    this.isLost = true;
  }

  #onGroupConflict(cause: KafkaError, nowMs: number): void {
    this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    this.#status.onConflict(cause, nowMs);
  }

  #removeClosedMembers(): Call {
    this.#closedCheckAtMs = Number.POSITIVE_INFINITY;
    return this.#describe((members) => {
      const { removed, awaitedCount } = this.#closed!.sort(members ?? []);
      if (awaitedCount > 0 && !this.hasJoined)
        this.#ports.onWaiting(
          `${awaitedCount} closed members keep their tasks until they return, or their sessions end`,
        );
      if (removed.length === 0) return;
      this.#priorityCalls.push(...removed.map((memberId) => this.#remove(memberId)));
      this.#heartbeatAtMs = 0;
      this.#pauseMs = FIRST_PAUSE_MS;
    });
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
   * `rejection` is fatal if there is no streams group, because its topology cannot be the cause then.
   */
  #replaceTopology(rejection: KafkaError): Call {
    const request = newJoinGroupRequest({
      groupId: this.#description.groupId,
      sessionTimeoutMs: CLASSIC_SESSION_MS,
      rebalanceTimeoutMs: CLASSIC_SESSION_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'stream', metadata: new Uint8Array(0) }],
    });

    return this.#describe((members, nowMs) => {
      if (members === undefined) return this.#onFailure(rejection, nowMs);
      // If the previous process with this state directory crashed, its member ID (which is also ours) is still there.
      const gone = members.filter(
        (member) =>
          member.memberId === this.#description.memberId ||
          isClosed(member) ||
          member.memberEpoch === STATIC_LEAVE_EPOCH,
      );
      this.#priorityCalls = gone.map(({ memberId }) => this.#remove(memberId));
      if (gone.length < members.length)
        return this.#onGroupConflict(new KafkaError('TOPOLOGY_CHANGED', rejection.message), nowMs);
      this.#priorityCalls.push(this.#callWithoutResult(joinGroupApi, request));
      // The rejection repeats only if the conversion has failed, or if it has another cause.
      if (this.#failures > 0) return this.#onGroupConflict(rejection, nowMs);
      this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
      this.#ports.onWaiting('replacing the topology of the streams group, which keeps its offsets');
    });
  }

  #lookUpAssignment(): Call {
    return this.#describe((members, nowMs) => {
      const member = members?.find(({ memberId }) => memberId === this.#description.memberId);
      if (member?.memberEpoch === this.#epoch) this.#assign(fromTaskLists(member.assignment));
      else this.#checksAtMs.unshift(nowMs);
    });
  }

  /** Requests the members of the group. They are undefined if the coordinator has no such streams group. */
  #describe(onMembers: (members: readonly DescribedGroupMember[] | undefined, nowMs: number) => void): Call {
    const onFailure = (error: KafkaError, nowMs: number): void => {
      this.#onFailure(error, nowMs);
      if (this.#closed !== undefined) this.#closedCheckAtMs = this.#heartbeatAtMs;
    };

    const onResponse = ({ groups: [group] }: StreamsGroupDescribeResponse, nowMs: number): void => {
      const errorCode = group?.errorCode ?? ErrorCode.GROUP_ID_NOT_FOUND;
      this.#isBusy = false;
      if (isCoordinatorGone(errorCode)) this.#ports.forgetCoordinator();
      if (isRetriable(errorCode)) onFailure(new ApiError(errorCode), nowMs);
      else onMembers(errorCode === ErrorCode.NONE ? group!.members : undefined, nowMs);
    };

    const request = {
      groupIds: [this.#description.groupId],
      includeAuthorizedOperations: false,
      includeTopologyDescription: false,
    };
    return { api: streamsGroupDescribeApi, request, onResponse, onFailure };
  }

  #callWithoutResult(api: Call['api'], request: object): Call {
    const end = (): void => {
      this.#isBusy = false;
    };
    return { api, request, onResponse: end, onFailure: end };
  }
}

/** Only the message tells a broker before Kafka 4.4 from one that rejects the topology. */
function isAboutInstanceId({ errorCode, errorMessage }: StreamsGroupHeartbeatResponse): boolean {
  if (errorCode === ErrorCode.INVALID_REQUEST) return errorMessage?.startsWith('Static membership') ?? false;
  return errorCode === ErrorCode.UNRELEASED_INSTANCE_ID || errorCode === ErrorCode.FENCED_INSTANCE_ID;
}
