/**
 * What the leader does when it is polled:
 * - It completes parked fetches.
 * - It announces its epoch to voters that do not fetch.
 * - It resigns if a majority has stopped fetching.
 *
 * Source: KafkaRaftClient (pollLeader, maybeSendBeginQuorumEpochRequests).
 */
import type { Quorum } from '../quorum.ts';
import type { LeaderRole } from '../roles/leader.ts';
import { completeParkedFetches } from '../rpc/01-fetch.ts';
import { buildBeginQuorumEpochRequest } from '../rpc/53-begin-quorum-epoch.ts';
import { expireVoterChange } from '../voter-change.ts';
import { sendWhenReady } from './sending.ts';

/** Returns when to poll next. */
export function pollLeader(quorum: Quorum, role: LeaderRole): number {
  const { nowMs } = quorum;
  const isShuttingDown = quorum.shutdownDeadlineMs !== null && !quorum.isOnlyVoter;
  if (isShuttingDown || role.isResignRequested || role.checkQuorumDeadlineMs <= nowMs) {
    quorum.becomeResigned(role.successors());
    return nowMs;
  }
  completeParkedFetches(quorum);
  const changeMs = expireVoterChange(quorum, role);
  const beginMs = announceEpoch(quorum, role);
  return Math.min(changeMs, beginMs, role.checkQuorumDeadlineMs, quorum.parked.nextDeadlineMs);
}

function announceEpoch(quorum: Quorum, role: LeaderRole): number {
  const { nowMs } = quorum;
  if (role.beginQuorumAtMs <= nowMs) {
    for (const voter of role.unawareVoters(nowMs)) {
      const address = quorum.voterAddress(voter.id);
      if (address !== null) sendWhenReady(quorum, address, () => buildBeginQuorumEpochRequest(quorum, voter));
    }
    role.onEpochAnnounced(nowMs);
  }
  return role.beginQuorumAtMs;
}
