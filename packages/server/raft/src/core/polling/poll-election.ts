/**
 * What a prospective or candidate replica does when it is polled: it requests the outstanding votes.
 * Source: pollProspective, pollCandidate.
 */
import type { Quorum } from '../quorum.ts';
import type { CandidateRole } from '../roles/candidate.ts';
import type { ProspectiveRole } from '../roles/prospective.ts';
import { buildVoteRequest, leaveProspective } from '../rpc/52-vote.ts';
import { sendWhenReady } from './sending.ts';

/** Returns when to poll next. */
export function pollElection(quorum: Quorum, role: ProspectiveRole | CandidateRole): number {
  const { nowMs, shutdownDeadlineMs } = quorum;
  if (shutdownDeadlineMs !== null) return Math.min(requestVotes(quorum, role), shutdownDeadlineMs);
  if (role.electionDeadlineMs > nowMs) return Math.min(requestVotes(quorum, role), role.electionDeadlineMs);
  if (role.kind === 'prospective' || !quorum.mayStartElection) endElection(quorum, role);
  else quorum.becomeProspective();
  return nowMs;
}

function endElection(quorum: Quorum, role: ProspectiveRole | CandidateRole): void {
  if (role.kind === 'prospective') leaveProspective(quorum);
  else quorum.becomeUnattached(role.epoch + 1);
}

function requestVotes(quorum: Quorum, { election, kind }: ProspectiveRole | CandidateRole): number {
  let nextMs = Number.POSITIVE_INFINITY;
  if (election.isRejected) return nextMs;
  for (const voter of election.unrecordedVoters) {
    const address = quorum.voterAddress(voter.id);
    if (address === null) continue;
    const readyMs = sendWhenReady(quorum, address, () => buildVoteRequest(quorum, voter, kind === 'prospective'));
    nextMs = Math.min(nextMs, readyMs);
  }
  return nextMs;
}
