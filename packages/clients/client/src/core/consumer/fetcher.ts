/**
 * Fetches records ahead of the application, with one request at a time per broker. This class does no I/O, and gets the
 * time as an argument.
 *
 * A partition counts as full when its unread records take half of `maxPartitionFetchBytes`. While the application is
 * reading a full partition, the next request to its broker waits, so that the request can include that partition. If
 * the partition stays full, the broker's other partitions are fetched without it.
 *
 * A step visits only the active partitions of the assignment. The others stay in their fetch sessions as they are. A
 * response activates the partitions that it contains. Rare events activate all partitions: a change of the metadata or
 * of the fetch size, a lost session, and the expiry of a preferred replica.
 *
 * Each request contains the leader epoch of the last record. From this epoch, the broker can tell whether the log has
 * been truncated. Java's consumers instead check for truncation with OffsetForLeaderEpoch, before they fetch from a new
 * leader.
 *
 * A position is reset in two cases:
 *
 * - The position is no longer in the log.
 * - The topic was deleted and created again, so its offsets start from 0. Java's consumers keep their position in this
 *   case, and skip as many records as they had read before.
 *
 * A log that was restored from a backup can pass both checks. For a caller with `onReplaced`, the fetcher therefore
 * reads the last record again after it has lost its session with a broker.
 *
 * The reset waits until the application has processed the records that are already fetched. Otherwise, those records
 * would be skipped.
 *
 * Source: org.apache.kafka.clients.consumer.internals.AbstractFetch, KIP-227, KIP-320, KIP-392.
 */
import { ExponentialBackoff, type KafkaError, partitionName, type Random, type Uuid, ZERO_UUID } from '@skarab/base';
import { type BrokerCall, type ClusterMetadata, FetchSessionHandler, type PartitionLeader } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  type FetchRequest,
  type FetchResponse,
  type FetchResponsePartitionData,
  fetchApi,
  newFetchRequest,
  withVersions,
} from '@skarab/protocol';
import { type ClientError, clientError } from '../../client-error.ts';
import type { AssignedPartition } from './assigned-partition.ts';
import type { Assignment } from './assignment.ts';
import { FetchedRecords, type Position } from './fetched-records.ts';
import { isReplaced } from './last-record.ts';
import { type Requested, SessionPartitions } from './session-partitions.ts';

export interface FetcherSettings {
  readonly fetchMinBytes: number;
  readonly fetchMaxBytes: number;
  readonly fetchMaxWaitMs: number;
  readonly maxPartitionFetchBytes: number;
  readonly isolation: 'read_uncommitted' | 'read_committed';
  readonly checkCrcs: boolean;
  readonly rack: string;
  readonly metadataMaxAgeMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
}

export interface FetchStep {
  readonly calls: readonly BrokerCall<FetchRequest, FetchResponse>[];
  /** When to call `step` again, or Infinity if only an event can cause more work. */
  readonly wakeAtMs: number;
  /** Whether the leader of some partition is unknown. */
  readonly needsMetadata: boolean;
}

export interface FetchEvents {
  /** Called when the partition has an error that the application must receive. */
  onError(partition: AssignedPartition, error: ClientError): void;
  /** Called when the offset is not in the log, so that the position must be reset. */
  onOutOfRange(partition: AssignedPartition): void;
  /** Called when the topic was deleted and created again. */
  onRecreated(partition: AssignedPartition): void;
  /** Called when an unclean election has lost records before the position. The position is now `to`. */
  onTruncated(partition: AssignedPartition, to: Position): void;
  /** Called when the log has other records than those that were fetched, from an unknown offset on. */
  onReplaced?(partition: AssignedPartition): void;
}

interface Broker {
  readonly nodeId: number;
  readonly session: FetchSessionHandler;
  readonly partitions: SessionPartitions;
  isBusy: boolean;
  retryAtMs: number;
  failures: number;
  /** The longest time for which any partition of this broker has been full of unread records. */
  fullForMs: number;
}

/** The versions of Fetch that identify topics by name instead of by ID. */
const withNames = withVersions(fetchApi, { max: 12 });
/**
 * How long a fetch request waits for the application to read a full partition, so that the request can include the
 * partition. A partition is full if it has too many unread records.
 */
const FULL_WAIT_MS = 50;

export class Fetcher {
  readonly #settings: FetcherSettings;
  readonly #metadata: ClusterMetadata;
  readonly #assignment: Assignment;
  readonly #events: FetchEvents;
  readonly #backoff: ExponentialBackoff;
  readonly #brokers = new Map<number, Broker>();
  /** The broker whose next request includes a partition, by the partition's name. */
  readonly #placements = new Map<string, Broker | undefined>();
  /** The conditions under which the idle partitions need no visit. */
  #validity = { metadataVersion: -1, maxBytes: -1, untilMs: 0 };
  /** When the fetcher began to wait for a response. Undefined while it wants no records. */
  waitingSinceMs: number | undefined;

