/**
 * What a resigned leader does when it is polled: it announces its resignation to the voters. After a timeout, it moves
 * on to the next epoch.
 * Source: pollResigned.
 */
import type { Quorum } from '../quorum.ts';
import type { ResignedRole } from '../roles/resigned.ts';
import { buildEndQuorumEpochRequest } from '../rpc/54-end-quorum-epoch.ts';
import { sendWhenReady } from './sending.ts';

/** Returns when to poll next. */
export function pollResigned(quorum: Quorum, role: ResignedRole): number {
  const { nowMs, shutdownDeadlineMs } = quorum;
  let nextMs = shutdownDeadlineMs ?? role.electionDeadlineMs;
  for (const id of role.unacknowledgedVoterIds) {
    const address = quorum.voterAddress(id);
    if (address === null) continue;
    nextMs = Math.min(
      nextMs,
      sendWhenReady(quorum, address, () => buildEndQuorumEpochRequest(quorum, role)),
    );
  }

  if (shutdownDeadlineMs !== null) return nextMs;
  if (quorum.isOnlyVoter) {
    // No other replica can be elected, so this replica starts an election immediately, in a new epoch.
    quorum.becomeProspective();
    return nowMs;
  }

  if (role.electionDeadlineMs <= nowMs) {
    // Move to the next epoch, because other replicas may still consider this replica the leader of the current epoch.
    quorum.becomeUnattached(role.epoch + 1);
    return nowMs;
  }

  return nextMs;
}
