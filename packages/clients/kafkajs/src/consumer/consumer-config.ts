/**
 * The options of consumers, and the handlers that receive messages.
 */

import type { Offsets, TopicOffsets } from '../producer/transaction.ts';
import type { RetryOptions } from '../retry.ts';
import type { ClientAssigner, PartitionAssigner } from './assigners.ts';
import type { Batch, KafkaMessage } from './batch.ts';

/** The options of `kafka.consumer()`. */
export interface ConsumerConfig {
  /**
   * The consumer group to join. Its members divide the partitions among themselves, and share the committed offsets.
   */
  groupId: string;
  /**
   * The group protocol. With `consumer` (KIP-848), the broker assigns the partitions, and a rebalance interrupts only
   * the partitions that move. That protocol needs Kafka 4.0 or later. Default: `classic`. kafkajs does not have this
   * option.
   */
  groupProtocol?: 'classic' | 'consumer' | undefined;
  /** The assigners, in order of preference. Only for the protocol `classic`. Default: round robin. */
  partitionAssigners?: (PartitionAssigner | ClientAssigner)[] | undefined;
  /** How long metadata is cached, in milliseconds. Default: 300000. */
  metadataMaxAge?: number | undefined;
  /**
   * How many milliseconds the group waits for a heartbeat. Default: 30000. Only for the protocol `classic`; otherwise
   * the broker decides.
   */
  sessionTimeout?: number | undefined;
  /**
   * How many milliseconds the group waits for this member in a rebalance. Values below 5 minutes are raised to 5
   * minutes.
   */
  rebalanceTimeout?: number | undefined;
  /**
   * The time between heartbeats, in milliseconds. Default: 3000. Only for the protocol `classic`; otherwise the broker
   * decides.
   */
  heartbeatInterval?: number | undefined;
  /**
   * The maximum number of bytes that a fetch returns for one partition. The limit is exceeded if the first batch alone
   * is larger. Default: 1 MiB.
   */
  maxBytesPerPartition?: number | undefined;
  /** How many bytes a broker collects before it responds to a fetch, for at most `maxWaitTimeInMs`. Default: 1. */
  minBytes?: number | undefined;
  /**
   * The maximum number of bytes that a fetch returns in total. The limit is exceeded if the first batch alone is
   * larger. Default: 10 MiB.
   */
  maxBytes?: number | undefined;
  /** How many milliseconds a broker may wait for `minBytes`. Default: 500. (The default in kafkajs is 5000.) */
  maxWaitTimeInMs?: number | undefined;
  /** How failed calls and handlers are retried. Its fields override those of the option `retry` of `Kafka`. */
  retry?: RetryOptions | undefined;
  /** Whether brokers may create a missing topic when the consumer subscribes to it. Default: true. */
  allowAutoTopicCreation?: boolean | undefined;
  /** Ignored, because the consumer has at most one fetch in flight per broker. */
  maxInFlightRequests?: number | undefined;
  /** Whether the messages of open and aborted transactions are read, too. Default: false. */
  readUncommitted?: boolean | undefined;
  /** The rack of this consumer, so that brokers can direct it to a replica nearby (KIP-392). */
  rackId?: string | undefined;
}

/** The argument of an `eachMessage` handler. */
export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  /**
   * Reports that the handler is alive; heartbeats themselves are sent in the background. Rejects if the partition is
   * going to another member.
   */
  heartbeat(): Promise<void>;
  /** Pauses the partition; returns a function that resumes it. */
  pause(): () => void;
}

/** Offsets grouped by topic, as `uncommittedOffsets` returns them. */
export interface OffsetsByTopicPartition {
  topics: TopicOffsets[];
}

/** The argument of an `eachBatch` handler. */
export interface EachBatchPayload {
  batch: Batch;
  /** Marks the messages up to and including this offset as processed. */
  resolveOffset(offset: string): void;
  /**
   * Reports that the handler is alive; heartbeats themselves are sent in the background. Rejects if the partition is
   * going to another member.
   */
  heartbeat(): Promise<void>;
  /** Pauses the batch's partition, and returns a function that resumes it. */
  pause(): () => void;
  /**
   * Commits the given offsets. Without an argument, commits the resolved offsets if `autoCommitInterval` or
   * `autoCommitThreshold` is reached.
   */
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  /** Returns the offsets that are resolved but not committed yet. */
  uncommittedOffsets(): OffsetsByTopicPartition;
  /** Returns false once the consumer is stopping or has crashed. */
  isRunning(): boolean;
  /** Returns true after a seek in the batch's partition. The rest of the batch should then be skipped. */
  isStale(): boolean;
}

/** The name that @types/kafkajs had for `EachMessagePayload`. */
export type ConsumerEachMessagePayload = EachMessagePayload;
/** The name that @types/kafkajs had for `EachBatchPayload`. */
export type ConsumerEachBatchPayload = EachBatchPayload;

/** Processes one message. If it throws, the message is retried. */
export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
/** Processes one batch. If it throws, the messages that it has not resolved are retried. */
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;

/** The options of `consumer.run()`. If both handlers are set, only `eachMessage` is called. */
export interface ConsumerRunConfig {
  /** Whether processed messages are committed after each batch. Default: true. */
  autoCommit?: boolean;
  /**
   * Whether the consumer immediately commits its starting position when the group starts at the end of a partition.
   * This makes sure that a restart skips no messages. It applies even with `autoCommit: false`.
   *
   * Set this to false if the application never commits, and wants each new process to start at the end. kafkajs has no
   * such option. Default: true.
   */
  commitFirstOffsets?: boolean;
  /** The time between commits within a batch, in milliseconds. */
  autoCommitInterval?: number | null;
  /** The number of messages after which offsets are committed within a batch. */
  autoCommitThreshold?: number | null;
  /** Whether a batch counts as processed when `eachBatch` returns without an error. Default: true. */
  eachBatchAutoResolve?: boolean;
  /** How many partitions are processed at the same time. Default: 1. */
  partitionsConsumedConcurrently?: number;
  /** Called for each batch of a partition. If it throws, the messages that it has not resolved are delivered again. */
  eachBatch?: EachBatchHandler;
  /** Called for each message, in offset order within each partition. If it throws, the message is delivered again. */
  eachMessage?: EachMessageHandler;
}
