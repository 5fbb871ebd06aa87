/**
 * A member of a share group. It accepts most of the records that it acquires, releases some, and lets the locks of the
 * rest expire.
 *
 * Apart from heartbeats, it has at most one fetch or acknowledgement in flight.
 */
import { getOrInsert, randomUuid, toBytes } from '@skarab/base';
import { CoordinatorType, type PartitionLeader } from '@skarab/connections';
import {
  EMPTY_BYTES,
  ErrorCode,
  errorName,
  newShareGroupHeartbeatRequest,
  type ShareFetchResponsePartitionData,
  shareGroupHeartbeatApi,
} from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import type { Simulation } from '../cluster/simulation.ts';
import { CoordinatorClient, TRANSIENT_ERRORS } from './coordinator-client.ts';
import { RunningClient } from './running-client.ts';
import type { ShareDeliveryTracker } from './share-delivery-tracker.ts';
import { type Acknowledgements, type SessionResult, ShareSession } from './share-session.ts';

const HEARTBEAT_INTERVAL_MS = 500;
const MAX_PAUSE_MS = 200;
const LEAVE_EPOCH = -1;
const LEAVE_ATTEMPTS = 3;
const RELEASE_SHARE = 0.15;
const FORGET_SHARE = 0.05;
/**
 * A record that has been delivered this many times is always accepted. Otherwise it could reach
 * `share.delivery.count.limit` and never be delivered again.
 */
const MANY_DELIVERIES = 4;
/** Acknowledgement types of KIP-932. */
const AcknowledgeType = { ACCEPT: 1, RELEASE: 2 } as const;

/** The errors after which the member joins again. */
const OUTDATED: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);

/**
 * Errors of a broker that no longer leads the partition, or that temporarily cannot read or write the group's state.
 */
