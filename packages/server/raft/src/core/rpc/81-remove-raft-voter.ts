/**
 * RemoveRaftVoter: the leader writes a new voter set without the given voter. If the leader removes itself, it resigns
 * afterwards.
 *
 * With auto-join, a controller whose disk was replaced sends this request to remove the voter entry of its old disk.
 * Source: KafkaRaftClient (handleRemoveVoterRequest, handleRemoveVoterResponse), internals.RemoveVoterHandler; KIP-853,
 * KIP-1186.
 */
import { ZERO_UUID } from '@skarab/base';
import {
  ApiKey,
  ErrorCode,
  newRemoveRaftVoterRequest,
  newRemoveRaftVoterResponse,
  type RemoveRaftVoterRequest,
} from '@skarab/protocol';
import type { Quorum } from '../quorum.ts';
import type { RaftRequest, RaftResponse } from '../raft-messages.ts';
import { isSameReplica, type ReplicaKey, replicaKey } from '../replica-key.ts';
import { voterChangeRejection, voterChangeResponse, writeVoters } from '../voter-change.ts';
import { describeReplica } from './kafka-messages.ts';

/** Handles a request. Returns null if it has started to remove the voter, in which case the response follows later. */
export function handleRemoveRaftVoterRequest(
  quorum: Quorum,
  request: RemoveRaftVoterRequest,
  token: number,
): RaftResponse | null {
  const reject = (errorCode: ErrorCode, message: string) => voterChangeResponse('remove', errorCode, message);
  const { clusterId, config } = quorum.options;
  if (!quorum.isClusterId(request.clusterId)) {
    const message = `The given id "${request.clusterId}" doesn't match the cluster id "${clusterId}"`;
    return reject(ErrorCode.INCONSISTENT_CLUSTER_ID, message);
  }

  const error = quorum.leaderRequestError(quorum.epoch);
  const { role, history, nowMs } = quorum;
  if (error !== ErrorCode.NONE || role.kind !== 'leader') {
    // Kafka sends no message with this error.
    const message = newRemoveRaftVoterResponse({ errorCode: error, errorMessage: null });
    return { apiKey: ApiKey.REMOVE_RAFT_VOTER, message };
  }

  const voterKey = replicaKey(request.voterId, request.voterDirectoryId);
  if (voterKey.id < 0 || voterKey.directoryId === null) {
    return reject(ErrorCode.INVALID_REQUEST, "Remove voter request didn't include a valid voter");
  }

  const rejection = voterChangeRejection(quorum, role, 'removing');
  if (rejection !== null) return reject(rejection.errorCode, rejection.message);

  const { voters } = history;
  const known = voters.get(voterKey.id);
  if (known === undefined || !isSameReplica(known.key, voterKey) || voters.size === 1) {
    const keys = [...voters].map(({ key }) => describeReplica(key)).join(', ');
    const message = `Cannot remove voter ${describeReplica(voterKey)} from the set of voters [${keys}]`;
    return reject(ErrorCode.VOTER_NOT_FOUND, message);
  }

  role.pendingChange = {
    kind: 'remove',
    token,
    deadlineMs: nowMs + config.requestTimeoutMs,
    isWritten: false,
    lastOffset: null,
  };
  writeVoters(quorum, role.pendingChange, voters.without(voterKey.id));
  return null;
}

export function buildRemoveRaftVoterRequest({ options }: Quorum, voter: ReplicaKey): RaftRequest {
  const message = newRemoveRaftVoterRequest({
    clusterId: options.clusterId,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId ?? ZERO_UUID,
  });
  return { apiKey: ApiKey.REMOVE_RAFT_VOTER, message };
}