  constructor(
    settings: FetcherSettings,
    metadata: ClusterMetadata,
    assignment: Assignment,
    random: Random,
    events: FetchEvents,
  ) {
    this.#settings = settings;
    this.#metadata = metadata;
    this.#assignment = assignment;
    this.#events = events;
    const { retryBackoffMs: initialMs, retryBackoffMaxMs: maxMs } = settings;
    this.#backoff = new ExponentialBackoff({ initialMs, maxMs }, random);
  }

  /**
   * Code path: client-consume, step 3 — builds one Fetch request per idle broker, for the partitions that have room for
   * more records.
   */
  step(nowMs: number): FetchStep {
    let needsMetadata = false;
    let wakeAtMs = Number.POSITIVE_INFINITY;
    let buffered = 0;
    let isWaiting = false;

    this.#forgetRemoved();
    this.#activateAllIfStale(nowMs);

    for (const partition of this.#assignment.active) {
      // Skip paused partitions. They keep their unread records, and must not delay the fetches of the other partitions.
      if (!isFetched(partition)) {
        this.#place(partition, undefined);
        this.#assignment.deactivateIfIdle(partition);
        continue;
      }

      const { bufferedBytes } = partition;
      buffered += bufferedBytes;
      const leader = this.#metadata.leaderOf(partition.topic, partition.partition);
      if (leader === undefined) {
        this.#place(partition, undefined);
        needsMetadata = true;
        isWaiting = true;
        continue;
      }

      const broker = this.#brokerOf(partition, leader, nowMs);
      const isFull = this.#isFull(partition, bufferedBytes, nowMs);
      const isBackingOff = partition.retryAtMs > nowMs;
      this.#place(partition, isFull || isBackingOff ? undefined : broker);
      if (isFull) broker.fullForMs = Math.max(broker.fullForMs, nowMs - partition.fullSinceMs!);
      else if (isBackingOff) wakeAtMs = Math.min(wakeAtMs, partition.retryAtMs);
      else {
        const recheck = partition.isUnverified && this.#events.onReplaced ? partition.lastRecord : undefined;
        broker.partitions.set({ partition, position: partition.fetchPosition, leader, recheck });
        this.#assignment.deactivateIfIdle(partition);
      }
    }

    const calls: BrokerCall<FetchRequest, FetchResponse>[] = [];
    for (const broker of this.#brokers.values()) {
      const { partitions, fullForMs } = broker;
      broker.fullForMs = -1;
      isWaiting ||= !partitions.isEmpty;
      if (broker.isBusy || partitions.isEmpty || buffered >= this.#settings.fetchMaxBytes) continue;
      const readyAtMs = fullForMs < 0 ? broker.retryAtMs : Math.max(broker.retryAtMs, nowMs - fullForMs + FULL_WAIT_MS);
      if (readyAtMs > nowMs) wakeAtMs = Math.min(wakeAtMs, readyAtMs);
      else calls.push(this.#fetch(broker, fullForMs));
    }

    this.waitingSinceMs = isWaiting ? (this.waitingSinceMs ?? nowMs) : undefined;
    return { calls, wakeAtMs, needsMetadata };
  }

  #forgetRemoved(): void {
    for (const name of this.#assignment.takeRemoved()) {
      this.#placements.delete(name);
      for (const { partitions } of this.#brokers.values()) partitions.revoke(name);
    }
  }

  #activateAllIfStale(nowMs: number): void {
    const metadataVersion = this.#metadata.version;
    const maxBytes = this.#settings.maxPartitionFetchBytes;
    const valid = this.#validity;
    if (valid.metadataVersion === metadataVersion && valid.maxBytes === maxBytes && valid.untilMs > nowMs) return;
    this.#validity = { metadataVersion, maxBytes, untilMs: Number.POSITIVE_INFINITY };
    for (const partition of this.#assignment) partition.activate?.();
  }

  /** Records which broker a partition is fetched from, if any, and takes it away from the previous one. */
  #place({ name }: AssignedPartition, broker: Broker | undefined): void {
    const before = this.#placements.get(name);
    if (before === broker) return;
    before?.partitions.delete(name);
    this.#placements.set(name, broker);
  }

  #isFull(partition: AssignedPartition, bufferedBytes: number, nowMs: number): boolean {
    if (bufferedBytes * 2 < this.#settings.maxPartitionFetchBytes) {
      partition.fullSinceMs = undefined;
      return false;
    }
    partition.fullSinceMs ??= nowMs;
    return true;
  }

