/**
 * What a follower does when it is polled: it sends one fetch at a time. A voter whose fetches fail for too long starts
 * an election.
 *
 * A fetch tells the leader which offset this replica has reached, so a voter fetches only after its log is flushed. The
 * follower also keeps its entry in the voter set up to date.
 * Source: KafkaRaftClient (pollFollower…, maybeSendFetchToBestNode); KIP-853, KIP-1186.
 */
import { addressOf } from '../endpoints.ts';
import type { Quorum } from '../quorum.ts';
import type { NodeAddress, RaftRequest } from '../raft-messages.ts';
import type { FollowerRole } from '../roles/follower.ts';
import { buildFetchRequest } from '../rpc/01-fetch.ts';
import { buildFetchSnapshotRequest } from '../rpc/59-fetch-snapshot.ts';
import { buildAddRaftVoterRequest } from '../rpc/80-add-raft-voter.ts';
import { buildRemoveRaftVoterRequest } from '../rpc/81-remove-raft-voter.ts';
import { buildUpdateRaftVoterRequest } from '../rpc/82-update-raft-voter.ts';
import { findLeader, sendWhenReady } from './sending.ts';

/** Returns when to poll next. */
export function pollFollower(quorum: Quorum, role: FollowerRole): number {
  if (role.leaderHighWatermark !== null) followHighWatermark(quorum, role.leaderHighWatermark);
  const { nowMs, mayStartElection } = quorum;
  if (quorum.shutdownDeadlineMs !== null) return quorum.shutdownDeadlineMs;
  if (mayStartElection && role.startsElectionAtMs <= nowMs) {
    quorum.becomeProspective();
    return nowMs;
  }

  const startsElectionAtMs = mayStartElection ? role.startsElectionAtMs : Number.POSITIVE_INFINITY;
  const leader = addressOf(role.leaderId, role.leaderEndpoints, quorum.options.listener);
  if (leader === null) return Math.min(findLeader(quorum), startsElectionAtMs);

  if (role.updateVotersAtMs <= nowMs) {
    const request = voterRequest(quorum, role);
    if (request !== null) {
      const readyMs = sendWhenReady(quorum, leader, () => {
        role.onVotersUpdated(nowMs);
        return request;
      });
      return Math.min(readyMs, startsElectionAtMs);
    }
    role.onVotersUpdated(nowMs);
  }

  return Math.min(fetch(quorum, role, leader), startsElectionAtMs, role.updateVotersAtMs);
}

function followHighWatermark(quorum: Quorum, leaderHighWatermark: number): void {
  quorum.advanceHighWatermark(Math.min(leaderHighWatermark, quorum.log.endOffset));
  if (!quorum.hasLostRecords || quorum.durableOffset < leaderHighWatermark) return;
  quorum.hasLostRecords = false;
  quorum.emit({ kind: 'reportCaughtUp' });
}

/** Returns the request that would correct this replica's entry in the voter set, or null. */
function voterRequest(quorum: Quorum, role: FollowerRole): RaftRequest | null {
  const { history, local, options, isVoter } = quorum;
  const { voters, kraftVersion } = history;
  if (isVoter) {
    const needsUpdate = kraftVersion >= 1 ? voters.needsUpdate(local) : !role.hasUpdatedLeader;
    return needsUpdate ? buildUpdateRaftVoterRequest(quorum) : null;
  }
  if (kraftVersion < 1 || !options.canBecomeVoter || !options.config.autoJoin) return null;
  const former = voters.get(local.key.id);
  return former === undefined ? buildAddRaftVoterRequest(quorum) : buildRemoveRaftVoterRequest(quorum, former.key);
}

/**
 * Fetches from the leader. If the leader does not respond, fetches from the bootstrap servers instead, which may know a
 * newer leader.
 */
function fetch(quorum: Quorum, role: FollowerRole, leader: NodeAddress): number {
  const { connections, nowMs } = quorum;
  if (connections.hasTimedOut(leader, nowMs)) {
    connections.reset(leader);
    return findLeader(quorum);
  }
  if (connections.isBackingOff(leader, nowMs)) {
    const readyMs = connections.readyAtMs(leader, nowMs);
    // After the leader has refused a connection, a voter tries the leader again instead of asking the bootstrap
    // servers. That quickly shows whether the leader's process has ended.
    return role.isLeaderSuspect && quorum.mayStartElection ? readyMs : Math.min(findLeader(quorum), readyMs);
  }
  const waitingUntilMs = connections.waitingUntilMs(nowMs);
  if (waitingUntilMs !== null) return waitingUntilMs;
  if (!quorum.mayFetch) return Number.POSITIVE_INFINITY;
  const { fetchingSnapshot } = role;
  return sendWhenReady(quorum, leader, () =>
    fetchingSnapshot === null ? buildFetchRequest(quorum) : buildFetchSnapshotRequest(quorum, fetchingSnapshot),
  );
}
