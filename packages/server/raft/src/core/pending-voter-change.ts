/**
 * An addition or removal of a voter that the leader has begun, but that is not committed yet. Only one change can be
 * pending at a time.
 *
 * Source: org.apache.kafka.raft.internals.AddVoterHandlerState, RemoveVoterHandlerState; KIP-853.
 */
import type { ReplicaKey } from './replica-key.ts';
import type { VoterEndpoint } from './voter-set.ts';

interface PendingChange {
  /** The token of the request that started the change; null once the request has received its response. */
  token: number | null;
  /** When the request times out; the change itself may still be committed. */
  readonly deadlineMs: number;
  /** Offset of the new voters record; null until it is written. */
  lastOffset: number | null;
}

/**
 * A voter addition. The leader first asks the new voter for its supported versions, and then writes the new voter set.
 */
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