  #brokerOf(partition: AssignedPartition, leader: PartitionLeader, nowMs: number): Broker {
    const { replica } = partition;
    const isUsable = replica !== undefined && replica.untilMs > nowMs && this.#metadata.addressOf(replica.nodeId);
    if (isUsable) this.#validity.untilMs = Math.min(this.#validity.untilMs, replica.untilMs);
    else partition.replica = undefined;
    const nodeId = partition.replica?.nodeId ?? leader.nodeId;
    let broker = this.#brokers.get(nodeId);
    if (broker === undefined) {
      const session = new FetchSessionHandler();
      const partitions = new SessionPartitions();
      broker = { nodeId, session, partitions, isBusy: false, retryAtMs: 0, failures: 0, fullForMs: -1 };
      this.#brokers.set(nodeId, broker);
    }
    return broker;
  }

  /**
   * Builds a Fetch call. `fullForMs` is how long a partition of this broker has been full of unread records, or -1 if
   * no partition is full.
   *
   * `fullForMs` limits how long the broker may wait before it responds. A full partition is therefore fetched again
   * soon after the application has read it.
   */
  #fetch(broker: Broker, fullForMs: number): BrokerCall<FetchRequest, FetchResponse> {
    const { fetchMaxWaitMs, fetchMinBytes, fetchMaxBytes, isolation, rack } = this.#settings;
    const changes = broker.partitions.takeChanges(broker.nodeId, this.#settings.maxPartitionFetchBytes);
    const request = newFetchRequest({
      ...broker.session.next(changes)!,
      replicaId: -1,
      maxWaitMs: fullForMs < 0 ? fetchMaxWaitMs : Math.min(fetchMaxWaitMs, Math.ceil(fullForMs)),
      minBytes: fetchMinBytes,
      maxBytes: fetchMaxBytes,
      isolationLevel: isolation === 'read_committed' ? 1 : 0,
      rackId: rack,
    });
    broker.isBusy = true;

    return {
      nodeId: broker.nodeId,
      api: broker.partitions.hasIds ? fetchApi : withNames,
      request,
      waitMs: request.maxWaitMs,
      onResponse: (response, nowMs) => this.#onResponse(broker, response, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(broker, error, nowMs),
    };
  }

  #onFailure(broker: Broker, error: KafkaError, nowMs: number): void {
    broker.isBusy = false;
    broker.session.onFailure();
    this.#onSessionLost(broker);
    broker.retryAtMs = nowMs + this.#backoff.delayMs(broker.failures++);
    for (const { partition } of broker.partitions.requested) {
      partition.replica = undefined;
      if (!error.retriable) this.#fail(partition, error);
    }
  }

  #onSessionLost({ nodeId }: Broker): void {
    this.#validity.untilMs = Number.NEGATIVE_INFINITY;
    for (const one of this.#events.onReplaced ? this.#assignment : [])
      one.isUnverified ||=
        (one.replica ?? this.#metadata.leaderOf(one.topic, one.partition) ?? { nodeId }).nodeId === nodeId;
  }

  #onResponse(broker: Broker, response: FetchResponse, nowMs: number): void {
    broker.isBusy = false;
    broker.retryAtMs = nowMs + response.throttleTimeMs;
    if (!broker.session.onResponse(response.errorCode, response.sessionId)) {
      this.#onSessionLost(broker);
      const isExpected = response.errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
      if (!isExpected) broker.retryAtMs = nowMs + this.#backoff.delayMs(broker.failures++);
      for (const { leader } of isExpected ? [] : broker.partitions.requested) this.#metadata.markStale(leader);
      return;
    }

    broker.failures = 0;
    this.waitingSinceMs = nowMs;
    broker.partitions.onResponse(nowMs);
    for (const { topic, topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const one = broker.partitions.find(topic, topicId, data.partitionIndex);
        if (one === undefined) continue;
        one.partition.activate?.();
        // The partition may have joined the session of another broker since this request.
        one.partition.respondedAtMs = nowMs;
        if (this.#isCurrent(one)) this.#onPartition(broker, one, data, response, nowMs);
      }
    }
  }

  /**
   * Whether the response for this partition is still valid. It is not if the partition was revoked or its position has
   * changed since the request was sent.
   */
  #isCurrent({ partition, position }: Requested): boolean {
    return (
      this.#assignment.has(partition) && partition.isPositioned && partition.fetchPosition.offset === position.offset
    );
  }

  #onPartition(
    { nodeId }: Broker,
    requested: Requested,
    data: FetchResponsePartitionData,
    { nodeEndpoints }: FetchResponse,
    nowMs: number,
  ): void {
    const { partition, leader, position, recheck } = requested;
    const { errorCode } = data;
    const hasTopic = errorCode === ErrorCode.NONE || errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
    if (hasTopic && isOtherTopic(partition.topicId, leader.topicId)) {
      if (partition.isProcessed) this.#events.onRecreated(partition);
      else this.#retryLater(partition, nowMs);
      return;
    }

    if (hasTopic && recheck !== undefined) {
      const isEmpty = !(data.records instanceof Uint8Array && data.records.length > 0);
      if (isEmpty && nodeId !== leader.nodeId) {
        // The follower may just lag, so only the leader can say that the record is gone.
        partition.replica = undefined;
        this.#retryLater(partition, nowMs);
      } else this.#onRechecked(requested, data, nowMs);
      return;
    }

    if (errorCode === ErrorCode.NONE) {
      partition.topicId = leader.topicId;
      this.#onRecords(partition, position, data, nowMs);
      return;
    }

    partition.replica = undefined;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // A follower may be lagging, so ask the leader before resetting the position.
      if (nodeId !== leader.nodeId) {
        partition.failures++;
        return;
      }
      if (partition.isProcessed) this.#events.onOutOfRange(partition);
      else this.#retryLater(partition, nowMs);
      return;
    }

    const error = new ApiError(errorCode);
    const isRetriable = error.retriable || errorCode === ErrorCode.UNKNOWN_SERVER_ERROR;
    if (!isRetriable || errorCode === ErrorCode.CORRUPT_MESSAGE) {
      this.#fail(partition, error);
      return;
    }

    this.#retryLater(partition, nowMs);
    this.#metadata.markStale(leader);
    this.#metadata.applyLeader(partition.topic, partition.partition, data.currentLeader, nodeEndpoints);
  }

  /**
   * Code path: client-consume, step 4 — checks for log truncation, and stores the fetched bytes undecoded in their
   * partition.
   */
  #onRecords(partition: AssignedPartition, position: Position, data: FetchResponsePartitionData, nowMs: number): void {
    const { isolation, metadataMaxAgeMs, checkCrcs } = this.#settings;
    const { divergingEpoch, preferredReadReplica, records, abortedTransactions } = data;
    if (divergingEpoch.endOffset >= 0n) {
      if (!partition.isProcessed) {
        this.#retryLater(partition, nowMs);
        return;
      }
      const to = { offset: Math.min(Number(divergingEpoch.endOffset), position.offset), epoch: divergingEpoch.epoch };
      // The position's epoch may come from an offset lookup or a commit, and can then be newer than the epochs of all
      // records. If the truncation offset equals the position, no record was lost.
      if (to.offset === position.offset) partition.seek(to);
      else this.#events.onTruncated(partition, to);
      return;
    }

    const isCommitted = isolation === 'read_committed';
    partition.endOffset = Number(isCommitted ? data.lastStableOffset : data.highWatermark);
    partition.highWatermark = Number(data.highWatermark);
    partition.logStartOffset = Number(data.logStartOffset);
    if (preferredReadReplica >= 0) {
      partition.replica = { nodeId: preferredReadReplica, untilMs: nowMs + metadataMaxAgeMs };
      // Back off, because the preferred replica that the leader names may be the follower that has just rejected this
      // offset.
      if (partition.failures > 0) this.#retryLater(partition, nowMs);
      return;
    }

    partition.failures = 0;
    if (!(records instanceof Uint8Array) || records.length === 0) return;

    const aborted = isCommitted ? (abortedTransactions ?? []) : [];
    try {
      partition.add(new FetchedRecords(partition.source, records, position, aborted, checkCrcs));
      this.#assignment.markReady(partition);
    } catch (error) {
      this.#fail(partition, error);
    }
  }

  /**
   * Compares the last record with the log. Without that record, the next fetch goes on to check the position itself.
   */
  #onRechecked({ partition, position, recheck }: Requested, data: FetchResponsePartitionData, nowMs: number): void {
    const { records, preferredReadReplica: nodeId } = data;
    if (partition.lastRecord !== recheck) return;
    if (nodeId >= 0) partition.replica = { nodeId, untilMs: nowMs + this.#settings.metadataMaxAgeMs };
    else if (!(records instanceof Uint8Array && isReplaced(recheck!, position.epoch, records)))
      partition.isUnverified = false;
    else if (partition.isProcessed) this.#events.onReplaced!(partition);
    else this.#retryLater(partition, nowMs);
  }

  #retryLater(partition: AssignedPartition, nowMs: number): void {
    partition.retryAtMs = nowMs + this.#backoff.delayMs(partition.failures++);
  }

  #fail(partition: AssignedPartition, error: unknown): void {
    this.#events.onError(partition, clientError(`cannot read ${partitionName(partition)}`, error));
  }
}

/** Whether the topic ID has changed. Old brokers report no topic IDs, so the zero ID proves nothing. */
function isOtherTopic(before: Uuid | undefined, now: Uuid): boolean {
  return before !== undefined && before !== now && before !== ZERO_UUID && now !== ZERO_UUID;
}

function isFetched({ isPositioned, isPaused, isSuspended, hasFailed }: AssignedPartition): boolean {
  return isPositioned && !isPaused && !isSuspended && !hasFailed;
}
