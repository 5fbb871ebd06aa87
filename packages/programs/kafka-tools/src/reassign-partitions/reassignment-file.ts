/** The JSON of reassignments, as --execute reads it and --generate prints it. */
import { partitionName, StateError } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { byPartition } from '../client/leader-requests.ts';
import { readJsonFile } from '../input-file.ts';

export interface PartitionReplicas extends TopicPartition {
  readonly replicas: readonly number[];
}

/** A replica with its current or its target log directory. */
export interface ReplicaDirectory extends TopicPartition {
  readonly brokerId: number;
  readonly logDir: string;
}

export interface Reassignment {
  readonly partitions: readonly PartitionReplicas[];
  readonly directories: readonly ReplicaDirectory[];
}

const ANY_DIRECTORY = 'any';

export const replicaName = (replica: Omit<ReplicaDirectory, 'logDir'>): string =>
  `${partitionName(replica)}-${replica.brokerId}`;

export const byReplica = (a: ReplicaDirectory, b: ReplicaDirectory): number =>
  a.brokerId - b.brokerId || byPartition(a, b);

/** @throws StateError */
export function readReassignment(file: string): Reassignment {
  const { version = 1, partitions = [] } = readJsonFile(file);
  if (version !== 1) throw new StateError(`Not supported version field value ${String(version)}`);

  const entries = (partitions as Record<string, unknown>[]).map((entry) => {
    const { topic, partition, replicas } = entry;
    if (typeof topic !== 'string' || !Number.isInteger(partition) || !isListOf(replicas, Number.isInteger))
      throw new StateError(`expected a topic, a partition and replicas, got ${JSON.stringify(entry)}`);
    const ids = replicas as number[];
    const directories = (entry['log_dirs'] ?? ids.map(() => ANY_DIRECTORY)) as string[];
    if (!isListOf(directories, (directory) => typeof directory === 'string') || directories.length !== ids.length)
      throw new StateError(
        `Size of replicas list [${ids.join(', ')}] is different from size of log dirs list [${String(directories).replaceAll(',', ', ')}] for partition ${topic}-${String(partition)}`,
      );
    return { topic, partition: partition as number, replicas: ids, directories };
  });

  return {
    partitions: entries.map(({ directories: _, ...partition }) => partition),
    directories: entries.flatMap(({ topic, partition, replicas, directories }) =>
      replicas
        .map((brokerId, at) => ({ topic, partition, brokerId, logDir: directories[at]! }))
        .filter(({ logDir }) => logDir !== ANY_DIRECTORY),
    ),
  };
}

function isListOf(value: unknown, isValid: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every(isValid);
}

export function formatReassignment(
  partitions: readonly PartitionReplicas[],
  directories: readonly ReplicaDirectory[],
): string {
  const directoryOf = new Map(directories.map((replica) => [replicaName(replica), replica.logDir]));
  const entries = partitions.toSorted(byPartition).map(({ topic, partition, replicas }) => ({
    topic,
    partition,
    replicas,
    log_dirs: replicas.map((brokerId) => directoryOf.get(replicaName({ topic, partition, brokerId })) ?? ANY_DIRECTORY),
  }));
  return JSON.stringify({ version: 1, partitions: entries });
}
