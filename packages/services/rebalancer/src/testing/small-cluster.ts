/** Builds small clusters by hand. */
import { type ClusterSnapshot, NO_BROKER, type PartitionState } from '../core/cluster/snapshot.ts';
import { withUsage } from './random-cluster.ts';

export interface BrokerSketch {
  readonly rack?: string;
  /** The sizes of the disks `/0`, `/1` and so on. Default: one of 1000 bytes. */
  readonly disks?: readonly number[];
  readonly isDead?: boolean;
}

export interface PartitionSketch extends Partial<PartitionState> {
  readonly replicas: readonly number[];
  /** The topic name. Default: `t`. */
  readonly topic?: string;
  /** The size of each replica, in bytes. Default: 1. */
  readonly size?: number;
  /** The index of the disk that holds the replica on each broker. Default: 0. */
  readonly disk?: number;
}

/** Builds a snapshot whose brokers have the IDs 0, 1, 2 and so on. */
export function smallCluster(
  brokers: readonly BrokerSketch[],
  partitions: readonly PartitionSketch[],
  minInSyncReplicas = 1,
): ClusterSnapshot {
  const stateOf = ({ size = 1, disk = 0, ...given }: PartitionSketch, partition: number): PartitionState => {
    const alive = given.replicas.filter((id) => !brokers[id]!.isDead);
    const offline = given.replicas.filter((id) => !alive.includes(id));
    const logs = alive.map((broker) => ({ broker, disk, size, isFuture: false }));
    return { partition, leader: alive[0] ?? NO_BROKER, isr: alive, offline, logs, ...given };
  };

  return withUsage({
    brokers: brokers.map(({ rack = null, disks = [1000], isDead = false }, id) => ({
      id,
      host: '',
      rack,
      isAlive: !isDead,
      disks: (isDead ? [] : disks).map((totalBytes, index) => {
        return { path: `/${index}`, isOnline: true, isCordoned: false, totalBytes, usedBytes: 0 };
      }),
    })),
    topics: [...Map.groupBy(partitions, ({ topic = 't' }) => topic)].map(([name, sketches]) => {
      return { name, id: name, minInSyncReplicas, partitions: sketches.map(stateOf) };
    }),
    observedMs: 1,
    readMs: 0,
  });
}

export const times = <Item>(length: number, item: Item): Item[] => Array.from({ length }, () => item);
