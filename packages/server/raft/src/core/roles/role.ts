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
import type { CandidateRole } from './candidate.ts';
import type { FollowerRole } from './follower.ts';
import type { LeaderRole } from './leader.ts';
import type { ProspectiveRole } from './prospective.ts';
import type { ResignedRole } from './resigned.ts';
import type { UnattachedRole } from './unattached.ts';

export type Role = UnattachedRole | ProspectiveRole | CandidateRole | FollowerRole | LeaderRole | ResignedRole;

export type RoleKind = Role['kind'];

/** The part of a role that must survive a restart. */
export function electionOf({ epoch, leaderId, votedKey }: Role): ElectionState {
  return { epoch, leaderId, votedKey };
}
