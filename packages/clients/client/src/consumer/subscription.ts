/**
 * Manages the subscribed topics of a consumer, and joins and leaves its group. If the group cannot use the `consumer`
 * protocol, it falls back to the classic protocol.
 */

import { ExponentialBackoff } from '@skarab/base';
import type { CoordinatorChannel } from '@skarab/connections';
import { ApiError, ErrorCode, errorName, isRetriable } from '@skarab/protocol';
import { type ClientError, clientError } from '../client-error.ts';
import { ClassicMember } from '../core/consumer/classic-member.ts';
import { ConsumerGroupMember } from '../core/consumer/consumer-group-member.ts';
import type { ClassicGeneration, GroupMember, MemberIdentity } from '../core/consumer/group-member.ts';
import { areNames } from '../core/consumer/topic-selection.ts';
import type { GroupMetadata } from '../producer/transaction.ts';
import type { ConsumerConfig, Topics } from './consumer-config.ts';
import { Membership, type MembershipDependencies } from './membership.ts';

export interface SubscriptionDependencies extends Omit<MembershipDependencies, 'coordinator'> {
  /** The channel to the group coordinator, or undefined if the consumer has no `groupId`. */
  readonly coordinator: CoordinatorChannel | undefined;
  /** Called with an error that the application must see. */
  readonly onError: (error: ClientError) => void;
}

/** The identity with which a consumer commits while it is not a member. */
const NO_IDENTITY: MemberIdentity = { memberId: '', epoch: -1, instanceId: null };

/** The errors that mean that the broker or the group does not support the protocol `consumer`. */
const NO_CONSUMER_PROTOCOL = new Set(['UNSUPPORTED_VERSION', 'GROUP_ID_NOT_FOUND', 'INCONSISTENT_GROUP_PROTOCOL']);

export class Subscription {
  readonly #config: ConsumerConfig;
  readonly #deps: SubscriptionDependencies;
  #membership: Membership | undefined;
  #topics: Topics = [];
  #protocol: 'consumer' | 'classic';
  #isLeaving = false;
  /** Resolves when the last `leaveForNow` has finished notifying the group. */
  #left: Promise<void> | undefined;

  constructor(config: ConsumerConfig, deps: SubscriptionDependencies) {
    this.#config = config;
    this.#deps = deps;
    this.#protocol = config.firstProtocol;
    this.setTopics(config.topics);
  }

  get hasTopics(): boolean {
    return !areNames(this.#topics) || this.#topics.length > 0;
  }

  /** True from `join` until the consumer leaves, even while the coordinator has not responded yet. */
  get isMember(): boolean {
    return this.#membership !== undefined;
  }

  get identity(): MemberIdentity {
    return this.#membership?.member.identity ?? NO_IDENTITY;
  }

  get groupMetadata(): GroupMetadata | undefined {
    const { coordinator } = this.#deps;
    if (coordinator === undefined) return undefined;
    const { memberId, epoch: generationId, instanceId: groupInstanceId } = this.identity;
    return { groupId: coordinator.key, memberId, generationId, groupInstanceId };
  }

  get classicGeneration(): ClassicGeneration | undefined {
    return this.#membership?.member.generation;
  }

  /** When the coordinator last responded. Undefined while the consumer is not a member. */
  get lastHeartbeatMs(): number | undefined {
    return this.#membership?.lastHeartbeatMs;
  }

  setTopics(topics: Topics): void {
    this.#topics = topics;
    // Only topics that are subscribed by name may be auto-created. Otherwise, a metadata request for a pattern's
    // matches could recreate a deleted topic.
    const mayCreate = this.#config.settings.allowAutoTopicCreation && areNames(topics);
    this.#deps.context.cluster.createsTopics = mayCreate;
    this.#membership?.member.subscribe(topics);
  }

  /** Joins the group, unless the consumer is already a member or has no subscribed topics. */
  join(): void {
    if (this.#membership !== undefined || !this.hasTopics) return;
    const { context, loop } = this.#deps;
    const { random, cluster } = context;
    const coordinator = this.#deps.coordinator!;
    const backoff = new ExponentialBackoff(cluster.settings.retry, random);
    const settings = { ...this.#config.settings, groupId: coordinator.key };
    const ports = { random, backoff, forgetCoordinator: () => coordinator.forget() };

    const member: GroupMember =
      this.#protocol === 'consumer'
        ? new ConsumerGroupMember(
            { ...settings, metadataMaxAgeMs: context.settings.metadataMaxAgeMs },
            this.#topics,
            ports,
          )
        : new ClassicMember({ ...settings, ...context.settings }, this.#topics, {
            ...ports,
            wake: () => loop.schedule(),
          });
    this.#membership = new Membership(member, { ...this.#deps, coordinator });
    if (areNames(this.#topics)) void this.#checkTopics(this.#topics);
  }

  /**
   * Advances the `Membership` state machine, and handles its error if it has failed. Returns the time at which to call
   * `step` again.
   */
  step(nowMs: number): number {
    if (this.#membership === undefined) return Number.POSITIVE_INFINITY;
    const wakeAtMs = this.#membership.step(nowMs);
    const { error } = this.#membership.member;
    if (error !== undefined && !this.#isLeaving) {
      this.leaveForNow();
      const { groupProtocol } = this.#config.settings;
      if (groupProtocol === 'auto' && this.#protocol === 'consumer' && NO_CONSUMER_PROTOCOL.has(error.code)) {
        this.#protocol = 'classic';
        this.join();
        this.#deps.loop.schedule();
      } else this.#deps.onError(error);
    }
    return wakeAtMs;
  }

  /**
   * Leaves the group without a commit, so that other members can process the partitions. The consumer can rejoin later
   * with `join`.
   */
  leaveForNow(): void {
    const membership = this.#membership;
    this.#membership = undefined;
    this.#left = membership?.leave(true) ?? this.#left;
  }

  /** Gives the partitions back, and leaves the group for good. */
  async leave(): Promise<void> {
    this.#isLeaving = true;
    await Promise.all([this.#left, this.#membership?.leave(false)]);
  }

  /**
   * Requests the metadata of the topics, and reports topics that cannot be read. The request also creates missing
   * topics if auto-creation is enabled.
   */
  async #checkTopics(topics: readonly string[]): Promise<void> {
    const { cluster, logger } = this.#deps.context;
    for (const topic of topics) cluster.useTopic(topic);
    await cluster.refreshMetadata();
    for (const topic of topics) {
      const errorCode = cluster.metadata.errorOf(topic);
      if (errorCode === ErrorCode.NONE) continue;
      logger.warn({ topic, error: errorName(errorCode) }, 'cannot read a topic of the subscription');
      if (!isRetriable(errorCode)) this.#deps.onError(clientError(`cannot read ${topic}`, new ApiError(errorCode)));
    }
  }
}
