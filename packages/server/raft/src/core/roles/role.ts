/**
 * The roles of a replica in the quorum.
 *
 * - A replica starts as unattached. It becomes a follower when it learns of a leader.
 * - An unattached voter becomes prospective after a timeout. A following voter does so when its fetches time out.
 * - A prospective voter becomes a candidate when a majority grants its pre-vote. If it loses the pre-vote, it becomes
 *   unattached or a follower again.
 * - A candidate becomes the leader when a majority votes for it. After a timeout, it becomes prospective again.
 * - A leader that gives up becomes resigned, and later unattached in the next epoch.
 *
 * A replica in any role that sees a higher epoch becomes unattached, or a follower if that epoch's leader is known. A
 * former leader restarts as resigned, so it cannot lead the same epoch twice. Observers are unattached or followers.
 * Source: org.apache.kafka.raft.QuorumState; KIP-595, KIP-996.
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
