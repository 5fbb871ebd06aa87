/** What a test may do with three brokers that can be Skarab or JVM Kafka, and the configuration of both. */
import type { ClusterTestTopic, PartitionState } from '@skarab/testing';
import type { AnyKafka } from './any-broker.ts';
import type { AnyFaults } from './any-faults.ts';

/** A subset of `TestCluster`. A test must restart the brokers that it has stopped. */
export interface AnyCluster extends AnyKafka, AnyFaults {
  createTopic(topic: ClusterTestTopic): Promise<void>;
  partitionState(topic: string, partition: number): PartitionState | Promise<PartitionState>;
  untilInSync(topics: readonly string[]): Promise<void>;
  kill(brokerId: number): Promise<void>;
  stop(brokerId: number): Promise<void>;
  start(brokerId: number): Promise<void>;
}

/** The racks of the brokers 1, 2 and 3. */
export const RACKS = ['a', 'b', 'c'];

export const CLUSTER_CONFIG = {
  'default.replication.factor': '3',
  'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
};
