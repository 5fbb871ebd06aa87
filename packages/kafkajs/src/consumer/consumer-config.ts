/**
 * The options of consumers, and the handlers that receive messages.
 */

import type { Offsets, TopicOffsets } from '../producer/transaction.ts';
import type { RetryOptions } from '../retry.ts';
import type { ClientAssigner, PartitionAssigner } from './assigners.ts';
import type { Batch, KafkaMessage } from './batch.ts';

export interface ConsumerConfig {
  groupId: string;
  /**
   * `consumer`: the broker assigns the partitions, and only those that move stop in a rebalance (KIP-848). Needs Kafka 4.0 or later. Default: `classic`.
   * Not in kafkajs.
   */
  groupProtocol?: 'classic' | 'consumer' | undefined;
  /** Default: round robin. Only with the protocol `classic`. */
  partitionAssigners?: (PartitionAssigner | ClientAssigner)[] | undefined;
  /** Milliseconds. */
  metadataMaxAge?: number | undefined;
  /** Milliseconds. Only with the protocol `classic`; otherwise the broker has this setting. */
  sessionTimeout?: number | undefined;
  /** Milliseconds that a group waits for this member in a rebalance; at least 5 minutes. */
  rebalanceTimeout?: number | undefined;
  /** Milliseconds. Only with the protocol `classic`; otherwise the broker has this setting. */
  heartbeatInterval?: number | undefined;
  maxBytesPerPartition?: number | undefined;
  minBytes?: number | undefined;
  maxBytes?: number | undefined;
  /** Milliseconds. */
  maxWaitTimeInMs?: number | undefined;
  retry?: RetryOptions | undefined;
  allowAutoTopicCreation?: boolean | undefined;
  /** Not needed: each broker has one fetch in flight. */
  maxInFlightRequests?: number | undefined;
  readUncommitted?: boolean | undefined;
  rackId?: string | undefined;
}

export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  /** Not needed: heartbeats are sent beside the handler. Rejects when the group gives the partition to another member. */
  heartbeat(): Promise<void>;
  /** Pauses the partition; returns a function that resumes it. */
  pause(): () => void;
}

export interface OffsetsByTopicPartition {
  topics: TopicOffsets[];
}

export interface EachBatchPayload {
  batch: Batch;
  resolveOffset(offset: string): void;
  heartbeat(): Promise<void>;
  pause(): () => void;
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  uncommittedOffsets(): OffsetsByTopicPartition;
  isRunning(): boolean;
  /** True after a seek. */
  isStale(): boolean;
}

/** The names that @types/kafkajs had. */
export type ConsumerEachMessagePayload = EachMessagePayload;
export type ConsumerEachBatchPayload = EachBatchPayload;

export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;

export interface ConsumerRunConfig {
  autoCommit?: boolean;
  /** Milliseconds between commits within a batch. */
  autoCommitInterval?: number | null;
  /** The number of messages after which offsets are committed within a batch. */
  autoCommitThreshold?: number | null;
  eachBatchAutoResolve?: boolean;
  partitionsConsumedConcurrently?: number;
  eachBatch?: EachBatchHandler;
  eachMessage?: EachMessageHandler;
}
