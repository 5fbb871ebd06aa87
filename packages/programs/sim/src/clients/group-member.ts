/**
 * A consumer group member with the consumer protocol (KIP-848): the coordinator assigns partitions, and the member
 * confirms what it owns.
 *
 * It sends heartbeats while it takes and gives up partitions. After an error or a missing response the next heartbeat
 * has all fields, as with Kafka's own consumer.
 */
import { randomUuid } from '@skarab/base';
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
  ErrorCode,
  errorName,
  newConsumerGroupHeartbeatRequest,
  newConsumerGroupHeartbeatRequestTopicPartitions,
} from '@skarab/protocol';
import type { Simulation } from '../cluster/simulation.ts';
import { TRANSIENT_ERRORS } from './coordinator-client.ts';
import { Member, type MemberOptions } from './member.ts';

/** A member that does not give up its revoked partitions in this time is fenced. */
const REBALANCE_TIMEOUT_MS = 20_000;
/** The longest time for which an abandoned heartbeat can still reach the coordinator and take effect. */
const MAX_DELAY_MS = 20_000;
const TICK_MS = 200;
const LEAVE_EPOCH = -1;
const STATIC_LEAVE_EPOCH = -2;
const LEAVE_ATTEMPTS = 3;

/**
 * The errors after which the member joins again. GROUP_ID_NOT_FOUND means that the remaining members use the classic
 * protocol.
 */
const OUTDATED: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);

/**
 * The errors after which a joining member tries again later. They have two causes:
 *
 * - The member's instance ID still belongs to a dead member.
 * - The group uses the classic protocol and has no generation yet. Kafka fails the request in this case.
 */
const TRY_LATER: ReadonlySet<number> = new Set([ErrorCode.UNRELEASED_INSTANCE_ID, ErrorCode.UNKNOWN_SERVER_ERROR]);

export interface GroupMemberOptions extends MemberOptions {
  /** Preferred server-side assignor; null for none. */
  readonly assignor: string | null;
}

export class GroupMember extends Member {
  readonly memberId: string;
  memberEpoch = 0;
  readonly #options: GroupMemberOptions;
  /** The partitions that the member should own; undefined once it owns them. */
  #target: readonly number[] | undefined;
  #isReconciling = false;
  /** Whether the next heartbeat must contain all fields. */
  #isFull = true;
  /** Whether the member's partitions have changed since the last heartbeat. */
  #hasChanged = false;
  #topicId = '';
  #heartbeatIntervalMs = 0;
  #sessionEndMs = 0;
  /** The times of the heartbeats that got no response. */
  readonly #lostMs: number[] = [];

  constructor(simulation: Simulation, process: number, options: GroupMemberOptions) {
    super(simulation, process, 'member', options);
    this.#options = options;
    this.memberId = randomUuid((length) => simulation.random.bytes(length));
  }

  /**
   * Returns whether this member still owns its partitions. The ownership normally ends when the session expires. It can
   * end earlier if a lost heartbeat response has revoked partitions, because the coordinator then fences the member
   * after the rebalance timeout.
   */
  override isOwnerAt(nowMs: number): boolean {
    const isDue = (lostMs: number): boolean =>
      nowMs >= lostMs + REBALANCE_TIMEOUT_MS && nowMs < lostMs + REBALANCE_TIMEOUT_MS + MAX_DELAY_MS;
    return nowMs < this.#sessionEndMs && !this.#lostMs.some(isDue);
  }

