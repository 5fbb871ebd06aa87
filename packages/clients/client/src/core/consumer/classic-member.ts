/**
 * A consumer in a group with the protocol `classic`. The members exchange subscriptions, and their leader assigns the
 * partitions.
 *
 * - With an eager assignor, members give all partitions back before they join.
 * - With a cooperative assignor, members keep reading. They give up only the partitions that move, and then join once
 *   more.
 *
 * Source: org.apache.kafka.clients.consumer.internals.ConsumerCoordinator; KIP-429.
 */

import type { KafkaError, TopicPartition } from '@skarab/base';
import type { Call, MemberCall, MemberStep } from '@skarab/connections';
import { ClassicMembership, type GroupProtocol } from '@skarab/connections/classic-membership';
import {
  ErrorCode,
  type JoinGroupRequest,
  type JoinGroupResponse,
  type MetadataRequest,
  type MetadataResponse,
  metadataApi,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { type ClientError, clientError } from '../../client-error.ts';
import type { Assignor } from '../../settings/consumer-settings.ts';
import { assignCooperatively } from './assignors/cooperative-sticky.ts';
import type { CustomAssignor, PartitionAssignor } from './assignors/partition-assignor.ts';
import { assignRanges } from './assignors/range.ts';
import { assignRoundRobin } from './assignors/round-robin.ts';
import { decodeAssignment, decodeSubscription, encodeAssignment, encodeSubscription } from './embedded-protocol.ts';
import type { ClassicGeneration, GroupMember, MemberIdentity, MemberPorts, Rebalance } from './group-member.ts';
import { areNames, selectTopics, type TopicFilter, type Topics } from './topic-selection.ts';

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
/** How often the group leader checks whether a missing subscribed topic has been created. */
const MISSING_TOPIC_MS = 1000;

export interface ClassicPorts extends MemberPorts {
  /** Asks the consumer to call `step` soon. It is called when a custom assignor has finished. */
  readonly wake: () => void;
}

export class ClassicMember implements GroupMember, GroupProtocol {
  error: ClientError | undefined;
  rebalance: Rebalance | undefined;
  generation: ClassicGeneration | undefined;
  readonly #settings: ClassicSettings;
  readonly #ports: ClassicPorts;
  readonly #membership: ClassicMembership;
  readonly #isCooperative: boolean;
  #pattern: RegExp | TopicFilter | undefined;
  #topics: readonly string[] = [];
  #owned: readonly TopicPartition[] = [];
  /**
   * The Metadata request to send next. The leader needs it to get the partition counts before it assigns partitions.
   */
  #next: MemberCall | undefined;
  /**
   * The partition count of each topic that the group subscribes to, as of the last assignment. Undefined unless this
   * member leads the group.
   */
  #counts: ReadonlyMap<string, number> | undefined;
  #refreshAtMs = 0;
  #isRefreshing = false;
  /** False until the member knows which topics match the subscribed pattern. */
  #knowsTopics = false;
  /** Whether the subscription has changed since the last JoinGroup request. */
  #hasNewTopics = false;

  constructor(settings: ClassicSettings, topics: Topics, ports: ClassicPorts) {
    this.#settings = settings;
    this.#ports = ports;
    const group = { ...settings, protocolType: 'consumer', rebalanceTimeoutMs: settings.maxPollIntervalMs };
    this.#membership = new ClassicMembership(group, this, ports);
    this.#isCooperative = settings.partitionAssignmentStrategy.every((assignor) => assignor === 'cooperative-sticky');
    this.subscribe(topics);
  }

  get identity(): MemberIdentity {
    const { groupInstanceId = null } = this.#settings;
    const { memberId, generationId, phase } = this.#membership;
    return { memberId, epoch: generationId, instanceId: groupInstanceId, isJoining: phase === 'joining' };
  }

  get lastHeartbeatMs(): number | undefined {
    return this.#membership.lastHeartbeatMs;
  }

  subscribe(topics: Topics): void {
    this.#pattern = areNames(topics) ? undefined : topics;
    if (areNames(topics)) this.#topics = topics;
    this.#knowsTopics = this.#pattern === undefined;
    this.#hasNewTopics = true;
    this.#refreshAtMs = 0;
  }

  step(nowMs: number): MemberStep {
    if (this.error !== undefined) return { calls: [], wakeAtMs: Number.POSITIVE_INFINITY };
    if (this.#hasNewTopics) this.#membership.rejoin();
    const { phase } = this.#membership;
    const step = this.#membership.step(nowMs);
    const calls = this.#next === undefined ? step.calls : [this.#next, ...step.calls];
    this.#next = undefined;
    const isWatching = this.#pattern !== undefined || (this.#counts !== undefined && phase === 'stable');
    if (!isWatching || this.#isRefreshing || phase === 'joining') return { calls, wakeAtMs: step.wakeAtMs };
    if (nowMs < this.#refreshAtMs) return { calls, wakeAtMs: Math.min(step.wakeAtMs, this.#refreshAtMs) };
    return { calls: [...calls, this.#refresh()], wakeAtMs: step.wakeAtMs };
  }

  onRebalanced(rebalance: Rebalance, hasRevoked: boolean): void {
    this.#owned = rebalance.partitions;
    if (rebalance !== this.rebalance) return;
    this.rebalance = undefined;
    // Join again, so that the next rebalance gives the revoked partitions to other members.
    if (this.#isCooperative && hasRevoked) this.#membership.rejoin();
  }

  leave(): MemberCall | undefined {
    return this.#membership.leave('the consumer is being closed');
  }

  prepareJoin(): boolean {
    if (this.rebalance !== undefined || !this.#knowsTopics) return false;
    if (this.#isCooperative || this.#owned.length === 0) return true;
    this.rebalance = { partitions: [], isLost: false };
    return false;
  }

  protocols(): JoinGroupRequest['protocols'] {
    this.#hasNewTopics = false;
    const { clientRack, partitionAssignmentStrategy } = this.#settings;
    const subscription = { topics: this.#topics, owned: this.#owned, generation: this.#membership.generationId };
    const metadata = encodeSubscription(subscription, clientRack === '' ? null : clientRack);
    return partitionAssignmentStrategy.map((assignor) =>
      typeof assignor === 'string'
        ? { name: assignor, metadata }
        : { name: assignor.name, metadata: assignor.subscribe(this.#topics) },
    );
  }

  onJoined({ memberId, protocolName, leader, members, skipAssignment }: JoinGroupResponse): void {
    this.generation = { leaderId: leader, assignor: protocolName ?? '' };
    this.#counts = undefined;
    if (leader === memberId) this.#lead(this.generation.assignor, members, skipAssignment);
    else this.#membership.sync([]);
  }

  onAssigned(assignment: Uint8Array): void {
    this.rebalance = { partitions: decodeAssignment(assignment), isLost: false };
  }

  onLost(): void {
    this.rebalance = { partitions: [], isLost: true };
  }

  onFailure(error: KafkaError): void {
    if (error.retriable) return;
    this.error = clientError(`cannot join the group ${this.#settings.groupId}`, error, { fatal: true });
  }

  /**
   * Assigns the partitions of all members. A static leader that rejoins skips the assignment, but must still watch the
   * group's topics (KIP-814).
   */
  #lead(assignorName: string, members: JoinGroupResponse['members'], skipsAssignment: boolean): void {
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
          (assignor) => typeof assignor !== 'string' && assignor.name === assignorName,
        ) as CustomAssignor | undefined;
        if (skipsAssignment) this.#membership.sync([]);
        else if (custom === undefined) {
          const assignment = ASSIGNORS[assignorName as Assignor](counts, subscriptions);
          this.#membership.sync(
            [...assignment].map(([memberId, those]) => ({ memberId, assignment: encodeAssignment(those) })),
          );
        } else this.#assignWith(custom, members, topics);
      },
      (error, nowMs) => this.#membership.fail(error, nowMs),
    );
  }

  #assignWith(assignor: CustomAssignor, members: JoinGroupResponse['members'], topics: readonly string[]): void {
    const { wake } = this.#ports;
    assignor.assign(
      members.map(({ memberId, metadata: subscription }) => ({ memberId, subscription })),
      topics,
      (assignments) => {
        this.#membership.sync(assignments);
        wake();
      },
      (error) => {
        this.error = clientError(`the assignor ${assignor.name} has failed`, error, { fatal: true });
        wake();
      },
    );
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
          const matches = selectTopics(counts.keys(), pattern);
          if (!Array.isArray(matches)) {
            this.error = matches;
            return;
          }
          this.#hasNewTopics ||= matches.join() !== this.#topics.join();
          this.#topics = matches;
          this.#knowsTopics = true;
        }
        this.#refreshAtMs = nowMs + this.#refreshIntervalOf(counts);
        const hasChanged = [...(known ?? [])].some(([topic, count]) => count !== (counts.get(topic) ?? 0));
        if (hasChanged && known === this.#counts) this.#membership.rejoin();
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

  /**
   * Requests the partition counts of `topics`, or of all topics if `topics` is null. A missing topic has the count 0.
   */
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