const TRANSIENT_PARTITION_ERRORS: ReadonlySet<number> = new Set([
  ...TRANSIENT_ERRORS,
  ErrorCode.NONE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.FENCED_STATE_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

/**
 * Errors of an acknowledgement that was too late: the records are locked by another member, or the partition has a new
 * leader.
 */
const NOTHING_DONE: ReadonlySet<number> = new Set([ErrorCode.INVALID_RECORD_STATE, ErrorCode.INVALID_REQUEST]);

export interface ShareMemberOptions {
  readonly groupId: string;
  readonly topic: string;
  readonly tracker: ShareDeliveryTracker;
}

export class ShareMember extends RunningClient {
  readonly #options: ShareMemberOptions;
  readonly #coordinator: CoordinatorClient;
  readonly #memberId: string;
  #memberEpoch = 0;
  #assigned: readonly number[] = [];
  /** Whether the next heartbeat must contain the subscription, so that its response contains the assignment. */
  #isFull = true;
  /** The share sessions, by the node ID of their broker. */
  readonly #sessions = new Map<number, ShareSession>();
  /** Acknowledgements that were not sent yet, by partition. */
  readonly #pending = new Map<number, Map<number, number>>();

  constructor(simulation: Simulation, process: number, options: ShareMemberOptions) {
    super(simulation, process);
    this.#options = options;
    this.#coordinator = new CoordinatorClient(this.client.cluster, CoordinatorType.GROUP, options.groupId);
    this.#memberId = randomUuid((length) => simulation.random.bytes(length));
  }

  protected override async run(): Promise<void> {
    await Promise.all([this.#beat(), this.#consume()]);
  }

  /** Sends the pending acknowledgements, releases the other records and leaves. */
  protected override async finish(): Promise<void> {
    for (const session of this.#sessions.values()) {
      if (!session.hasBegun) continue;
      const acknowledged = this.#takePending(session.partitions);
      this.#settle(acknowledged, await session.acknowledge(acknowledged, true));
    }
    this.#memberEpoch = LEAVE_EPOCH;
    for (let i = 0; i < LEAVE_ATTEMPTS && !(await this.#heartbeat()); i++)
      await this.client.pause(HEARTBEAT_INTERVAL_MS);
  }

  async #beat(): Promise<void> {
    while (!this.isStopped) {
      await this.#heartbeat();
      await this.client.pause(HEARTBEAT_INTERVAL_MS);
    }
  }

  /** Sends one heartbeat. Returns false if there is no response or a transient error. */
  async #heartbeat(): Promise<boolean> {
    const { groupId, topic } = this.#options;
    const request = newShareGroupHeartbeatRequest({
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#memberEpoch,
      subscribedTopicNames: this.#isFull ? [topic] : null,
    });

    const response = await this.#coordinator.send(shareGroupHeartbeatApi, request);
    if (response === undefined || TRANSIENT_ERRORS.has(response.errorCode)) {
      this.#coordinator.forget();
      this.#isFull = true;
      return false;
    }

    const { errorCode, memberEpoch, assignment } = response;
    if (OUTDATED.has(errorCode)) {
      this.#memberEpoch = 0;
      this.#isFull = true;
      this.#assigned = [];
    } else if (errorCode !== ErrorCode.NONE) throw new Error(`heartbeat failed with ${errorName(errorCode)}`);
    else {
      this.#memberEpoch = memberEpoch;
      this.#isFull = false;
      if (assignment !== null) this.#assigned = assignment.topicPartitions.flatMap(({ partitions }) => partitions);
    }

    return true;
  }

  async #consume(): Promise<void> {
    const { random } = this.simulation;
    while (!this.isStopped) {
      for (const session of await this.#currentSessions()) await this.#converse(session);
      await this.client.pause(random.int(MAX_PAUSE_MS));
    }
  }

  /** Returns the share sessions with the brokers that lead this member's partitions. */
  async #currentSessions(): Promise<ShareSession[]> {
    const { groupId, topic } = this.#options;
    const { cluster } = this.client;
    const led = new Map<number, PartitionLeader & { readonly partitions: number[] }>();
    for (const partition of this.#assigned) {
      const leader = await cluster.leaderOf(topic, partition).catch(() => undefined);
      if (leader === undefined) continue;
      const at = getOrInsert(led, leader.nodeId, () => ({ ...leader, partitions: [] }));
      at.partitions.push(partition);
    }
    for (const [nodeId, at] of led)
      if (String(this.#sessions.get(nodeId)?.partitions) !== String(at.partitions))
        this.#sessions.set(nodeId, new ShareSession(cluster, { groupId, memberId: this.#memberId }, at));
    return [...led.keys()].map((nodeId) => this.#sessions.get(nodeId)!);
  }

  async #converse(session: ShareSession): Promise<void> {
    const isApart = this.simulation.random.int(2) === 0;
    if (isApart && session.hasBegun) {
      const acknowledged = this.#takePending(session.partitions);
      if (acknowledged.size > 0) this.#settle(acknowledged, await session.acknowledge(acknowledged));
    }
    const acknowledged = session.hasBegun
      ? this.#takePending(session.partitions)
      : new Map<number, Map<number, number>>();
    const sentMs = this.simulation.clock.monotonicMs();
    const result = await session.fetch(acknowledged);
    this.#settle(acknowledged, result);
    if (result === undefined || result === 'refused') return;
    for (const fetched of result.fetched) this.#deliver(fetched, sentMs);
  }

  #takePending(partitions: readonly number[]): Map<number, Map<number, number>> {
    const acknowledged = new Map<number, Map<number, number>>();
    for (const partition of partitions) {
      const types = this.#pending.get(partition);
      if (types === undefined) continue;
      acknowledged.set(partition, types);
      this.#pending.delete(partition);
      for (const offset of acceptedOf(types)) this.#options.tracker.send(partition, offset);
    }
    return acknowledged;
  }

  /** Records the results of acknowledgements. If the request was refused, its acknowledgements become pending again. */
  #settle(acknowledged: ReadonlyMap<number, Map<number, number>>, result: SessionResult | 'refused' | undefined): void {
    for (const [partition, types] of acknowledged) {
      if (result === 'refused') this.#pending.set(partition, types);
      const errorCode = result === 'refused' ? ErrorCode.INVALID_RECORD_STATE : result?.acknowledged.get(partition);
      this.#settleOne(partition, types, errorCode);
    }
  }

  /**
   * Records the result of one partition's acknowledgements. Without a response, they may still have been persisted. The
   * same is true after some errors.
   */
  #settleOne(partition: number, types: Acknowledgements, errorCode: number | undefined): void {
    const { tracker } = this.#options;
    const isRefused = errorCode !== undefined && NOTHING_DONE.has(errorCode);
    if (!isRefused) check('an acknowledgement', errorCode);
    for (const offset of acceptedOf(types)) {
      if (isRefused) tracker.refuse(partition, offset);
      else if (errorCode === ErrorCode.NONE) tracker.accept(partition, offset, this.simulation.clock.monotonicMs());
    }
  }

  /** Checks acquired records and decides how to acknowledge them. */
  #deliver(
    { partitionIndex, errorCode, records, acquiredRecords }: ShareFetchResponsePartitionData,
    sentMs: number,
  ): void {
    check('a fetch', errorCode);
    const values = new Map<number, string>();
    for (const batch of iterateBatches(toBytes(records ?? EMPTY_BYTES)))
      for (const { offset, value } of batch.records()) values.set(offset, Buffer.from(value!).toString());
    for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
      for (let offset = Number(firstOffset); offset <= Number(lastOffset); offset++) {
        this.#options.tracker.deliver(partitionIndex, offset, values.get(offset) ?? 'nothing', sentMs);
        this.#decide(partitionIndex, offset, deliveryCount);
      }
    }
  }

  #decide(partition: number, offset: number, deliveryCount: number): void {
    const types = getOrInsert(this.#pending, partition, () => new Map<number, number>());
    // Drop an acknowledgement that is still pending for this offset, because it belongs to the record's previous
    // delivery.
    types.delete(offset);
    const mood = deliveryCount < MANY_DELIVERIES ? this.simulation.random.next() : 1;
    if (mood < FORGET_SHARE) return;
    types.set(offset, mood < FORGET_SHARE + RELEASE_SHARE ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
  }
}

function acceptedOf(types: Acknowledgements): number[] {
  return [...types].filter(([, type]) => type === AcknowledgeType.ACCEPT).map(([offset]) => offset);
}

function check(what: string, errorCode: number | undefined): void {
  if (errorCode !== undefined && !TRANSIENT_PARTITION_ERRORS.has(errorCode))
    throw new Error(`${what} failed with ${errorName(errorCode)}`);
}
