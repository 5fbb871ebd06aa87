/**
 * A member of a group with the protocol `classic`: all members join, one of them assigns the partitions.
 *
 * Eager members give all partitions back before they join. Cooperative ones keep reading, give up only what moves, and then join once more.
 * Source: org.apache.kafka.clients.consumer.internals.ConsumerCoordinator, AbstractCoordinator; KIP-429, KIP-345.
 */
import { CorruptDataError, type KafkaError } from '@skarab/base';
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
  type MetadataRequest,
  type MetadataResponse,
  metadataApi,
  newHeartbeatRequest,
  newJoinGroupRequest,
  newLeaveGroupRequest,
  newMemberIdentity,
  newMetadataRequest,
  newMetadataRequestTopic,
  newSyncGroupRequest,
  type SyncGroupRequest,
  type SyncGroupResponse,
  syncGroupApi,
} from '@skarab/protocol';
import { type ClientError, clientError } from '../../client-error.ts';
import type { Assignor } from '../../settings/consumer-settings.ts';
import type { Call } from '../call.ts';
import type { TopicPartition } from './assignment.ts';
import { assignCooperatively } from './assignors/cooperative-sticky.ts';
import type { CustomAssignor, EncodedAssignment, PartitionAssignor } from './assignors/partition-assignor.ts';
import { assignRanges } from './assignors/range.ts';
import { assignRoundRobin } from './assignors/round-robin.ts';
import { decodeAssignment, decodeSubscription, encodeAssignment, encodeSubscription } from './embedded-protocol.ts';
import {
  type ClassicGeneration,
  type GroupMember,
  isCoordinatorGone,
  type MemberCall,
  type MemberIdentity,
  type MemberPorts,
  type MemberStep,
  type Rebalance,
} from './group-member.ts';

export interface ClassicSettings {
  readonly groupId: string;
  readonly groupInstanceId: string | undefined;
  readonly partitionAssignmentStrategy: readonly (Assignor | CustomAssignor)[];
  readonly clientRack: string;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly maxPollIntervalMs: number;
  readonly metadataMaxAgeMs: number;
  readonly allowAutoTopicCreation: boolean;
}

const ASSIGNORS: Readonly<Record<Assignor, PartitionAssignor>> = {
  range: assignRanges,
  roundrobin: assignRoundRobin,
  'cooperative-sticky': assignCooperatively,
};
const PROTOCOL_TYPE = 'consumer';
const NO_GENERATION = -1;
/** The coordinator responds after the rebalance timeout at the latest. */
const JOIN_MARGIN_MS = 5000;
/** How often the leader looks for topics that do not exist yet. */
const MISSING_TOPIC_MS = 1000;

export interface ClassicPorts extends MemberPorts {
  /** Asks the host to call `step` soon, because a custom assignor has finished. */
  readonly wake: () => void;
}

export class ClassicMember implements GroupMember {
  error: ClientError | undefined;
  rebalance: Rebalance | undefined;
  lastHeartbeatMs: number | undefined;
  generation: ClassicGeneration | undefined;
  readonly #settings: ClassicSettings;
  readonly #ports: ClassicPorts;
  readonly #isCooperative: boolean;
  #pattern: RegExp | undefined;
  #topics: readonly string[] = [];
  #memberId = '';
  #generation = NO_GENERATION;
  #protocolName = '';
  #owned: readonly TopicPartition[] = [];
  /** In `idle`, the member must join. It is `joining` from JoinGroup until its assignment arrives. */
  #phase: 'idle' | 'joining' | 'stable' = 'idle';
  #joinAtMs = 0;
  #failures = 0;
  #heartbeatAtMs = 0;
  #isHeartbeatInFlight = false;
  /** The call that follows from the last response. */
  #next: MemberCall | undefined;
  /** The partition count of each topic of the group, at the last assignment. Undefined unless this member leads the group. */
  #counts: ReadonlyMap<string, number> | undefined;
  #refreshAtMs = 0;
  #isRefreshing = false;
  /** False until the topics of the pattern are known. */
  #knowsTopics = false;
  /** Whether the subscription has changed since the last JoinGroup request. */
  #hasNewTopics = false;

  constructor(settings: ClassicSettings, topics: readonly string[] | RegExp, ports: ClassicPorts) {
    this.#settings = settings;
    this.#ports = ports;
    this.#isCooperative = settings.partitionAssignmentStrategy.every((assignor) => assignor === 'cooperative-sticky');
    this.subscribe(topics);
  }

