/**
 * DescribeLogDirs (35), versions 1-5: returns the replicas in each log directory, with their size and lag (KIP-113).
 *
 * v2 flexible; v3 top-level error; v4 KIP-827 total and usable bytes; v5 KIP-1066 cordoned directories. A rebalancer
 * can also request the broker's load counters, and a repair its damaged replicas, in tagged fields that only Skarab
 * knows.
 */
import { getOrInsert } from '@skarab/base';
import type { LogManager, PartitionLog } from '@skarab/log';
import {
  type DescribeLogDirsPartition,
  type DescribeLogDirsRequest,
  type DescribeLogDirsResult,
  describeLogDirsApi,
  ErrorCode,
  newDescribeLogDirsResponse,
  newDescribeLogDirsResult,
} from '@skarab/protocol';
import { asksForLoad, BROKER_COUNTERS, PARTITION_COUNTERS, writeCounters } from '@skarab/protocol/load-report';
import { asksForRepairReport, type RepairReport, writeRepairReport } from '@skarab/protocol/repair';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { PartitionNames } from './partition-names.ts';

interface DescribeLogDirsDependencies {
  readonly logs: LogManager;
  readonly replicas: ReplicaSet;
  /** True for directories that accept no new replicas. */
  readonly isCordoned: (directory: string) => boolean;
  readonly repairReport: () => RepairReport;
  readonly counters: () => Readonly<Record<(typeof BROKER_COUNTERS)[number], number>>;
}

type PartitionFilter = (topic: string, partition: number) => boolean;

export function describeLogDirsHandler(deps: DescribeLogDirsDependencies): HandlerOf<typeof describeLogDirsApi> {
  return {
    api: describeLogDirsApi,
    handle: (context, request) => {
      const isRepair = asksForRepairReport(request);
      const isBroker = isRepair && context.isAuthorizedForCluster('CLUSTER_ACTION', 'if allowed');
      if (!isBroker && !context.isAuthorizedForCluster('DESCRIBE'))
        return newDescribeLogDirsResponse({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED });
      const isRequested = filterOf(request);
      const hasLoad = asksForLoad(request);
      return newDescribeLogDirsResponse({
        results: deps.logs.directories.describe().map(({ path }) => describe(deps, path, isRequested, hasLoad)),
        ...(hasLoad && { unknownTaggedFields: writeCounters(BROKER_COUNTERS, deps.counters()) }),
        ...(isRepair && writeRepairReport(deps.repairReport())),
      });
    },
    failure: (_request, errorCode) => newDescribeLogDirsResponse({ errorCode }),
  };
}

function filterOf(request: DescribeLogDirsRequest): PartitionFilter {
  if (request.topics === null) return () => true;
  const names = new PartitionNames();
  for (const { topic, partitions } of request.topics) for (const partition of partitions) names.add(topic, partition);
  return (topic, partition) => names.has(topic, partition);
}

function describe(
  { logs, replicas, isCordoned }: DescribeLogDirsDependencies,
  directory: string,
  isRequested: PartitionFilter,
  hasLoad: boolean,
): DescribeLogDirsResult {
  if (!logs.isOnline(directory))
    return newDescribeLogDirsResult({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir: directory });

  const result = newDescribeLogDirsResult({ logDir: directory, isCordoned: isCordoned(directory) });
  const { totalBytes, usableBytes } = logs.space(directory);
  result.totalBytes = BigInt(totalBytes);
  result.usableBytes = BigInt(usableBytes);
  const topics = new Map<string, DescribeLogDirsResult['topics'][number]>();

  for (const log of logs.logsIn(directory)) {
    const { topic, partition } = log.topicPartition;
    if (!isRequested(topic, partition)) continue;
    const entry = getOrInsert(topics, topic, () => ({ name: topic, partitions: [] }));
    entry.partitions.push({
      partitionIndex: partition,
      partitionSize: BigInt(log.size),
      offsetLag: BigInt(lagOf(log, replicas)),
      isFutureKey: log.isFuture,
      ...(hasLoad && loadOf(log, replicas)),
    });
  }

  result.topics = [...topics.values()];
  return result;
}

/**
 * Returns a partition's traffic counters as a tagged field. This adds no overhead, because the counters are already
 * kept for the topic metrics.
 */
function loadOf(log: PartitionLog, replicas: ReplicaSet): Partial<DescribeLogDirsPartition> {
  const traffic = replicas.get(log.topicPartition.topic, log.topicPartition.partition)?.traffic;
  if (traffic === undefined || log.isFuture || traffic.bytesIn + traffic.bytesOut === 0) return {};
  const { bytesIn, bytesOut, produceRequests: appends, messagesIn: records } = traffic;
  return { unknownTaggedFields: writeCounters(PARTITION_COUNTERS, { bytesIn, bytesOut, appends, records }) };
}

/**
 * Returns the lag of a log in offsets, or -1 if it is unknown. A future log is compared with the current log, and a
 * current log is compared with its high watermark.
 */
function lagOf(log: PartitionLog, replicas: ReplicaSet): number {
  const { topic, partition } = log.topicPartition;
  const current = replicas.get(topic, partition)?.log;
  if (current === undefined) return -1;
  return Math.max((log.isFuture ? current.logEndOffset : current.highWatermark) - log.logEndOffset, 0);
}
