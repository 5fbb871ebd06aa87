/**
 * BeginQuorumEpoch: a new leader announces its epoch to voters that don't fetch from it.
 *
 * Source: KafkaRaftClient (handleBeginQuorumEpochRequest, handleBeginQuorumEpochResponse); KIP-595, KIP-853.
 */
import { ZERO_UUID } from '@skarab/base';
import {
  ApiKey,
  type BeginQuorumEpochRequest,
  type BeginQuorumEpochResponse,
  ErrorCode,
  newBeginQuorumEpochRequest,
  newBeginQuorumEpochRequestPartitionData,
  newBeginQuorumEpochResponse,
} from '@skarab/protocol';
import { CLUSTER_METADATA_TOPIC } from '../describe-quorum.ts';
import { endpointsOf } from '../endpoints.ts';
import type { Quorum } from '../quorum.ts';
import type { RaftRequest, RequestContext } from '../raft-messages.ts';
import { type ReplicaKey, replicaKey } from '../replica-key.ts';
import { contradicts, epochResponse, followIfNewer, handleCommonResponse, type Outcome } from './current-leader.ts';
import { onlyPartition } from './only-partition.ts';

export function handleBeginQuorumEpochRequest(
  quorum: Quorum,
  request: BeginQuorumEpochRequest,
  context: RequestContext,
): BeginQuorumEpochResponse {
  if (!quorum.isClusterId(request.clusterId)) {
    return newBeginQuorumEpochResponse({ errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID });
  }
  const partition = onlyPartition(request.topics);
  if (partition === null) return newBeginQuorumEpochResponse({ errorCode: ErrorCode.INVALID_REQUEST });
  const { leaderId, leaderEpoch } = partition;
  const error = quorum.voterRequestError(leaderId, leaderEpoch);
  if (error !== ErrorCode.NONE) return epochResponse(quorum, context, error);
  const leader = { leaderId, epoch: leaderEpoch, endpoints: request.leaderEndpoints };
  if (contradicts(quorum, leader)) return epochResponse(quorum, context, ErrorCode.INVALID_REQUEST);
  followIfNewer(quorum, leader);
  const isAddressee = quorum.isAddressee(replicaKey(request.voterId, partition.voterDirectoryId));
  return epochResponse(quorum, context, isAddressee ? ErrorCode.NONE : ErrorCode.INVALID_VOTER_KEY);
}

export function handleBeginQuorumEpochResponse(quorum: Quorum, response: BeginQuorumEpochResponse): Outcome {
  const partition = response.errorCode === ErrorCode.NONE ? onlyPartition(response.topics) : null;
  if (partition === null) return 'backOff';
  const { leaderId, leaderEpoch, errorCode } = partition;
  const endpoints = endpointsOf(response.nodeEndpoints, leaderId, quorum.options.listener);
  const outcome = handleCommonResponse(quorum, errorCode, { leaderId, epoch: leaderEpoch, endpoints });
  return outcome ?? (errorCode === ErrorCode.NONE ? 'retry' : 'backOff');
}

export function buildBeginQuorumEpochRequest(quorum: Quorum, voter: ReplicaKey): RaftRequest {
  const { key, endpoints } = quorum.local;
  const partition = newBeginQuorumEpochRequestPartitionData({
    leaderEpoch: quorum.epoch,
    leaderId: key.id,
    voterDirectoryId: voter.directoryId ?? ZERO_UUID,
  });
  const message = newBeginQuorumEpochRequest({
    clusterId: quorum.options.clusterId,
    voterId: voter.id,
    topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [partition] }],
    leaderEndpoints: endpoints.map(({ name, host, port }) => ({ name, host, port })),
  });
  return { apiKey: ApiKey.BEGIN_QUORUM_EPOCH, message };
}