  get identity(): MemberIdentity {
    const { groupInstanceId = null } = this.#settings;
    const isJoining = this.#phase === 'joining';
    return { memberId: this.#memberId, epoch: this.#generation, instanceId: groupInstanceId, isJoining };
  }

  subscribe(topics: readonly string[] | RegExp): void {
    this.#pattern = topics instanceof RegExp ? topics : undefined;
    if (!(topics instanceof RegExp)) this.#topics = topics;
    this.#knowsTopics = this.#pattern === undefined;
    this.#hasNewTopics = true;
    this.#refreshAtMs = 0;
  }

  step(nowMs: number): MemberStep {
    const calls: MemberCall[] = this.#next === undefined ? [] : [this.#next];
    this.#next = undefined;
    let wakeAtMs = Number.POSITIVE_INFINITY;
    if (this.error !== undefined) return { calls: [], wakeAtMs };
    const at = (timeMs: number, call: () => MemberCall): void => {
      if (nowMs >= timeMs) calls.push(call());
      else wakeAtMs = Math.min(wakeAtMs, timeMs);
    };
    if (this.#phase === 'stable' && this.#hasNewTopics) this.#phase = 'idle';
    const isMember = this.#generation !== NO_GENERATION && this.#phase !== 'joining';
    if (isMember && !this.#isHeartbeatInFlight) at(this.#heartbeatAtMs, () => this.#heartbeat());
    const isWatching = this.#pattern !== undefined || (this.#counts !== undefined && this.#phase === 'stable');
    if (isWatching && !this.#isRefreshing && this.#phase !== 'joining') at(this.#refreshAtMs, () => this.#refresh());
    if (this.#phase === 'idle' && this.rebalance === undefined && this.#knowsTopics) {
      if (!this.#isCooperative && this.#owned.length > 0) this.rebalance = { partitions: [], isLost: false };
      else at(this.#joinAtMs, () => this.#join());
    }
    return { calls, wakeAtMs };
  }

  onRebalanced(rebalance: Rebalance, hasRevoked: boolean): void {
    this.#owned = rebalance.partitions;
    if (rebalance !== this.rebalance) return;
    this.rebalance = undefined;
    // Join again, so that the next rebalance gives the revoked partitions to other members.
    if (this.#isCooperative && hasRevoked && this.#phase === 'stable') this.#phase = 'idle';
  }

  leave(): MemberCall | undefined {
    const { groupId, groupInstanceId } = this.#settings;
    // A static member keeps its partitions until the session times out.
    if (this.#memberId === '' || groupInstanceId !== undefined) return undefined;
    const members = [newMemberIdentity({ memberId: this.#memberId, reason: 'the consumer is being closed' })];
    const call: Call<LeaveGroupRequest, LeaveGroupResponse> = {
      api: leaveGroupApi,
      request: newLeaveGroupRequest({ groupId, members }),
      onResponse: () => {},
      onFailure: () => {},
    };
    return { to: 'coordinator', ...call };
  }

  #join(): MemberCall {
    this.#phase = 'joining';
    this.#hasNewTopics = false;
    const { groupId, groupInstanceId, sessionTimeoutMs, maxPollIntervalMs, clientRack } = this.#settings;
    const subscription = { topics: this.#topics, owned: this.#owned, generation: this.#generation };
    const metadata = encodeSubscription(subscription, clientRack === '' ? null : clientRack);
    const call: Call<JoinGroupRequest, JoinGroupResponse> = {
      api: joinGroupApi,
      timeoutMs: maxPollIntervalMs + JOIN_MARGIN_MS,
      request: newJoinGroupRequest({
        groupId,
        sessionTimeoutMs,
        memberId: this.#memberId,
        protocolType: PROTOCOL_TYPE,
        rebalanceTimeoutMs: maxPollIntervalMs,
        groupInstanceId: groupInstanceId ?? null,
        protocols: this.#settings.partitionAssignmentStrategy.map((assignor) =>
          typeof assignor === 'string'
            ? { name: assignor, metadata }
            : { name: assignor.name, metadata: assignor.subscribe(this.#topics) },
        ),
      }),
      onResponse: (response, nowMs) => this.#onJoined(response, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
    return { to: 'coordinator', isPatient: true, ...call };
  }

  #onJoined(response: JoinGroupResponse, nowMs: number): void {
    const { errorCode, memberId, generationId, protocolName, leader, members, skipAssignment } = response;
    if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.#memberId = memberId;
      this.#phase = 'idle';
      this.#joinAtMs = nowMs;
      return;
    }
    if (errorCode !== ErrorCode.NONE) {
      this.#onError(errorCode, nowMs);
      return;
    }
    this.#memberId = memberId;
    this.#generation = generationId;
    this.#protocolName = protocolName ?? '';
    this.generation = { leaderId: leader, assignor: this.#protocolName };
    this.lastHeartbeatMs = nowMs;
    this.#counts = undefined;
    if (leader === memberId) this.#decode(() => this.#lead(members, skipAssignment), nowMs);
    else this.#next = this.#sync([]);
  }

  /** Runs code that decodes bytes from other members. As in Java, malformed bytes make this member fail. */
  #decode(work: () => void, nowMs: number): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof CorruptDataError)) throw error;
      this.#onFailure(error, nowMs);
    }
  }

  /** Assigns the partitions of all members. A static leader that rejoins skips the assignment, but must still watch the group's topics (KIP-814). */
  #lead(members: JoinGroupResponse['members'], skipsAssignment: boolean): void {
    const subscriptions = members.map(({ memberId, groupInstanceId: instanceId, metadata }) => {
      return { memberId, instanceId, ...decodeSubscription(metadata) };
    });
    const topics = [...new Set(subscriptions.flatMap((subscription) => subscription.topics))];
    this.#next = this.#topicCall(
      topics,
      (counts, nowMs) => {
        this.#counts = counts;
        this.#refreshAtMs = nowMs + this.#refreshIntervalOf(counts);
        const custom = this.#settings.partitionAssignmentStrategy.find(
          (assignor) => typeof assignor !== 'string' && assignor.name === this.#protocolName,
        ) as CustomAssignor | undefined;
        if (skipsAssignment) this.#next = this.#sync([]);
        else if (custom === undefined) {
          const assignment = ASSIGNORS[this.#protocolName as Assignor](counts, subscriptions);
          const encoded = [...assignment].map(([memberId, those]) => ({
            memberId,
            assignment: encodeAssignment(those),
          }));
          this.#next = this.#sync(encoded);
        } else this.#assignWith(custom, members, topics);
      },
      (error, nowMs) => this.#onFailure(error, nowMs),
    );
  }

  #assignWith(assignor: CustomAssignor, members: JoinGroupResponse['members'], topics: readonly string[]): void {
    const { wake } = this.#ports;
    assignor.assign(
      members.map(({ memberId, metadata: subscription }) => ({ memberId, subscription })),
      topics,
      (assignments) => {
        this.#next = this.#sync(assignments);
        wake();
      },
      (error) => {
        this.error = clientError(`the assignor ${assignor.name} has failed`, error, { fatal: true });
        wake();
      },
    );
  }

  /** Builds the SyncGroup call. `assignments` is empty unless this member leads the group. */
  #sync(assignments: readonly EncodedAssignment[]): MemberCall {
    const { groupId, groupInstanceId } = this.#settings;
    const call: Call<SyncGroupRequest, SyncGroupResponse> = {
      api: syncGroupApi,
      timeoutMs: this.#settings.maxPollIntervalMs + JOIN_MARGIN_MS,
      request: newSyncGroupRequest({
        groupId,
        generationId: this.#generation,
        memberId: this.#memberId,
        groupInstanceId: groupInstanceId ?? null,
        protocolType: PROTOCOL_TYPE,
        protocolName: this.#protocolName,
        assignments: [...assignments],
      }),
      onResponse: ({ errorCode, assignment: bytes }, nowMs) => {
        if (errorCode === ErrorCode.NONE) this.#decode(() => this.#onAssigned(decodeAssignment(bytes), nowMs), nowMs);
        else this.#onError(errorCode, nowMs);
      },
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
    return { to: 'coordinator', isPatient: true, ...call };
  }

  #onAssigned(partitions: readonly TopicPartition[], nowMs: number): void {
    this.#failures = 0;
    this.#phase = 'stable';
    this.#heartbeatAtMs = nowMs + this.#settings.heartbeatIntervalMs;
    this.lastHeartbeatMs = nowMs;
    this.rebalance = { partitions, isLost: false };
  }

  #heartbeat(): MemberCall {
    this.#isHeartbeatInFlight = true;
    const { groupId, groupInstanceId, heartbeatIntervalMs } = this.#settings;
    const generation = this.#generation;
    const call: Call<HeartbeatRequest, HeartbeatResponse> = {
      api: heartbeatApi,
      request: newHeartbeatRequest({
        groupId,
        memberId: this.#memberId,
        generationId: generation,
        groupInstanceId: groupInstanceId ?? null,
      }),
      onResponse: ({ errorCode }, nowMs) => {
        this.#isHeartbeatInFlight = false;
        this.#heartbeatAtMs = nowMs + heartbeatIntervalMs;
        // The response may belong to an earlier generation.
        if (generation !== this.#generation || this.#phase === 'joining') return;
        if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS) this.lastHeartbeatMs = nowMs;
        if (errorCode !== ErrorCode.NONE) this.#onError(errorCode, nowMs);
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
    switch (errorCode) {
      case ErrorCode.REBALANCE_IN_PROGRESS:
        this.#phase = 'idle';
        this.#joinAtMs = nowMs;
        return;
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.#memberId = '';
        this.#onLost(nowMs);
        return;
      case ErrorCode.ILLEGAL_GENERATION:
        this.#onLost(nowMs);
        return;
      default:
        this.#onFailure(new ApiError(errorCode), nowMs);
    }
  }

  #onLost(nowMs: number): void {
    this.#generation = NO_GENERATION;
    this.#phase = 'idle';
    this.#joinAtMs = nowMs;
    this.rebalance = { partitions: [], isLost: true };
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    // A failed heartbeat is simply retried. After any other failure, the member joins again.
    if (this.#phase === 'joining') this.#phase = 'idle';
    this.#joinAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    if (error.retriable) return;
    this.error = clientError(`cannot join the group ${this.#settings.groupId}`, error, { fatal: true });
  }

  /** Looks for new topics and partitions. */
  #refresh(): MemberCall {
    this.#isRefreshing = true;
    const pattern = this.#pattern;
    const known = this.#counts;
    const topics = pattern === undefined ? [...(known?.keys() ?? [])] : null;
    return this.#topicCall(
      topics,
      (counts, nowMs) => {
        this.#isRefreshing = false;
        if (pattern !== undefined && pattern === this.#pattern) {
          const matches = [...counts.keys()].filter((topic) => pattern.test(topic)).sort();
          this.#hasNewTopics ||= matches.join() !== this.#topics.join();
          this.#topics = matches;
          this.#knowsTopics = true;
        }
        this.#refreshAtMs = nowMs + this.#refreshIntervalOf(counts);
        const hasChanged = [...(known ?? [])].some(([topic, count]) => count !== (counts.get(topic) ?? 0));
        if (hasChanged && known === this.#counts && this.#phase === 'stable') this.#phase = 'idle';
      },
      (_error, nowMs) => {
        this.#isRefreshing = false;
        this.#refreshAtMs = nowMs + this.#ports.backoff.delayMs(0);
      },
    );
  }

  #refreshIntervalOf(counts: ReadonlyMap<string, number>): number {
    if (!this.#knowsTopics) return 0;
    const isMissing = [...counts.values()].includes(0);
    return isMissing ? MISSING_TOPIC_MS : this.#settings.metadataMaxAgeMs;
  }

  /** Requests the partition counts of the topics, or of all topics for null. A missing topic has the count 0. */
  #topicCall(
    topics: readonly string[] | null,
    onCounts: (counts: Map<string, number>, nowMs: number) => void,
    onFailure: (error: KafkaError, nowMs: number) => void,
  ): MemberCall {
    const { allowAutoTopicCreation } = this.#settings;
    const call: Call<MetadataRequest, MetadataResponse> = {
      api: metadataApi,
      request: newMetadataRequest({
        topics: topics?.map((name) => newMetadataRequestTopic({ name })) ?? null,
        allowAutoTopicCreation: topics !== null && allowAutoTopicCreation,
      }),
      onResponse: (response, nowMs) => {
        const counts = new Map((topics ?? []).map((topic) => [topic, 0]));
        for (const { name, errorCode, partitions, isInternal } of response.topics)
          if (errorCode === ErrorCode.NONE && (topics !== null || !isInternal)) counts.set(name!, partitions.length);
        onCounts(counts, nowMs);
      },
      onFailure,
    };
    return { to: 'any', ...call };
  }
}
