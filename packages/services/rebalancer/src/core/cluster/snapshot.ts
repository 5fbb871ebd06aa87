/** What the rebalancer knows about a cluster at one moment. Sizes are in bytes, and rates in bytes per second. */

export interface ClusterSnapshot {
  readonly clusterId?: string;
  /** Sorted by ID. It includes unregistered brokers that are still in some partition's replica list. */
  readonly brokers: readonly BrokerState[];
  readonly topics: readonly TopicState[];
  /** The length of the period over which the rates were measured. If it is 0, the snapshot has no rates. */
  observedMs: number;
  /** When the snapshot was read, on the reader's monotonic clock. */
  readonly readMs: number;
}

export interface BrokerState {
  readonly id: number;
  readonly host: string;
  readonly rack: string | null;
  readonly isAlive: boolean;
  /** The broker's log directories; empty if it is dead or has not responded. */
  readonly disks: readonly DiskState[];
  /** The configured network capacity; `networkOut` is the outbound one. Undefined if the settings apply. */
  readonly networkIn?: number | undefined;
  readonly networkOut?: number | undefined;
  /** The load counters, which only Skarab brokers report. The load of other brokers is estimated. */
  readonly counters?: BrokerCounters | undefined;
  /**
   * The number of replicas on the broker whose topics are not in the snapshot, because they are new, deleted, or hidden
   * by ACLs.
   */
  readonly unknownReplicas?: number;
  /**
   * The mean latency of produce requests. If that is unknown, it is the latency of a small probe request. Undefined if
   * the broker has not responded.
   */
  latencyMs?: number | undefined;
  /** The fraction of the time, from 0 to 1, for which a Skarab broker's event loop was busy. */
  utilization?: number | undefined;
}

/** A broker's cumulative counters since its start. */
export interface BrokerCounters {
  readonly uptimeMs: number;
  readonly busyMs: number;
  readonly produceRequests: number;
  readonly produceMs: number;
}

/** A log directory. */
export interface DiskState {
  readonly path: string;
  readonly isOnline: boolean;
  readonly isCordoned: boolean;
  /** The size of the volume, or 0 if it is unknown. */
  readonly totalBytes: number;
  /** The used bytes of the volume, including files that are not Kafka's. */
  readonly usedBytes: number;
}

export interface TopicState {
  readonly name: string;
  readonly id: string;
  minInSyncReplicas: number;
  /** Indexed by partition number. */
  readonly partitions: readonly PartitionState[];
}

export interface PartitionState {
  readonly partition: number;
  /** The leader's broker ID, or `NO_BROKER` if the partition is offline. */
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** The replicas on dead brokers and on failed disks. */
  readonly offline: readonly number[];
  readonly reassignment?: { readonly adding: readonly number[]; readonly removing: readonly number[] } | undefined;
  logs: readonly LogState[];
  /** The log start and end offsets. They are read only if the leader has no counters, to estimate the rates. */
  offsets?: { readonly start: number; readonly end: number } | undefined;
  /** The partition's traffic per second; undefined if there is none. */
  rates?: Traffic | undefined;
  peaks?: Peaks | undefined;
}

/** The highest byte rates of a partition in the current period and in the one before it. */
export interface Peaks {
  readonly period: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly earlierIn: number;
  readonly earlierOut: number;
}

/** The log of one replica on one disk. */
export interface LogState {
  readonly broker: number;
  /** An index into the broker's `disks`. */
  readonly disk: number;
  readonly size: number;
  /**
   * Whether this is a future replica: the copy that a broker builds while a replica moves between its log directories.
   */
  readonly isFuture: boolean;
  /**
   * The replica's cumulative traffic since it was opened. Undefined if the replica has had no traffic, or if the broker
   * does not report traffic.
   */
  readonly counters?: Traffic | undefined;
}

/**
 * The producer and consumer traffic of a partition, either cumulative or per second. Replication traffic is not
 * included.
 */
export interface Traffic {
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly appends: number;
  readonly records: number;
}

export const NO_BROKER = -1;
export const NO_TRAFFIC: Traffic = { bytesIn: 0, bytesOut: 0, appends: 0, records: 0 };

/** Returns the size of the largest replica, which is what a new replica has to copy. */
export function sizeOf({ logs }: PartitionState): number {
  let largest = 0;
  for (const { size } of logs) largest = Math.max(largest, size);
  return largest;
}

/** Returns the partition's traffic, with the highest byte rates that are remembered. */
export function peakRatesOf({ rates = NO_TRAFFIC, peaks }: PartitionState): Traffic {
  if (peaks === undefined) return rates;
  return {
    ...rates,
    bytesIn: Math.max(rates.bytesIn, peaks.bytesIn, peaks.earlierIn),
    bytesOut: Math.max(rates.bytesOut, peaks.bytesOut, peaks.earlierOut),
  };
}

export function logOn({ logs }: PartitionState, brokerId: number, isFuture = false): LogState | undefined {
  return logs.find((log) => log.broker === brokerId && log.isFuture === isFuture);
}

/** Returns the replicas that the partition has once its reassignment, if there is one, has ended. */
export function targetReplicasOf({ replicas, reassignment }: PartitionState): readonly number[] {
  return reassignment === undefined ? replicas : replicas.filter((id) => !reassignment.removing.includes(id));
}

/**
 * Returns how many more bytes fit on the disk until the used fraction reaches `threshold`. The result is negative if
 * the disk is already above the threshold.
 */
export function freeBytesOn({ totalBytes, usedBytes }: DiskState, threshold: number): number {
  return totalBytes === 0 ? Number.POSITIVE_INFINITY : Math.floor(totalBytes * threshold) - usedBytes;
}

export function isSameList(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id, index) => id === b[index]);
}

/** Returns whether some rates are estimated, because a live broker has no counters. */
export function isEstimated({ brokers }: ClusterSnapshot): boolean {
  return brokers.some(({ isAlive, counters }) => isAlive && counters === undefined);
}
