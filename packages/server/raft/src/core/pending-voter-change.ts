/**
 * The voter change that the leader has begun and that is not committed yet; there is at most one.
 *
 * Source: org.apache.kafka.raft.internals.AddVoterHandlerState, RemoveVoterHandlerState; KIP-853.
 */
import type { ReplicaKey } from './replica-key.ts';
import type { VoterEndpoint } from './voter-set.ts';

interface PendingChange {
  /** Token of the request; null once it has a response. */
  token: number | null;
  /** When the request times out; the change itself may still be committed. */
  readonly deadlineMs: number;
  /** Offset of the new voters record; null until it is written. */
  lastOffset: number | null;
}

/** A voter addition: the leader requests the voter's supported versions first, then writes the new voter set. */
export interface PendingAddition extends PendingChange {
  readonly kind: 'add';
  readonly voterKey: ReplicaKey;
  readonly endpoints: readonly VoterEndpoint[];
  readonly ackWhenCommitted: boolean;
  isWritten: boolean;
}

interface PendingRemoval extends PendingChange {
  readonly kind: 'remove';
  isWritten: boolean;
}

export type PendingVoterChange = PendingAddition | PendingRemoval;
