/** What kafkajs reports about partitions and brokers. */

/**
 * The leader, replicas and in-sync replicas of a partition, as broker IDs. `leader` is -1 if the partition has none.
 */
export interface PartitionMetadata {
  partitionErrorCode: number;
  partitionId: number;
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
}

/**
 * The cluster metadata that assigners can read. It is a subset of the kafkajs type `Cluster`, which also manages
 * connections.
 */
export interface AssignerCluster {
  /** Returns the partitions of a topic from the cached metadata, without a request. */
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  /** Groups the partitions by the broker ID of their leader. */
  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] };
  /** Returns the IDs of the brokers in the cached metadata. */
  getNodeIds(): number[];
  /** Loads the metadata of a topic, so that `findTopicPartitionMetadata` knows it. */
  addTargetTopic(topic: string): Promise<void>;
  /** Loads the metadata of several topics; see `addTargetTopic`. */
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  /** Reloads the broker list and the metadata of all cached topics. */
  refreshMetadata(): Promise<void>;
  /** Requests the brokers of the cluster, unless they are known already. */
  refreshMetadataIfNecessary(): Promise<void>;
}
