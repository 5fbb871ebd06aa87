/**
 * The quorum of controllers that stores the cluster's metadata.
 */
import type { Uuid } from '@skarab/base';
import {
  addRaftVoterApi,
  type DescribeQuorumResponseReplicaState,
  describeQuorumApi,
  newAddRaftVoterRequest,
  removeRaftVoterApi,
} from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import { checkResponse } from './response-errors.ts';

/** A listener at which a controller can be reached. */
export interface VoterEndpoint {
  /** The name of the listener. */
  readonly name: string;
  /** The host name or IP address that other nodes connect to. */
  readonly host: string;
  /** The TCP port that other nodes connect to. */
  readonly port: number;
}

/** A voter or observer of the metadata quorum, and how far it has replicated the log. */
export interface QuorumReplica {
  /** The `node.id` of the controller or broker. */
  readonly nodeId: number;
  /** The ID of the replica's metadata directory. All zeros if unknown. */
  readonly directoryId: Uuid;
  /** The offset after the last record that the replica has, as far as the leader knows. It is -1 if unknown. */
  readonly logEndOffset: number;
  /**
   * When the replica last fetched from the leader. Both timestamps are in milliseconds since the epoch, and undefined
   * if unknown.
   */
  readonly lastFetchTimestamp: number | undefined;
  /**
   * When the replica last had all records of the leader, in milliseconds since the epoch. It is undefined if unknown.
   */
  readonly lastCaughtUpTimestamp: number | undefined;
}

/** The result of `Admin.describeMetadataQuorum`. */
export interface QuorumDescription {
  /** The node ID of the active controller. */
  readonly leaderId: number;
  /** The epoch in which the leader was elected. It grows with each election. */
  readonly leaderEpoch: number;
  /** The offset after the last record that a majority of the voters has stored. */
  readonly highWatermark: number;
  /** The controllers that elect the leader, including the leader itself. */
  readonly voters: readonly QuorumReplica[];
  /** The nodes that replicate the log without a vote, such as brokers. */
  readonly observers: readonly QuorumReplica[];
  /** The listeners at which each voter can be reached. */
  readonly nodes: readonly { readonly nodeId: number; readonly endpoints: readonly VoterEndpoint[] }[];
}

/** Identifies a voter of the metadata quorum. */
export interface Voter {
  /** The `node.id` of the controller. */
  readonly nodeId: number;
  /** The `directory.id` from `meta.properties` in the voter's metadata directory. */
  readonly directoryId: Uuid;
  /** If set, the change fails unless the cluster has this ID. */
  readonly clusterId?: string | undefined;
}

/** A controller to add to the voters, with the listeners at which the other nodes reach it. */
export interface NewVoter extends Voter {
  /** The controller's listeners. One of them must have the name of the listener that the leader uses. */
  readonly endpoints: readonly VoterEndpoint[];
}

const METADATA_TOPIC = '__cluster_metadata';

/** Returns the leader, voters and observers of the metadata quorum. */
export async function describeQuorum(access: AdminCluster): Promise<QuorumDescription> {
  const request = {
    topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }],
  };
  const { topics, nodes } = await access.call(describeQuorumApi, request);
  const partition = topics[0]!.partitions[0]!;
  checkResponse(partition.errorCode, partition.errorMessage);
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = partition;

  return {
    leaderId,
    leaderEpoch,
    highWatermark: Number(highWatermark),
    voters: currentVoters.map(replicaOf),
    observers: observers.map(replicaOf),
    nodes: nodes.map(({ nodeId, listeners }) => ({
      nodeId,
      endpoints: listeners.map(({ name, host, port }) => ({ name, host, port })),
    })),
  };
}

function replicaOf(state: DescribeQuorumResponseReplicaState): QuorumReplica {
  const { replicaId: nodeId, replicaDirectoryId: directoryId, logEndOffset } = state;
  const timeOf = (timestamp: bigint): number | undefined => (timestamp < 0n ? undefined : Number(timestamp));
  return {
    nodeId,
    directoryId,
    logEndOffset: Number(logEndOffset),
    lastFetchTimestamp: timeOf(state.lastFetchTimestamp),
    lastCaughtUpTimestamp: timeOf(state.lastCaughtUpTimestamp),
  };
}

/** Adds a controller to the voters of the metadata quorum. */
export async function addVoter(access: AdminCluster, voter: NewVoter): Promise<void> {
  const request = newAddRaftVoterRequest({
    clusterId: voter.clusterId ?? null,
    voterId: voter.nodeId,
    voterDirectoryId: voter.directoryId,
    listeners: [...voter.endpoints],
    timeoutMs: access.requestTimeoutMs,
  });
  await access.call(addRaftVoterApi, request);
}

/** Removes a controller from the voters of the metadata quorum. */
export async function removeVoter(access: AdminCluster, voter: Voter): Promise<void> {
  const { clusterId = null, nodeId: voterId, directoryId: voterDirectoryId } = voter;
  const request = { clusterId, voterId, voterDirectoryId };
  await access.call(removeRaftVoterApi, request);
}
