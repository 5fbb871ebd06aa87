/**
 * The log directories of brokers, and the replicas in them.
 */

import { type KafkaError, partitionName, type TopicPartition } from '@skarab/base';
import { alterReplicaLogDirsApi, type DescribeLogDirsResult, describeLogDirsApi, ErrorCode } from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { partitionIndex, partitionOutcomes, topicsOf } from './partition-lists.ts';
import { checkResponse, errorIn } from './response-errors.ts';
import { requestFromNodes } from './routes.ts';

/** A replica in a log directory, with its size and lag. */
export interface ReplicaSize extends TopicPartition {
  /** The size of the replica's log, in bytes. */
  readonly size: number;
  /**
   * How many offsets the replica is behind the high watermark. For a future replica (see `isFuture`), this is the lag
   * behind the current replica.
   */
  readonly offsetLag: number;
  /** Whether the replica is being moved here from another directory. */
  readonly isFuture: boolean;
}

/** One log directory of a broker, and the replicas in it. */
export interface LogDir {
  /** The absolute path on the broker's machine. */
  readonly path: string;
  /** Why the directory is offline; undefined while it works. */
  readonly error: KafkaError | undefined;
  /** The size of the directory's volume. Like `usableBytes`, it is undefined if the broker does not report it. */
  readonly totalBytes: number | undefined;
  /** The free space on the directory's volume, or undefined if the broker does not report it. */
  readonly usableBytes: number | undefined;
  /** Whether the directory is cordoned, so that it gets no new replicas. */
  readonly isCordoned: boolean;
  /** The replicas in this directory, with their sizes. */
  readonly replicas: readonly ReplicaSize[];
}

/** A result of `Admin.describeLogDirs`. */
export interface BrokerLogDirs {
  /** The broker that has these directories. */
  readonly brokerId: number;
  /** One entry for each directory in the broker's `log.dirs`. */
  readonly logDirs: readonly LogDir[];
}

/** Identifies the replica of a partition on one broker. */
export interface Replica extends TopicPartition {
  /** The broker that stores the replica. */
  readonly brokerId: number;
}

/** A result of `Admin.describeReplicaLogDirs`. */
export interface ReplicaLocation extends Replica {
  /** The directory that contains the replica, or undefined if the broker has no such replica. */
  readonly logDir: string | undefined;
  /** How many offsets the replica is behind the high watermark, or undefined if the broker has no such replica. */
  readonly offsetLag: number | undefined;
  /** The directory to which the replica is being moved, or undefined if it is not being moved. */
  readonly futureLogDir: string | undefined;
  /** How many offsets remain to be copied to `futureLogDir`, or undefined if the replica is not being moved. */
  readonly futureOffsetLag: number | undefined;
}

/** A replica to move to another log directory of the same broker. */
export interface ReplicaMove extends Replica {
  /** The path of the directory to move the replica to. */
  readonly logDir: string;
}

const replicaName = (replica: Replica): string => `${partitionName(replica)}-${replica.brokerId}`;

/** Describes the log directories of each broker. With `partitions`, lists only the replicas of these partitions. */
export function describeLogDirs(
  access: AdminCluster,
  brokerIds: readonly number[],
  { partitions }: { readonly partitions?: readonly TopicPartition[] | undefined } = {},
): Promise<Outcomes<BrokerLogDirs>> {
  return requestFromNodes(access, brokerIds, String, Number, async (brokerId) => {
    const logDirs = await logDirsOf(access, brokerId, partitions);
    return new Map([[String(brokerId), { brokerId, logDirs }]]);
  });
}

/** Finds the log directory of each replica, and the directory to which it is being moved. */
export function describeReplicaLogDirs(
  access: AdminCluster,
  replicas: readonly Replica[],
): Promise<Outcomes<ReplicaLocation>> {
  return requestFromNodes(access, replicas, replicaName, brokerOf, async (brokerId, those) => {
    const logDirs = await logDirsOf(access, brokerId, those);
    const found = logDirs.flatMap(({ path, replicas: sizes }) => sizes.map((size) => ({ ...size, path })));

    return new Map(
      those.map(({ topic, partition }) => {
        const own = found.filter((replica) => replica.partition === partition && replica.topic === topic);
        const current = own.find(({ isFuture }) => !isFuture);
        const future = own.find(({ isFuture }) => isFuture);
        const location = {
          topic,
          partition,
          brokerId,
          logDir: current?.path,
          offsetLag: current?.offsetLag,
          futureLogDir: future?.path,
          futureOffsetLag: future?.offsetLag,
        };
        return [replicaName(location), location];
      }),
    );
  });
}

/**
 * Starts to move replicas to other directories of their brokers. A replica that its broker does not have yet fails with
 * REPLICA_NOT_AVAILABLE.
 */
export function alterReplicaLogDirs(access: AdminCluster, moves: readonly ReplicaMove[]): Promise<Outcomes<true>> {
  return requestFromNodes(access, moves, replicaName, brokerOf, async (brokerId, those) => {
    const dirs = [...Map.groupBy(those, ({ logDir }) => logDir)].map(([path, replicas]) => ({
      path,
      topics: topicsOf(replicas, partitionIndex),
    }));
    const request = { dirs };
    const { results } = await access.sendOnce(brokerId, alterReplicaLogDirsApi, request);
    const topics = results.map(({ topicName: name, partitions }) => ({ name, partitions }));
    const outcomes = partitionOutcomes(topics, () => true as const);
    return new Map([...outcomes].map(([name, outcome]) => [`${name}-${brokerId}`, outcome]));
  });
}

const brokerOf = ({ brokerId }: Replica): number => brokerId;

async function logDirsOf(
  access: AdminCluster,
  brokerId: number,
  partitions: readonly TopicPartition[] | undefined,
): Promise<LogDir[]> {
  const topics = partitions && topicsOf(partitions, partitionIndex);
  const request = {
    topics: topics?.map(({ name: topic, partitions: indexes }) => ({ topic, partitions: indexes })) ?? null,
  };
  const { errorCode, results } = await access.sendOnce(brokerId, describeLogDirsApi, request);
  checkResponse(errorCode);
  // Older brokers return an empty list to principals that may not describe the cluster.
  if (results.length === 0) checkResponse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  return results.map(logDirOf);
}

function logDirOf(result: DescribeLogDirsResult): LogDir {
  const { logDir: path, totalBytes, usableBytes, isCordoned, topics } = result;
  return {
    path,
    isCordoned,
    error: errorIn(result),
    totalBytes: totalBytes < 0n ? undefined : Number(totalBytes),
    usableBytes: usableBytes < 0n ? undefined : Number(usableBytes),
    replicas: topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, partitionSize, offsetLag, isFutureKey }) => ({
        topic,
        partition,
        size: Number(partitionSize),
        offsetLag: Number(offsetLag),
        isFuture: isFutureKey,
      })),
    ),
  };
}
