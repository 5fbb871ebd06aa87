/**
 * The services of the broker that partitions need for replication.
 */
import type { TopicPartition } from '@skarab/log';
import type { RemoteLogManager } from '@skarab/tiered';
import type { IsrProposal, IsrProposalResult } from './isr-state.ts';

export interface ReplicationEnvironment {
  readonly nodeId: number;
  /** Absent unless tiered storage is enabled. */
  readonly remote?: RemoteLogManager | undefined;
  /** The epoch of this broker; -1 before its registration. */
  brokerEpoch(): number;
  /** The epoch of a broker according to the latest metadata; undefined if it is fenced or unknown. */
  aliveBrokerEpoch(brokerId: number): number | undefined;
  /** Returns whether a broker is in controlled shutdown (KIP-841). */
  isShuttingDown(brokerId: number): boolean;
  /** `replica.lag.time.max.ms`. */
  lagTimeMaxMs(): number;
  monotonicMs(): number;
  /** Resolves once the log start offset is durable, so that a crash does not restore deleted records. */
  persistLogStart(topicPartition: TopicPartition): Promise<void>;
  /** Sends a proposed ISR to the controller. Calls `onResult` once, asynchronously. */
  proposeIsr(proposal: IsrProposal, onResult: (result: IsrProposalResult) => void): void;
  /** Called after each proposal, for metrics. */
  onIsrUpdate(update: IsrUpdate): void;
}

/** The outcome of an ISR proposal: the ISR was expanded, the ISR was shrunk, or the proposal failed. */
export type IsrUpdate = 'expanded' | 'shrunk' | 'failed';
