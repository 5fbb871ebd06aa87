/**
 * The roles of a replica in the quorum.
 *
 *                     ┌────────────── election lost, timeout ──────────────┐
 *                     ▼                                                    │
 *     start ─▶ unattached ──timeout──▶ prospective ──pre-votes──▶ candidate ──votes──▶ leader ──▶ resigned
 *                     │ ▲                   ▲  ▲                                                      │
 *               leader│ │higher epoch       │  └────────── timeout ── candidate                       │
 *                     ▼ │                   │                                  unattached (next epoch)◀┘
 *                  follower ──fetch timeout─┘
 *
 * A higher epoch turns any role into unattached, or into follower if its leader is known. A former leader restarts as resigned, so it cannot
 * lead the same epoch twice. Observers are unattached or followers. Source: org.apache.kafka.raft.QuorumState; KIP-595, KIP-996.
 */
import type { ElectionState } from '../election-state.ts';
import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint } from '../voter-set.ts';
import type { CandidateRole } from './candidate.ts';
import type { FollowerRole } from './follower.ts';
import type { LeaderRole } from './leader.ts';
import type { ProspectiveRole } from './prospective.ts';
import type { ResignedRole } from './resigned.ts';
import type { UnattachedRole } from './unattached.ts';

export interface RoleBase {
  readonly epoch: number;
  /** The leader of this epoch, possibly this replica; null if unknown. */
  readonly leaderId: number | null;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  /** The replica that this one voted for in this epoch, where that must survive a restart. */
  readonly votedKey: ReplicaKey | null;
  /** Whether to grant `replica` a vote; `isUpToDate` tells whether its log is at least as long as the local one. */
  canGrantVote(replica: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean;
}

export type Role = UnattachedRole | ProspectiveRole | CandidateRole | FollowerRole | LeaderRole | ResignedRole;

export type RoleKind = Role['kind'];

/** The part of a role that must survive a restart. */
export function electionOf({ epoch, leaderId, votedKey }: Role): ElectionState {
  return { epoch, leaderId, votedKey };
}
