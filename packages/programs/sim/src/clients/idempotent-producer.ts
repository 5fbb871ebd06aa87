/**
 * An idempotent producer of one partition with acks=all and one batch in flight. It repeats a batch until the current
 * leader acknowledges it, so every acknowledged record is in the log exactly once.
 */
import { Attempts, type ClusterClient } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  errorName,
  initProducerIdApi,
  newInitProducerIdRequest,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  produceApi,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';

/** A record as it is sent. */
export interface SentRecord {
  readonly key: string | null;
  /** The record's value. Null is a tombstone, which deletes the key. */
  readonly value: string | null;
  /** Bytes added to the record as a header. */
  readonly padding?: number;
}

/** Errors that a retry or another leader resolves. */
export const TRANSIENT_PRODUCE_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.CONCURRENT_TRANSACTIONS,
]);

const ACKS_TIMEOUT_MS = 1500;

export class IdempotentProducer {
  readonly topic: string;
  readonly partition: number;
  readonly #cluster: ClusterClient;
  readonly #attempts: Attempts;
  #producerId = -1;
  #sequence = 0;

  constructor(cluster: ClusterClient, topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
    this.#cluster = cluster;
    this.#attempts = new Attempts(cluster.settings.retry, cluster.settings);
  }

  /** Sequence number of the next record. */
  get sequence(): number {
    return this.#sequence;
  }

  /**
   * Sends a batch and resolves with its offset. For each attempt, `acksTimeoutMs` may limit how long the leader waits
   * for its followers.
   *
   * @throws Error if a leader responds with an error that is not transient.
   */
  async send(
    records: readonly SentRecord[],
    acksTimeoutMs: () => number | undefined = () => undefined,
  ): Promise<number> {
    if (this.#producerId < 0) this.#producerId = await this.#initialize();
    const batch = this.#batchOf(records);
    const offset = await this.#attempts.repeat(() => this.#produce(batch, acksTimeoutMs()), Number.POSITIVE_INFINITY);
    this.#sequence += records.length;
    return offset;
  }

  #initialize(): Promise<number> {
    const request = newInitProducerIdRequest({ transactionalId: null });
    return this.#attempts.repeat(async () => {
      const { errorCode, producerId } = await this.#cluster.sendToAny(initProducerIdApi, request);
      if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);
      return Number(producerId);
    }, Number.POSITIVE_INFINITY);
  }

  async #produce(records: Uint8Array, timeoutMs = ACKS_TIMEOUT_MS): Promise<number> {
    const { topic, partition: index } = this;
    const leader = await this.#cluster.leaderOf(topic, index);
    const partitionData = [newPartitionProduceData({ index, records })];
    const topicData = [newTopicProduceData({ name: topic, topicId: leader.topicId, partitionData })];
    const request = newProduceRequest({ acks: -1, timeoutMs, topicData });
    const response = await this.#cluster.send(leader.nodeId, produceApi, request);
    const { errorCode, errorMessage, baseOffset } = response.responses[0]!.partitionResponses[0]!;
    if (errorCode === ErrorCode.NONE) return Number(baseOffset);
    if (!TRANSIENT_PRODUCE_ERRORS.has(errorCode))
      throw new Error(`${topic}-${index}, sequence ${this.#sequence}: ${errorName(errorCode)} ${errorMessage}`);
    this.#cluster.metadata.markStale(leader);
    throw new ApiError(errorCode);
  }

  #batchOf(records: readonly SentRecord[]): Uint8Array {
    const timestamp = this.#cluster.settings.clock.nowMs();
    return buildBatch({
      producerId: this.#producerId,
      producerEpoch: 0,
      baseSequence: this.#sequence,
      records: records.map(({ key, value, padding = 0 }) => ({
        key: bytesOf(key),
        value: bytesOf(value),
        timestamp,
        headers: padding === 0 ? [] : [{ key: 'padding', value: new Uint8Array(padding) }],
      })),
    });
  }
}

function bytesOf(text: string | null): Uint8Array | null {
  return text === null ? null : Buffer.from(text);
}
