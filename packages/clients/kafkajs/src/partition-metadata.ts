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
 * What assigners can learn about the cluster. kafkajs calls this type `Cluster`, and also has its connections in it.
 */
export interface AssignerCluster {
  /** Returns the partitions of a topic from the cached metadata, without a request. */
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  /** Returns the partitions by the ID of their leader. */
  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] };
  /** Returns the IDs of the brokers in the cached metadata. */
  getNodeIds(): number[];
  /** Loads the metadata of a topic, so that `findTopicPartitionMetadata` knows it. */
  addTargetTopic(topic: string): Promise<void>;
  /** Loads the metadata of several topics; see `addTargetTopic`. */
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  /** Requests the metadata of all target topics again. */
  refreshMetadata(): Promise<void>;
  /** Requests the brokers of the cluster, unless they are known already. */
  refreshMetadataIfNecessary(): Promise<void>;
}
