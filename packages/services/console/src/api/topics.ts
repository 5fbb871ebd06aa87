import type { Config, Series } from './common.ts';
import type { UnreadPartition } from './records.ts';

export type TopicOwner = 'Kafka' | 'Connect' | 'Streams' | 'Schema Registry' | 'Console';

export interface Throughput {
  /** How fast the end offsets have grown in the last minute. It is undefined until the console has two samples. */
  readonly recordsPerSecond: number | undefined;
  readonly rateHistory: Series;
  /** How that rate compares with the average of its history. */
  readonly trend?: 'rising' | 'falling' | 'steady';
}

/**
 * A row of `GET C/topics`, which returns a `Page`; `internal=true` or a search includes the topics that have an
 * `owner`. `POST C/topics` takes a `NewTopic`.
 */
export interface TopicRow extends Throughput {
  readonly name: string;
  /** Whether Kafka marks the topic as its own. */
  readonly isInternal: boolean;
  /** The component that keeps its state in this topic, judged by the topic's name. */
  readonly owner: TopicOwner | undefined;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly offlineCount: number;
  /** Replicas that a reassignment is adding do not count. */
  readonly underReplicatedCount: number;
  /** The number of partitions that reject writes with acks=all, because too few replicas are in sync. */
  readonly underMinIsrCount: number | undefined;
  readonly cleanupPolicy: string | undefined;
  /**
   * The number of offsets in the topic. It only estimates the number of records, because compaction and transactions
   * leave offsets without a record.
   */
  readonly estimatedRecords: number | undefined;
  /** The topic's size on local disks, counting one replica of each partition. */
  readonly size: number | undefined;
}

export interface NewTopic {
  readonly name: string;
  readonly partitions?: number | undefined;
  readonly replicationFactor?: number | undefined;
  readonly configs?: Readonly<Record<string, string>> | undefined;
}

/**
 * The response of `GET C/topics/TOPIC`. `PATCH` on that path takes a `TopicChange`, and `DELETE` deletes the topic.
 * Every change at or below that path takes `topicId` in its query, and fails with 409 if the topic has another ID.
 */
export interface TopicDetails extends TopicRow {
  readonly topicId: string;
  readonly partitions: readonly PartitionRow[];
  readonly configs: readonly Config[] | undefined;
  /** The user's authorized operations on the topic, such as READ, WRITE, ALTER, ALTER_CONFIGS and DELETE. */
  readonly operations: readonly string[];
  /** The field names that the console masks in this topic's records. */
  readonly maskedFields: readonly string[];
}

export interface PartitionRow {
  readonly partition: number;
  readonly leader: number | null;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  /** The replicas that a reassignment is adding. Empty if the console could not find out. */
  readonly addingReplicas: readonly number[];
  readonly startOffset: number | undefined;
  readonly endOffset: number | undefined;
  /** The local log start offset, with tiered storage. Earlier offsets are only in remote storage. */
  readonly localStartOffset: number | undefined;
  readonly size: number | undefined;
}

export interface TopicChange {
  /** The configurations to set. A null value restores the default. */
  readonly configs?: Readonly<Record<string, string | null>> | undefined;
  /** The values that the user has seen. The change fails with 409 if the topic has others now. */
  readonly former?: Readonly<Record<string, string | null>> | undefined;
  readonly partitions?: number | undefined;
}

/**
 * The response of `GET C/topics/TOPIC/deletion-preview`, whose query has `before` (`time`, `offset` or `end`), `at` and
 * `partition`. `DELETE C/topics/TOPIC/records` takes its `topicId`, and its `rows` with `partition` and `before`.
 */
export interface DeletionPreview {
  readonly topicId: string;
  readonly rows: readonly {
    readonly partition: number;
    readonly startOffset: number;
    readonly endOffset: number;
    /** The new start offset. */
    readonly before: number;
  }[];
  readonly unread: readonly UnreadPartition[];
}
