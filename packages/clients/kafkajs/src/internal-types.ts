/**
 * Types of kafkajs internals, such as its broker connections. The public API never returns them. They are exported
 * because type declarations and test doubles in applications refer to them.
 */
import type { PartitionMetadata } from './partition-metadata.ts';

/** The metadata that a `Broker` of kafkajs returns. No call of this package returns it. */
export interface BrokerMetadata {
  brokers: { nodeId: number; host: string; port: number; rack?: string }[];
  topicMetadata: { topicErrorCode: number; topic: string; partitionMetadata: PartitionMetadata[] }[];
}

/** The coordinator that kafkajs has found for a group. No call of this package returns it. */
export interface CoordinatorMetadata {
  errorCode: number;
  coordinator: { nodeId: number; host: string; port: number };
}

/** The versions that a broker supports, by API key. No call of this package returns them. */
export interface ApiVersions {
  [apiKey: number]: { minVersion: number; maxVersion: number };
}

/** The `Broker` connection type of kafkajs. Its low-level methods for individual protocol requests are omitted. */
export interface Broker {
  /** Returns true while the connection is open. */
  isConnected(): boolean;
  /** Opens the connection, and authenticates. */
  connect(): Promise<void>;
  /** Closes the connection. */
  disconnect(): Promise<void>;
  /** Requests the versions of each API that the broker supports. */
  apiVersions(): Promise<ApiVersions>;
  /** Requests the brokers of the cluster and the partitions of these topics. */
  metadata(topics: string[]): Promise<BrokerMetadata>;
}

/** The group membership inside kafkajs. No call of this package returns it. */
export interface ConsumerGroup {
  groupId: string;
  generationId: number;
  memberId: string;
  coordinator: Broker;
}
