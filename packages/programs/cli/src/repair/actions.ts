/** The changes that `skarab repair` makes. */
import { partitionName, type TopicPartition } from '@skarab/base';
import type { AdminCluster } from '@skarab/client/admin';
import { alterReplicaLogDirsApi, ErrorCode, electLeadersApi, errorName } from '@skarab/protocol';
import { DISCARD_REQUEST, designatedElections, mostComplete, type ReplicaReport } from '@skarab/protocol/repair';
import type { Survey, SurveyedPartition } from './survey.ts';

interface Outcome {
  /** Why the change was not made; absent if it was, or would be. */
  readonly error?: string | undefined;
}

export interface Election extends TopicPartition, Outcome {
  readonly leader?: ReplicaReport;
  readonly mayLoseRecords?: boolean;
}

export interface Deletion extends Outcome {
  readonly brokerId: number;
  readonly path: string;
}

export interface ElectionPolicy {
  readonly acceptsLoss: boolean;
  /** The only broker that may be elected. */
  readonly leader: number | undefined;
}

export function planElections({ partitions }: Survey, policy: ElectionPolicy): Election[] {
  return partitions.filter(({ leader }) => leader === null).map((partition) => planElection(partition, policy));
}

function planElection({ topic, partition, safeLeader, replicas }: SurveyedPartition, policy: ElectionPolicy): Election {
  const wanted = policy.leader ?? safeLeader;
  const leader = mostComplete(
    replicas.flatMap(({ brokerId, log }) => (log && brokerId === (wanted ?? brokerId) ? [log] : [])),
  );
  if (leader === undefined)
    return { topic, partition, error: `no replica${wanted === null ? '' : ` on broker ${wanted}`} responds` };

  const mayLoseRecords = leader.brokerId !== safeLeader;
  if (mayLoseRecords && !policy.acceptsLoss)
    return { topic, partition, error: 'an election may lose records, so it needs --accept-loss' };
  return { topic, partition, leader, mayLoseRecords };
}

/** Returns the elections with their outcomes. */
export async function elect(cluster: AdminCluster, elections: readonly Election[]): Promise<readonly Election[]> {
  const leaders = elections.flatMap(({ leader }) => leader ?? []);
  if (leaders.length === 0) return elections;

  const response = await cluster.send(electLeadersApi, designatedElections(leaders));
  const codes = new Map(
    response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map(({ partitionId: partition, errorCode }) => [partitionName({ topic, partition }), errorCode]),
    ),
  );
  return elections.map((one) => ({
    ...one,
    error: one.error ?? explain(codes.get(partitionName(one)) ?? response.errorCode),
  }));
}

export async function deleteQuarantined(
  cluster: AdminCluster,
  { brokerId, path, topic, partition }: Survey['quarantined'][number],
): Promise<Deletion> {
  const dirs = [{ path, topics: [{ name: topic, partitions: [partition] }] }];
  const { results } = await cluster.sendTo(brokerId, alterReplicaLogDirsApi, { dirs, ...DISCARD_REQUEST });
  return { brokerId, path, error: explain(results[0]!.partitions[0]!.errorCode) };
}

function explain(errorCode: ErrorCode): string | undefined {
  switch (errorCode) {
    case ErrorCode.NONE:
      return undefined;
    case ErrorCode.CLUSTER_AUTHORIZATION_FAILED:
      return 'this user needs ALTER on the cluster';
    case ErrorCode.INVALID_REQUEST:
      return 'the controller cannot elect a chosen replica; use kafka-leader-election.sh --election-type unclean';
    case ErrorCode.ELECTION_NOT_NEEDED:
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.LOG_DIR_NOT_FOUND:
      return 'it has just changed; run the command again';
    default:
      return errorName(errorCode);
  }
}
