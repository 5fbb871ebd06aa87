/**
 * The unattached role: the replica does not know the leader of its epoch, or the leader's address. It looks for the
 * leader through the bootstrap servers. It may already have voted in this epoch.
 *
 * Source: org.apache.kafka.raft.UnattachedState, QuorumState (unattachedOrProspectiveCanGrantVote).
 */
import { matchesReplica, type ReplicaKey } from '../replica-key.ts';
import type { RoleBase } from './role-base.ts';

export class UnattachedRole implements RoleBase {
  readonly kind = 'unattached';
  readonly leaderEndpoints = [];
  readonly epoch: number;
  readonly leaderId: number | null;
  readonly votedKey: ReplicaKey | null;
  /** The time at which this replica starts an election, if it is a voter. */
  readonly electionDeadlineMs: number;

  constructor(epoch: number, leaderId: number | null, votedKey: ReplicaKey | null, electionDeadlineMs: number) {
    this.epoch = epoch;
    this.leaderId = leaderId;
    this.votedKey = votedKey;
    this.electionDeadlineMs = electionDeadlineMs;
  }

  canGrantVote(replica: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean {
    return canGrantVoteWithoutLeader(this, replica, isUpToDate, isPreVote);
  }
}

/**
 * Returns whether an unattached or prospective replica may grant a vote. Such a replica votes at most once per epoch,
 * and does not vote if the epoch already has a leader.
 */
export function canGrantVoteWithoutLeader(
  role: { readonly leaderId: number | null; readonly votedKey: ReplicaKey | null },
  replica: ReplicaKey,
  isUpToDate: boolean,
  isPreVote: boolean,
): boolean {
  if (isPreVote) return isUpToDate;
  if (role.votedKey !== null) return matchesReplica(role.votedKey, replica);
  return role.leaderId === null && isUpToDate;
}
