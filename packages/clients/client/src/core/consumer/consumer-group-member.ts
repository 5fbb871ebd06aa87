/**
 * A member of a group with the protocol `consumer`. The coordinator assigns the partitions, and the member joins,
 * receives assignments and leaves through heartbeats.
 *
 * Rebalances are carried out one at a time, and a newer assignment waits until the current rebalance is complete. Each
 * completed rebalance is acknowledged with an immediate heartbeat. After joining and after errors, a heartbeat contains
 * all fields, so that the coordinator repeats the assignment.
 * Source: KIP-848, org.apache.kafka.clients.consumer.internals.ConsumerMembershipManager.
 */

import {
  type KafkaError,
  partitionKeyOf,
  randomUuid,
  type TopicPartition,
  TransportError,
  type Uuid,
} from '@skarab/base';
import { type Call, isCoordinatorGone, type MemberCall, type MemberStep } from '@skarab/connections';
import {
  ApiError,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
  ErrorCode,
  newConsumerGroupHeartbeatRequest,
} from '@skarab/protocol';
import { type ClientError, clientError } from '../../client-error.ts';
import {
  expressionOf,
  type GroupMember,
  type MemberIdentity,
  type MemberPorts,
  type Rebalance,
} from './group-member.ts';
import { TopicNames } from './topic-names.ts';
import { FilteredTopics, type Topics } from './topic-selection.ts';

export interface ConsumerGroupSettings {
  readonly groupId: string;
  readonly groupInstanceId: string | undefined;
  readonly groupRemoteAssignor: string | undefined;
  readonly clientRack: string;
  readonly maxPollIntervalMs: number;
  readonly sessionTimeoutMs: number;
  readonly metadataMaxAgeMs: number;
}

interface OwnedPartition extends TopicPartition {
  readonly topicId: Uuid;
}

type Target = ConsumerGroupHeartbeatRequest['topicPartitions'] & object;

const FIRST_PAUSE_MS = 300;
/** Added to the session timeout, because the coordinator may remove a member slightly after its session has expired. */
const SESSION_MARGIN_MS = 5000;
const LEAVE_EPOCH = -1;
const STATIC_LEAVE_EPOCH = -2;

export class ConsumerGroupMember implements GroupMember {
  error: ClientError | undefined;
  rebalance: Rebalance | undefined;
  lastHeartbeatMs: number | undefined;
  readonly #settings: ConsumerGroupSettings;
  readonly #ports: MemberPorts;
  readonly #memberId: string;
  #topics: readonly string[] | RegExp | FilteredTopics = [];
  /**
   * The regex field that heartbeats send when the subscription has no pattern. It starts as null, because brokers
   * without pattern support accept only null. Once the member has used a pattern, it is '', which clears that pattern
   * at the coordinator.
   */
  #noPattern: '' | null = null;
  /** The member epoch, which is 0 while the member is joining. */
  #epoch = 0;
  #owned: readonly OwnedPartition[] = [];
  /** The last assignment from the coordinator. */
  #target: Target | undefined;
  readonly #topicNames: TopicNames;
  /** Whether the consumer has applied an assignment since it joined. An empty assignment counts too. */
  #isAssigned = false;
  #isBusy = false;
  #heartbeatAtMs = 0;
  #failures = 0;
  /** When the coordinator first reported that another member holds this member's instance ID. */
  #occupiedSinceMs: number | undefined;
  /**
   * The time until the next heartbeat while a new member has no partitions. Coordinators assign the first partitions
   * with a delay, of one second by default. The member learns of its partitions only from a heartbeat response, so this
   * time is short.
   */
  #firstPauseMs = FIRST_PAUSE_MS;
  /** Which optional fields the next heartbeat contains. */
  #sends: 'all' | 'owned' | 'nothing' = 'all';

  constructor(settings: ConsumerGroupSettings, topics: Topics, ports: MemberPorts) {
    this.#settings = settings;
    this.#ports = ports;
    this.subscribe(topics);
    this.#topicNames = new TopicNames(ports.backoff, () => this.#reconcile());
    this.#memberId = randomUuid((length) => ports.random.bytes(length));
  }

