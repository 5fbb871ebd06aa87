/**
 * Types that kafkajs exports for its own connections. No call of its public API returns them, but declarations and test doubles of applications name them.
 */
import type { PartitionMetadata } from './cluster.ts';

export interface BrokerMetadata {
  brokers: { nodeId: number; host: string; port: number; rack?: string }[];
  topicMetadata: { topicErrorCode: number; topic: string; partitionMetadata: PartitionMetadata[] }[];
}

export interface CoordinatorMetadata {
  errorCode: number;
  coordinator: { nodeId: number; host: string; port: number };
}

export interface ApiVersions {
  [apiKey: number]: { minVersion: number; maxVersion: number };
}

/** A connection of kafkajs, without the methods that send single requests of its protocol layer. */
export interface Broker {
  isConnected(): boolean;
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  apiVersions(): Promise<ApiVersions>;
  metadata(topics: string[]): Promise<BrokerMetadata>;
}

export interface ConsumerGroup {
  groupId: string;
  generationId: number;
  memberId: string;
  coordinator: Broker;
}
