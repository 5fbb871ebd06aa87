/**
 * Builds the DescribeQuorum response from the leader's state.
 *
 * Source: org.apache.kafka.raft.KafkaRaftClient (handleDescribeQuorumRequest), RaftUtil; KIP-595, KIP-836, KIP-853.
 */
import { ZERO_UUID } from '@skarab/base';
import {
  type DescribeQuorumRequest,
  type DescribeQuorumResponse,
  type DescribeQuorumResponseReplicaState,
  defaultErrorMessage,
  ErrorCode,
  newDescribeQuorumResponse,
  newDescribeQuorumResponsePartitionData,
} from '@skarab/protocol';
import type { ReplicaState } from './roles/replica-state.ts';
import type { Role } from './roles/role.ts';

/** Topic name of the metadata log. */
export const CLUSTER_METADATA_TOPIC = '__cluster_metadata';

/**
 * Describes the voters and observers. Returns a partition error if this node is not the leader, or if the request names
 * a partition other than the metadata log.
 */
export function describeQuorum(
  role: Role,
  localId: number,
  request: DescribeQuorumRequest,
  nowMs: number,
): DescribeQuorumResponse {
  const [topic, ...others] = request.topics;
  const isMetadataTopic = topic?.topicName === CLUSTER_METADATA_TOPIC && others.length === 0;
  if (!isMetadataTopic || topic.partitions.length !== 1 || topic.partitions[0]?.partitionIndex !== 0) {
    return failedQuorum(request, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  if (role.kind !== 'leader') return failedQuorum(request, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const stateOf = (state: ReplicaState) => describeReplica(state, localId, nowMs);
  const voters = [...role.voters];

  return newDescribeQuorumResponse({
    topics: [
      {
        topicName: CLUSTER_METADATA_TOPIC,
        partitions: [
          newDescribeQuorumResponsePartitionData({
            leaderId: localId,
            leaderEpoch: role.epoch,
            highWatermark: BigInt(role.highWatermark ?? -1),
            currentVoters: voters.map(stateOf),
            observers: [...role.observers(nowMs)].map(stateOf),
          }),
        ],
      },
    ],
    nodes: voters.map(({ key, endpoints }) => ({
      nodeId: key.id,
      listeners: endpoints.map(({ name, host, port }) => ({ name, host, port })),
    })),
  });
}

/** Returns `errorCode` for every requested partition. */
function failedQuorum(request: DescribeQuorumRequest, errorCode: ErrorCode): DescribeQuorumResponse {
  const topics = request.topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map(({ partitionIndex }) =>
      newDescribeQuorumResponsePartitionData({
        partitionIndex,
        errorCode,
        errorMessage: defaultErrorMessage(errorCode),
      }),
    ),
  }));
  return newDescribeQuorumResponse({ topics });
}

function describeReplica(state: ReplicaState, localId: number, nowMs: number): DescribeQuorumResponseReplicaState {
  // The leader is always caught up with itself.
  const isLeader = state.key.id === localId;
  return {
    replicaId: state.key.id,
    replicaDirectoryId: state.key.directoryId ?? ZERO_UUID,
    logEndOffset: BigInt(state.endOffset ?? -1),
    lastFetchTimestamp: BigInt(isLeader ? nowMs : state.lastFetchMs),
    lastCaughtUpTimestamp: BigInt(isLeader ? nowMs : state.lastCaughtUpMs),
  };
}
