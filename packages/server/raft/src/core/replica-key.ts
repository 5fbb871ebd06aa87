/**
 * Identity of a replica: its node ID and the ID of the directory that holds its log. A node with a new disk is a new
 * replica.
 *
 * Source: org.apache.kafka.raft.ReplicaKey; KIP-853.
 */
import { type Uuid, ZERO_UUID } from '@skarab/base';

/** A replica; `directoryId` is null if unknown (static quorums). */
export interface ReplicaKey {
  readonly id: number;
  readonly directoryId: Uuid | null;
}

/** Creates the key from the fields of a message, where the zero UUID stands for no directory. */
export function replicaKey(id: number, directoryId: Uuid): ReplicaKey {
  return { id, directoryId: directoryId === ZERO_UUID ? null : directoryId };
}

export function isSameReplica(a: ReplicaKey, b: ReplicaKey): boolean {
  return a.id === b.id && a.directoryId === b.directoryId;
}

/**
 * Whether `known` identifies `replica`. If `known` has no directory ID, it matches any replica with the same node ID.
 */
export function matchesReplica(known: ReplicaKey, replica: ReplicaKey): boolean {
  return known.id === replica.id && (known.directoryId === null || known.directoryId === replica.directoryId);
}
