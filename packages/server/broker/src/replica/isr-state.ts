/**
 * The in-sync replicas of a partition as its leader sees them: the ISR committed by the controller, and the pending
 * change.
 *
 * Only the controller can change the ISR, and it may elect any member as the next leader. Suppose that leader 1
 * proposes to add replica 3 to the ISR [1, 2], and that the response is lost. The controller may already have [1, 2,
 * 3]. If the leader acknowledged offset 100 while replica 3 is at 90, an election of replica 3 would lose ten
 * acknowledged records.
 *
 * To prevent this, the high watermark is computed from the "maximal ISR":
 * - A joining replica belongs to the maximal ISR as soon as it is proposed.
 * - A leaving replica belongs to it until the controller has committed the change.
 *
 * So every ISR member has all records below the high watermark, whether or not the controller accepts the change. The
 * values in this file are immutable. Source: org.apache.kafka.server.partition.PartitionState; KIP-497.
 */
import type { ErrorCode } from '@skarab/protocol';

/** One replica of a proposed ISR. */
export interface IsrMember {
  readonly brokerId: number;
  /** The epoch of the replica's broker, or -1 if it is unknown. The controller does not check an epoch of -1. */
  readonly brokerEpoch: number;
}

/** An ISR that a leader proposes to the controller. */
export interface IsrProposal {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly IsrMember[];
  /** If set, the proposal asks for a new leader epoch of at least this value, and does not change the ISR. */
  readonly minLeaderEpoch?: number;
}

/** The controller's decision on a proposal: the new state of the partition, or an error code. */
export type IsrProposalResult =
  | {
      readonly errorCode: 0;
      readonly leaderEpoch: number;
      readonly partitionEpoch: number;
      readonly isr: readonly number[];
    }
  | { readonly errorCode: ErrorCode };

/** The committed ISR and the pending change, if any. */
export interface IsrState {
  /** Committed by the controller. */
  readonly isr: readonly number[];
  /** The replicas that must have a record before it counts as replicated. */
  readonly maximalIsr: readonly number[];
  readonly pending: IsrProposal | undefined;
}

/** Returns the state of an ISR that has no pending change. */
export function committedIsr(isr: readonly number[]): IsrState {
  return { isr, maximalIsr: isr, pending: undefined };
}

/** Returns the ISR state that applies while a proposal to add `brokerId` is pending. */
export function pendingExpansion({ isr }: IsrState, brokerId: number, proposal: IsrProposal): IsrState {
  return { isr, maximalIsr: [...isr, brokerId], pending: proposal };
}

/** Returns the ISR state that applies while a proposal to remove replicas is pending. */
export function pendingShrink({ isr }: IsrState, proposal: IsrProposal): IsrState {
  return { isr, maximalIsr: isr, pending: proposal };
}
