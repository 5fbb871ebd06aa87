/**
 * One transaction of a producer, as applications see it.
 */
import type { ProducerRecord, RecordMetadata, SendOptions, TopicRecord, WrittenRecords } from './producer-record.ts';

/**
 * Identifies the consumer group member that has read the input of a transaction. Brokers use it to reject offsets from
 * a member that has since been replaced.
 */
export interface GroupMetadata {
  /** The group for which the offsets are committed. */
  readonly groupId: string;
  /** The ID that the coordinator has given the member. Without it, brokers cannot refuse a member that was replaced. */
  readonly memberId?: string | undefined;
  /** The generation, or the epoch of the member. */
  readonly generationId?: number | undefined;
  /** The `group.instance.id` of a static member. */
  readonly groupInstanceId?: string | null | undefined;
  /**
   * @internal Called when the coordinator has rejected a generation. Resolves with a later one for another attempt, if
   * the member has owned its partitions all the while.
   */
  readonly nextGeneration?: (rejected: number) => Promise<number | undefined>;
}

/** The offset to commit for one partition. */
export interface OffsetToCommit {
  /** The name of the topic that was read. */
  readonly topic: string;
  /** The number of the partition that was read. */
  readonly partition: number;
  /** The offset of the next record to read. */
  readonly offset: number;
  /** The leader epoch of the last record that was read. */
  readonly leaderEpoch?: number | undefined;
  /** An arbitrary string to store with the offset. The broker setting `offset.metadata.max.bytes` limits its size. */
  readonly metadata?: string | undefined;
}

/** A batch of a consumer; see `Consumer.batches`. */
export interface ConsumedBatch {
  readonly next: OffsetToCommit;
  readonly group: GroupMetadata | undefined;
  /** @internal Has the ID of the topic that was read. */
  readonly log?: { readonly topicId: string | undefined };
}

/**
 * A transaction from `Producer.beginTransaction`, which the caller ends with `commit` or `abort`. After that, every
 * call fails with a StateError.
 */
export interface OpenTransaction<Key, Value> extends Transaction<Key, Value> {
  /**
   * Waits for the transaction's records, and commits the transaction.
   *
   * @throws ClientError with `abortable` or `fatal` set if the commit has failed.
   * @throws ClientError with the code TIMEOUT if the outcome is unknown. The call may then be repeated.
   */
  commit(): Promise<void>;
  /**
   * Aborts the transaction, and fails its records that were not sent yet.
   *
   * @throws the same errors as `commit`.
   */
  abort(): Promise<void>;
}

/** The calls that add records and offsets to a transaction. `Producer.transaction` passes this to its callback. */
export interface Transaction<Key, Value> {
  /** Writes one record as part of the transaction; see `Producer.send`. */
  send(record: ProducerRecord<Key, Value>, options?: SendOptions): Promise<RecordMetadata>;
  /** Writes one record as part of the transaction, with the serializers of a topic from `Kafka.topic`. */
  send<K, V>(record: TopicRecord<K, V>, options?: SendOptions): Promise<RecordMetadata>;
  /** Writes one record as part of the transaction, without a promise; see `Producer.write`. */
  write(record: ProducerRecord<Key, Value>): boolean;
  /**
   * Writes one record as part of the transaction, without a promise, and with the serializers of a topic from
   * `Kafka.topic`.
   */
  write<K, V>(record: TopicRecord<K, V>): boolean;
  /** @internal See `Producer.sendTogether`. */
  sendTogether(records: readonly ProducerRecord<Key, Value>[], timeoutMs?: number): Promise<WrittenRecords[]>;
  /** Resolves when there is room for more records; see `Producer.drained`. */
  drained(): Promise<void>;
  /** Adds the batch's `next` offset to the transaction, so that the batch's records are processed exactly once. */
  consumed(batch: ConsumedBatch): Promise<void>;
  /** Adds offsets of a consumer group to the transaction. They take effect when the transaction commits. */
  sendOffsets(offsets: readonly OffsetToCommit[], group: GroupMetadata): Promise<void>;
}
