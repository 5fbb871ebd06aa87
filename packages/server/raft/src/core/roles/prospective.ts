/**
 * Prospective candidate: requests pre-votes, so that it does not start a new epoch for an election that it could not
 * win.
 *
 * Source: org.apache.kafka.raft.ProspectiveState; KIP-996.
 */
import { EpochElection } from '../epoch-election.ts';
import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint, VoterSet } from '../voter-set.ts';
import type { RoleBase } from './role-base.ts';
import { canGrantVoteWithoutLeader } from './unattached.ts';

/** The leader, vote and other per-epoch fields that a prospective candidate carries over from its previous role. */
type EpochState = Omit<RoleBase, 'canGrantVote'>;

export class ProspectiveRole implements RoleBase {
  readonly kind = 'prospective';
  readonly epoch: number;
  readonly leaderId: number | null;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  readonly votedKey: ReplicaKey | null;
  readonly election: EpochElection;
  readonly electionDeadlineMs: number;

  constructor(known: EpochState, voters: VoterSet, localId: number, electionDeadlineMs: number) {
    this.epoch = known.epoch;
    this.leaderId = known.leaderId;
    this.leaderEndpoints = known.leaderEndpoints;
    this.votedKey = known.votedKey;
    this.election = new EpochElection(voters, localId);
    this.electionDeadlineMs = electionDeadlineMs;
  }

  canGrantVote(replica: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean {
    return canGrantVoteWithoutLeader(this, replica, isUpToDate, isPreVote);
  }
}
