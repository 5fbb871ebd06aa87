/**
 * Moves partitions between brokers, and elects their leaders.
 */
import { partitionName, type TopicPartition } from '@skarab/base';
import {
  alterPartitionReassignmentsApi,
  ErrorCode,
  electLeadersApi,
  listPartitionReassignmentsApi,
} from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { partitionIndex, partitionOutcomes, topicsOf } from './partition-lists.ts';
import { errorIn } from './response-errors.ts';

/** The new replicas of a partition. */
export interface Reassignment extends TopicPartition {
  /** The brokers that the partition should have, the preferred leader first; null cancels a reassignment. */
  readonly replicas: readonly number[] | null;
}

/** A reassignment that is in progress. */
export interface OngoingReassignment extends TopicPartition {
  /**
   * All replicas while the reassignment runs. The list includes the replicas that are being added and the replicas that
   * are being removed.
   */
  readonly replicas: readonly number[];
  /** The IDs of the brokers that get a replica. */
  readonly addingReplicas: readonly number[];
  /** The IDs of the brokers that lose their replica when the reassignment is complete. */
  readonly removingReplicas: readonly number[];
}

/** The options of `Admin.alterPartitionReassignments`. */
export interface ReassignmentOptions {
  /** Whether a reassignment may change the number of replicas. Default: true. */
  readonly allowReplicationFactorChange?: boolean | undefined;
}

/** PREFERRED elects the first replica. UNCLEAN elects a replica that is not in sync, and can lose records. */
export type ElectionType = 'PREFERRED' | 'UNCLEAN';

const ELECTION_TYPES: readonly ElectionType[] = ['PREFERRED', 'UNCLEAN'];

/** Starts or cancels reassignments, and returns the outcome of each partition. */
export async function alterReassignments(
  access: AdminCluster,
  reassignments: readonly Reassignment[],
  { allowReplicationFactorChange = true }: ReassignmentOptions = {},
): Promise<Outcomes<true>> {
  const request = {
    allowReplicationFactorChange,
    timeoutMs: access.requestTimeoutMs,
    topics: topicsOf(reassignments, ({ partition, replicas }) => {
      return { partitionIndex: partition, replicas: replicas && [...replicas] };
    }),
  };
  const { responses } = await access.call(alterPartitionReassignmentsApi, request);
  return partitionOutcomes(responses, () => true as const);
}

/** Returns the reassignments in progress. `partitions` limits the result to these partitions. */
export async function listReassignments(
  access: AdminCluster,
  partitions?: readonly TopicPartition[],
): Promise<OngoingReassignment[]> {
  const wanted = partitions && topicsOf(partitions, partitionIndex);
  const request = {
    timeoutMs: access.requestTimeoutMs,
    topics: wanted?.map(({ name, partitions: partitionIndexes }) => ({ name, partitionIndexes })) ?? null,
  };
  const { topics } = await access.call(listPartitionReassignmentsApi, request);
  return topics.flatMap(({ name: topic, partitions: ongoing }) =>
    ongoing.map(({ partitionIndex: partition, replicas, addingReplicas, removingReplicas }) => {
      return { topic, partition, replicas, addingReplicas, removingReplicas };
    }),
  );
}

/**
 * Elects leaders, and returns whether each partition's leader has changed. Without `partitions`, covers all partitions
 * that need an election.
 */
export async function electLeaders(
  access: AdminCluster,
  type: ElectionType,
  partitions?: readonly TopicPartition[],
): Promise<Outcomes<boolean>> {
  const wanted = partitions && topicsOf(partitions, partitionIndex);
  const request = {
    electionType: ELECTION_TYPES.indexOf(type),
    timeoutMs: access.requestTimeoutMs,
    topicPartitions: wanted?.map(({ name: topic, partitions: indexes }) => ({ topic, partitions: indexes })) ?? null,
  };
  const { replicaElectionResults } = await access.call(electLeadersApi, request);

  return new Map(
    replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map((result) => {
        const isNeeded = result.errorCode !== ErrorCode.ELECTION_NOT_NEEDED;
        return [
          partitionName({ topic, partition: result.partitionId }),
          isNeeded ? (errorIn(result) ?? true) : false,
        ] as const;
      }),
    ),
  );
}
