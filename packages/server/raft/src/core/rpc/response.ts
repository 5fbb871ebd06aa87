/**
 * Passes each response to the handler of its API. Responses to requests that were abandoned are ignored.
 * Source: KafkaRaftClient (handleResponse).
 */
import { ApiKey, ErrorCode } from '@skarab/protocol';
import type { Quorum } from '../quorum.ts';
import type { RaftInput, RequestFailure } from '../raft-input.ts';
import type { NodeAddress, RaftResponse } from '../raft-messages.ts';
import { handleFetchResponse } from './01-fetch.ts';
import { handleVoteResponse } from './52-vote.ts';
import { handleBeginQuorumEpochResponse } from './53-begin-quorum-epoch.ts';
import { handleEndQuorumEpochResponse } from './54-end-quorum-epoch.ts';
import { handleFetchSnapshotResponse } from './59-fetch-snapshot.ts';
import { handleApiVersionsResponse } from './80-add-raft-voter.ts';
import { handleUpdateRaftVoterResponse } from './82-update-raft-voter.ts';
import type { Outcome } from './current-leader.ts';

/** Delay before the first follower starts an election after its leader's process has ended. */
const LEADER_GONE_DELAY_MS = 50;
/**
 * Followers start their elections one after the other, with this delay between them. The delay is longer than an
 * election takes, so that the followers do not split the votes.
 */
const ELECTION_STAGGER_MS = 70;

/**
 * Handles a response. If `failure` is set, the request failed in transit, and `response` is an error response that was
 * created locally.
 */
export function handleResponse(
  quorum: Quorum,
  { requestId, source, response, failure }: Extract<RaftInput, { kind: 'response' }>,
): void {
  const { connections, nowMs } = quorum;
  if (!connections.isExpected(source, requestId)) return;
  trackLeader(quorum, source, isAbsent(response, failure));
  const outcome = outcomeOf(quorum, response, source);
  connections.onResponse(source, requestId, outcome === 'retry', nowMs);
}

/**
 * Whether the node's process has ended or is about to end. A refused connection proves this, but a broken connection
 * doesn't.
 */
function isAbsent({ message }: RaftResponse, failure: RequestFailure | null): boolean {
  if (failure !== null) return failure === 'refused';
  return 'errorCode' in message && message.errorCode === ErrorCode.BROKER_NOT_AVAILABLE;
}

/** Tracks whether the leader's process has ended, so that a follower doesn't wait for the whole fetch timeout. */
function trackLeader({ role, nowMs, local, history }: Quorum, { nodeId }: NodeAddress, isAbsent: boolean): void {
  if (role.kind !== 'follower' || role.leaderId !== nodeId) return;
  const before = history.voters.ids.filter((id) => id !== nodeId && id < local.key.id).length;
  if (isAbsent) role.onLeaderRefused(nowMs, LEADER_GONE_DELAY_MS + before * ELECTION_STAGGER_MS);
  else role.onLeaderReachable();
}

function outcomeOf(quorum: Quorum, response: RaftResponse, source: NodeAddress): Outcome {
  switch (response.apiKey) {
    case ApiKey.FETCH:
      return handleFetchResponse(quorum, response.message);
    case ApiKey.VOTE:
      return handleVoteResponse(quorum, response.message, source);
    case ApiKey.BEGIN_QUORUM_EPOCH:
      return handleBeginQuorumEpochResponse(quorum, response.message);
    case ApiKey.END_QUORUM_EPOCH:
      return handleEndQuorumEpochResponse(quorum, response.message, source);
    case ApiKey.FETCH_SNAPSHOT:
      return handleFetchSnapshotResponse(quorum, response.message);
    case ApiKey.API_VERSIONS:
      return handleApiVersionsResponse(quorum, response.message, source);
    case ApiKey.ADD_RAFT_VOTER:
      return onAutoJoinResponse(quorum, response.message.errorCode, ErrorCode.DUPLICATE_VOTER);
    case ApiKey.REMOVE_RAFT_VOTER:
      return onAutoJoinResponse(quorum, response.message.errorCode, ErrorCode.VOTER_NOT_FOUND);
    case ApiKey.UPDATE_RAFT_VOTER:
      return handleUpdateRaftVoterResponse(quorum, response.message);
  }
}

/**
 * Handles the response to an auto-join request, with which this node adds itself as a voter or removes the voter entry
 * of its old disk. `alreadyDone` is the error code that means that the change was already made.
 */
function onAutoJoinResponse({ role, nowMs }: Quorum, errorCode: ErrorCode, alreadyDone: ErrorCode): Outcome {
  const isDone = errorCode === ErrorCode.NONE || errorCode === ErrorCode.REQUEST_TIMED_OUT || errorCode === alreadyDone;
  if (!isDone || role.kind !== 'follower') return 'backOff';
  role.onVotersUpdated(nowMs);
  return 'retry';
}
