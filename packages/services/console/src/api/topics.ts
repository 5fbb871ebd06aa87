import type { Config } from './common.ts';

/**
 * A row of `GET C/topics`, which returns a `Page`; `internal=true` includes internal topics. `POST C/topics` takes a
 * `NewTopic`.
 */
export interface TopicRow {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly offlineCount: number;
  readonly underReplicatedCount: number;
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

/** The response of `GET C/topics/TOPIC`. `PATCH` on that path takes a `TopicChange`, and `DELETE` deletes the topic. */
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
  readonly startOffset: number | undefined;
  readonly endOffset: number | undefined;
  /** The local log start offset, with tiered storage. Earlier offsets are only in remote storage. */
  readonly localStartOffset: number | undefined;
  readonly size: number | undefined;
}

export interface TopicChange {
  /** The configurations to set. A null value restores the default. */
  readonly configs?: Readonly<Record<string, string | null>> | undefined;
  readonly partitions?: number | undefined;
}