  protected override async finish(): Promise<void> {
    this.#target = undefined;
    await this.partitions.keepOnly([]);
    this.memberEpoch = this.isLeavingForGood ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH;
    for (let i = 0; i < LEAVE_ATTEMPTS && !(await this.#heartbeat()); i++) await this.client.pause(TICK_MS);
  }

  protected override async run(): Promise<void> {
    while (!this.isStopped) {
      const sentMs = this.nowMs;
      const isDone = await this.#heartbeat();
      do await this.client.pause(TICK_MS);
      while (isDone && !this.#isDue(sentMs));
    }
  }

  #isDue(lastMs: number): boolean {
    const isOver = this.nowMs >= lastMs + this.#heartbeatIntervalMs;
    return isOver || this.#isFull || this.#hasChanged || this.isStopped;
  }

  /** Sends one heartbeat. Returns false if there is no response or a transient error. */
  async #heartbeat(): Promise<boolean> {
    const sentMs = this.nowMs;
    const request = this.#request();
    this.#isFull = false;
    this.#hasChanged = false;
    const response = await this.coordinator.send(consumerGroupHeartbeatApi, request);
    if (response === undefined || TRANSIENT_ERRORS.has(response.errorCode)) {
      this.coordinator.forget();
      this.#isFull = true;
      this.#lostMs.push(sentMs);
      return false;
    }
    this.#accept(response, sentMs);
    return true;
  }

  #request(): ConsumerGroupHeartbeatRequest {
    const { groupId, topic, assignor } = this.#options;
    const { memberId, memberEpoch, instanceId } = this;
    const request = newConsumerGroupHeartbeatRequest({ groupId, memberId, memberEpoch, instanceId });
    if (memberEpoch < 0) return request;
    const isFull = this.#isFull || memberEpoch === 0;
    if (isFull || this.#hasChanged) request.topicPartitions = this.#topicPartitions;
    if (!isFull) return request;
    return {
      ...request,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      subscribedTopicNames: [topic],
      serverAssignor: assignor,
    };
  }

  get #topicPartitions() {
    const partitions = this.partitions.indexes;
    if (partitions.length === 0) return [];
    return [newConsumerGroupHeartbeatRequestTopicPartitions({ topicId: this.#topicId, partitions })];
  }

  #accept(response: ConsumerGroupHeartbeatResponse, sentMs: number): void {
    const { errorCode, memberEpoch, heartbeatIntervalMs, assignment } = response;
    if (this.memberEpoch < 0) return;
    if (errorCode !== ErrorCode.NONE) {
      this.#acceptError(errorCode);
      return;
    }
    if (memberEpoch < this.memberEpoch) throw new Error(`${this.name}: epoch ${memberEpoch} after ${this.memberEpoch}`);
    this.memberEpoch = memberEpoch;
    this.#sessionEndMs = sentMs + this.#options.sessionTimeoutMs;
    this.#heartbeatIntervalMs = heartbeatIntervalMs;
    if (assignment === null || this.isStopped) return;
    this.#topicId = assignment.topicPartitions[0]?.topicId ?? this.#topicId;
    this.#target = assignment.topicPartitions.flatMap(({ partitions }) => partitions);
    if (!this.#isReconciling) this.#reconcile().catch((error: unknown) => this.simulation.violation(error));
  }

  /** Handles a heartbeat error by dropping all partitions and rejoining the group. */
  #acceptError(errorCode: number): void {
    if (this.memberEpoch === 0 && TRY_LATER.has(errorCode)) return;
    if (!OUTDATED.has(errorCode)) throw new Error(`${this.name}: heartbeat failed with ${errorName(errorCode)}`);
    const { nowMs } = this;
    if (errorCode !== ErrorCode.FENCED_MEMBER_EPOCH && this.isOwnerAt(nowMs))
      throw new Error(`${this.name} is unknown at ${nowMs}, but its session expires at ${this.#sessionEndMs}`);
    this.partitions.drop();
    this.#target = undefined;
    this.memberEpoch = 0;
    this.#isFull = true;
  }

  /**
   * Gives up revoked partitions and then takes new ones. Repeats this until the member owns exactly its target
   * assignment.
   */
  async #reconcile(): Promise<void> {
    this.#isReconciling = true;
    while (this.#target !== undefined) {
      const target = this.#target;
      await this.partitions.keepOnly(target);
      // The target may have changed in the meantime, or the member may have been fenced.
      if (this.#target !== target) continue;
      this.#target = undefined;
      this.partitions.take(target);
      this.#hasChanged = true;
    }
    this.#isReconciling = false;
  }
}
