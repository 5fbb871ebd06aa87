/** Combines the metadata and the reports of all brokers into a list of what needs repair. */
import { KafkaError, partitionName, type TopicPartition } from '@skarab/base';
import { type AdminCluster, checkResponse } from '@skarab/client/admin';
import { UsageError } from '@skarab/command-line';
import { describeLogDirsApi, ErrorCode, metadataApi, newMetadataRequest } from '@skarab/protocol';
import {
  chooseLeader,
  describeDamage,
  type QuarantineReport,
  REPAIR_REPORT_REQUEST,
  type RepairReport,
  type ReplicaReport,
  readRepairReport,
} from '@skarab/protocol/repair';

export interface Selection {
  readonly topic: string | undefined;
  readonly partition: number | undefined;
}

export interface SurveyedReplica {
  readonly brokerId: number;
  /** Completes the sentence "The replica …". Absent if the replica is online. */
  readonly problem: string | undefined;
  /** Present if the replica is damaged or has no leader, and its broker responds. */
  readonly log: ReplicaReport | undefined;
}

export interface SurveyedPartition extends TopicPartition {
  readonly leader: number | null;
  /** If there is no leader, the broker that can be elected without losing a committed record. */
  readonly safeLeader: number | null;
  readonly replicas: readonly SurveyedReplica[];
}

export interface Survey {
  /** The partitions that have an offline replica or no leader. */
  readonly partitions: readonly SurveyedPartition[];
  readonly quarantined: readonly (QuarantineReport & { readonly brokerId: number })[];
  /** The live brokers that did not respond or are JVM brokers. Their damaged and quarantined files are unknown. */
  readonly brokersWithoutReport: readonly number[];
}

interface BrokerState {
  readonly report: RepairReport | undefined;
  readonly failedLogDirs: readonly string[];
}

const BROKER_TIMEOUT_MS = 10_000;

/** @throws KafkaError if the cluster is unreachable, or the user lacks a permission. */
export async function surveyCluster(cluster: AdminCluster, selection: Selection): Promise<Survey> {
  const live = (await cluster.describeCluster()).brokers.map(({ brokerId }) => brokerId).sort((a, b) => a - b);
  const brokers = new Map(await Promise.all(live.map(async (id) => [id, await describeBroker(cluster, id)] as const)));
  const { topics } = await cluster.send(
    metadataApi,
    newMetadataRequest({ topics: null, allowAutoTopicCreation: false }),
  );
  const isSelected = ({ topic, partition }: TopicPartition): boolean =>
    topic === (selection.topic ?? topic) && partition === (selection.partition ?? partition);

  const selected = topics
    .flatMap(({ name, partitions }) =>
      partitions.map((one) => ({ ...one, topic: name!, partition: one.partitionIndex })),
    )
    .filter(isSelected)
    .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition);
  const quarantined = [...brokers].flatMap(([brokerId, { report }]) =>
    (report?.quarantined ?? []).filter(isSelected).map((one) => ({ brokerId, ...one })),
  );
  if (selection.topic !== undefined && selected.length + quarantined.length === 0)
    throw new UsageError('there is no such topic or partition, or this user may not describe it');

  const reports = Map.groupBy(
    [...brokers.values()].flatMap(({ report }) => report?.replicas ?? []),
    partitionName,
  );
  const partitions = selected.map(({ topic, partition, leaderId, leaderEpoch, replicaNodes, offlineReplicas }) => {
    const logs =
      reports.get(partitionName({ topic, partition }))?.filter((log) => log.leaderEpoch === leaderEpoch) ?? [];
    const replicas = replicaNodes.map((brokerId) => {
      const log = logs.find((one) => one.brokerId === brokerId);
      const problem =
        (log && describeDamage(log)) ??
        (offlineReplicas.includes(brokerId) ? reasonOffline(brokers.get(brokerId)) : undefined);
      return { brokerId, problem, log };
    });
    const safeLeader = leaderId < 0 ? (chooseLeader(logs, replicas.length)?.brokerId ?? null) : null;
    return { topic, partition, leader: leaderId < 0 ? null : leaderId, safeLeader, replicas };
  });

  return {
    partitions: partitions.filter(({ leader, replicas }) => leader === null || replicas.some(({ problem }) => problem)),
    quarantined,
    brokersWithoutReport: live.filter((id) => brokers.get(id)!.report === undefined),
  };
}

async function describeBroker(cluster: AdminCluster, brokerId: number): Promise<BrokerState> {
  const response = await cluster
    .limited({ timeoutMs: BROKER_TIMEOUT_MS })
    .sendOnce(brokerId, describeLogDirsApi, REPAIR_REPORT_REQUEST)
    .catch((error: unknown) => {
      if (error instanceof KafkaError) return undefined;
      throw error;
    });
  if (response === undefined) return { report: undefined, failedLogDirs: [] };

  checkResponse(response.errorCode, 'this user needs DESCRIBE on the cluster');
  const failed = response.results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
  return { report: readRepairReport(response), failedLogDirs: failed.map(({ logDir }) => logDir) };
}

function reasonOffline(broker: BrokerState | undefined): string {
  if (broker === undefined) return 'is offline because the broker is down';
  if (broker.failedLogDirs.length === 0) return 'is offline';
  return `is offline because the log directory ${broker.failedLogDirs.join(' or ')} has failed`;
}