  get identity(): MemberIdentity {
    const { groupInstanceId = null } = this.#settings;
    return { memberId: this.#memberId, epoch: this.#epoch, instanceId: groupInstanceId };
  }

  subscribe(topics: Topics): void {
    if (this.#topics instanceof RegExp) this.#noPattern = '';
    const onChange = (error?: ClientError): void => {
      this.error ??= error;
      this.#sends = 'all';
      this.#heartbeatAtMs = 0;
    };
    this.#topics =
      typeof topics === 'function'
        ? new FilteredTopics(topics, this.#settings.metadataMaxAgeMs, this.#ports.backoff, onChange)
        : topics;
    onChange();
  }

  step(nowMs: number): MemberStep {
    const calls: MemberCall[] = [];
    if (this.error !== undefined) return { calls, wakeAtMs: Number.POSITIVE_INFINITY };

    const lookup = this.#topicNames.step(
      (this.#target ?? []).map(({ topicId }) => topicId),
      nowMs,
    );
    calls.push(...lookup.calls);

    let { wakeAtMs } = lookup;
    if (this.#topics instanceof FilteredTopics) {
      const search = this.#topics.step(nowMs);
      calls.push(...search.calls);
      wakeAtMs = Math.min(wakeAtMs, search.wakeAtMs);
      if (this.#topics.names === undefined && this.#epoch === 0) return { calls, wakeAtMs };
    }

    // A member that has lost its partitions does not rejoin until it has stopped reading them.
    if (this.#isBusy || this.rebalance?.isLost === true) return { calls, wakeAtMs };
    if (nowMs >= this.#heartbeatAtMs) calls.push(this.#heartbeat());
    else wakeAtMs = Math.min(wakeAtMs, this.#heartbeatAtMs);
    return { calls, wakeAtMs };
  }

  onRebalanced(rebalance: Rebalance): void {
    const hasNothing = this.#owned.length === 0 && rebalance.partitions.length === 0;
    this.#owned = rebalance.partitions as readonly OwnedPartition[];
    if (rebalance !== this.rebalance) return;
    this.rebalance = undefined;
    this.#isAssigned = !rebalance.isLost;
    // Send no acknowledgement if the assignment was empty and still is, because the coordinator does not expect one.
    if (hasNothing && !rebalance.isLost) {
      this.#reconcile();
      return;
    }
    this.#heartbeatAtMs = 0;
    if (!rebalance.isLost && this.#sends === 'nothing') this.#sends = 'owned';
    this.#reconcile();
  }

  leave(hasCoordinator: boolean): MemberCall | undefined {
    const isJoining = this.#isBusy && hasCoordinator;
    if (this.#epoch === 0 && !isJoining) return undefined;
    const isStatic = this.#settings.groupInstanceId !== undefined;
    const request = this.#requestOf({ memberEpoch: isStatic ? STATIC_LEAVE_EPOCH : LEAVE_EPOCH });
    return { to: 'coordinator', api: consumerGroupHeartbeatApi, request, onResponse: () => {}, onFailure: () => {} };
  }

  #requestOf(fields: Partial<ConsumerGroupHeartbeatRequest>): ConsumerGroupHeartbeatRequest {
    const { groupId, groupInstanceId: instanceId = null } = this.#settings;
    return newConsumerGroupHeartbeatRequest({ groupId, memberId: this.#memberId, instanceId, ...fields });
  }

  #heartbeat(): MemberCall {
    const { maxPollIntervalMs: rebalanceTimeoutMs, groupRemoteAssignor, clientRack } = this.#settings;
    const topics = this.#topics instanceof FilteredTopics ? (this.#topics.names ?? []) : this.#topics;
    const isPattern = topics instanceof RegExp;

    const request = this.#requestOf({
      memberEpoch: this.#epoch,
      ...(this.#sends === 'all' && {
        rebalanceTimeoutMs,
        rackId: clientRack === '' ? null : clientRack,
        subscribedTopicNames: isPattern ? [] : [...topics],
        subscribedTopicRegex: isPattern ? expressionOf(topics) : this.#noPattern,
        serverAssignor: groupRemoteAssignor ?? null,
      }),
      ...(this.#sends !== 'nothing' && { topicPartitions: topicPartitionsOf(this.#epoch === 0 ? [] : this.#owned) }),
    });
    this.#isBusy = true;
    this.#sends = 'nothing';

    const call: Call<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse> = {
      api: consumerGroupHeartbeatApi,
      request,
      onResponse: (response, nowMs) => this.#onResponse(response, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
    return { to: 'coordinator', ...call };
  }

  #onResponse(response: ConsumerGroupHeartbeatResponse, nowMs: number): void {
    const { errorCode, errorMessage, memberEpoch, heartbeatIntervalMs, assignment } = response;
    if (isCoordinatorGone(errorCode)) this.#ports.forgetCoordinator();

    if (errorCode === ErrorCode.FENCED_MEMBER_EPOCH || errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      this.#isBusy = false;
      this.#onFenced();
    } else if (errorCode === ErrorCode.UNRELEASED_INSTANCE_ID) this.#onOccupied(errorMessage, nowMs);
    else if (errorCode !== ErrorCode.NONE) this.#onFailure(new ApiError(errorCode, errorMessage), nowMs);
    else {
      this.#isBusy = false;
      this.#failures = 0;
      this.#occupiedSinceMs = undefined;
      this.#epoch = memberEpoch;
      this.lastHeartbeatMs = nowMs;
      if (assignment !== null) this.#target = assignment.topicPartitions;
      if (this.#target !== undefined && this.#target.length > 0) this.#firstPauseMs = Number.POSITIVE_INFINITY;

      // If something changed while the request was in flight, send the next heartbeat at once.
      const pauseMs = this.#sends === 'nothing' ? Math.min(heartbeatIntervalMs, this.#firstPauseMs) : 0;
      this.#heartbeatAtMs = nowMs + pauseMs;
      this.#firstPauseMs *= 2;
      this.#reconcile();
    }
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    this.#isBusy = false;
    this.#sends = 'all';
    this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    if (!error.retriable)
      this.error = clientError(`cannot join the group ${this.#settings.groupId}`, error, { fatal: true });
  }

  /**
   * Handles UNRELEASED_INSTANCE_ID by retrying for one session timeout, because a crashed process holds its instance ID
   * that long. Java's consumers give up at once.
   */
  #onOccupied(errorMessage: string | null, nowMs: number): void {
    this.#occupiedSinceMs ??= nowMs;
    const mayEnd = nowMs - this.#occupiedSinceMs < this.#settings.sessionTimeoutMs + SESSION_MARGIN_MS;
    const error = new ApiError(ErrorCode.UNRELEASED_INSTANCE_ID, errorMessage);
    this.#onFailure(mayEnd ? new TransportError(error.code, error.message, { retriable: true }) : error, nowMs);
  }

  #onFenced(): void {
    this.#epoch = 0;
    this.#target = undefined;
    this.#sends = 'all';
    this.#heartbeatAtMs = 0;
    this.#firstPauseMs = FIRST_PAUSE_MS;
    this.lastHeartbeatMs = undefined;
    this.rebalance = { partitions: [], isLost: true };
  }

  /** Starts a rebalance if the assignment has changed and no rebalance is in progress. */
  #reconcile(): void {
    if (this.rebalance !== undefined || this.#target === undefined) return;
    const partitions: OwnedPartition[] = [];
    for (const { topicId, partitions: indexes } of this.#target) {
      const topic = this.#topicNames.of(topicId);
      if (topic !== undefined) for (const partition of indexes) partitions.push({ topic, topicId, partition });
    }
    const owned = new Set(this.#owned.map(partitionKeyOf));
    const isSame =
      partitions.length === owned.size && partitions.every((partition) => owned.has(partitionKeyOf(partition)));
    const isFirst = !this.#isAssigned && this.#target.length === 0;
    if (isSame && !isFirst) return;
    this.rebalance = { partitions, isLost: false };
  }
}

function topicPartitionsOf(owned: readonly OwnedPartition[]): Target {
  const byTopic = Map.groupBy(owned, ({ topicId }) => topicId);
  return [...byTopic].map(([topicId, those]) => ({ topicId, partitions: those.map(({ partition }) => partition) }));
}
