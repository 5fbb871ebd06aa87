/** What kafkajs reports about partitions and brokers. */

/** The leader, replicas and in-sync replicas of a partition, as broker IDs. `leader` is -1 if the partition has none. */
export interface PartitionMetadata {
  partitionErrorCode: number;
  partitionId: number;
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
}

/** What assigners can learn about the cluster. kafkajs calls this type `Cluster`, and also has its connections in it. */
export interface AssignerCluster {
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  /** Returns the partitions by the ID of their leader. */
  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] };
  getNodeIds(): number[];
  addTargetTopic(topic: string): Promise<void>;
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  refreshMetadata(): Promise<void>;
  refreshMetadataIfNecessary(): Promise<void>;
}
