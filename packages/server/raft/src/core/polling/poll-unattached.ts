/**
 * What a replica without a leader does when it is polled: it looks for a leader. If the replica is a voter, it starts
 * an election after a while.
 * Source: pollUnattached.
 */
import type { Quorum } from '../quorum.ts';
import type { UnattachedRole } from '../roles/unattached.ts';
import { findLeader } from './sending.ts';

/** Returns when to poll next. */
export function pollUnattached(quorum: Quorum, role: UnattachedRole): number {
  const { nowMs, shutdownDeadlineMs, mayStartElection } = quorum;
  if (shutdownDeadlineMs !== null) return shutdownDeadlineMs;
  if (mayStartElection && role.electionDeadlineMs <= nowMs) {
    quorum.becomeProspective();
    return nowMs;
  }
  const electionDeadlineMs = mayStartElection ? role.electionDeadlineMs : Number.POSITIVE_INFINITY;
  return Math.min(findLeader(quorum), electionDeadlineMs);
}
