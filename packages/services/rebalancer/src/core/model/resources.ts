/**
 * The resources that a replica uses on its broker. All loads are integers, so that sums are exact regardless of the
 * order of the moves.
 */
import type { Steps } from '@skarab/base';
import {
  type ClusterSnapshot,
  NO_TRAFFIC,
  type PartitionState,
  peakRatesOf,
  sizeOf,
  type Traffic,
} from '../cluster/snapshot.ts';

export const Resource = {
  REPLICAS: 0,
  LEADERS: 1,
  DISK: 2,
  NETWORK_IN: 3,
  NETWORK_OUT: 4,
  /** CPU utilization, where `WHOLE_CPU` stands for 100%. */
  CPU: 5,
  LEADER_BYTES_IN: 6,
  /** The outbound byte rate that the broker would have if it led all its partitions. */
  POTENTIAL_OUT: 7,
} as const;
export type Resource = (typeof Resource)[keyof typeof Resource];

export const RESOURCES = 8;
export const WHOLE_CPU = 1e9;

/**
 * A partition's three rows in `weights`. The first is the load of a follower, and the second is the load of the leader.
 * The third is the difference between the two, which is the load that a leader change moves.
 */
export const Row = { FOLLOWER: 0, LEADER: 1, LEADERSHIP: 2 } as const;
export const ROWS = 3;

/**
 * The CPU cost of sending or replicating a byte, relative to that of receiving it from a producer. The ratio is Cruise
 * Control's.
 */
const COPY_COST = 0.15 / 0.7;
/** The fixed CPU cost of one append, expressed as an equivalent number of produced bytes. */
const APPEND_BYTES = 4096;
/**
 * The lower limit of the estimated CPU capacity. If the estimate is lower, the brokers are busy for reasons other than
 * their traffic, so moving partitions would not help.
 */
const SLOWEST_BYTES_PER_SECOND = 20e6;

/** Estimates the CPU cost of a replica's traffic, as an equivalent rate of produced bytes per second. */
function estimateCpuCost({ bytesIn, bytesOut, appends }: Traffic, isLeader: boolean, followers: number): number {
  const produced = bytesIn + appends * APPEND_BYTES;
  return isLeader ? produced + (bytesOut + bytesIn * followers) * COPY_COST : produced * COPY_COST;
}

/**
 * Estimates the rate of produced bytes that would saturate a broker's CPU, from the brokers' traffic and utilization.
 * Returns `assumed` if no broker reports any utilization.
 */
export function* estimateCpuCapacity({ brokers, topics }: ClusterSnapshot, assumed: number): Steps<number> {
  const reporting = new Set(brokers.filter(({ utilization }) => utilization !== undefined).map(({ id }) => id));
  const busy = brokers.reduce((sum, { utilization = 0 }) => sum + utilization, 0);
  if (busy === 0) return assumed;
  let work = 0;
  for (const { partitions } of topics) {
    for (const { rates = NO_TRAFFIC, replicas, leader } of partitions)
      for (const id of replicas)
        if (reporting.has(id)) work += estimateCpuCost(rates, id === leader, replicas.length - 1);
    yield;
  }
  return Math.max(SLOWEST_BYTES_PER_SECOND, work / busy);
}

/** Writes the rows of a partition with `replicaCount` replicas into `weights`, beginning at the index `at`. */
export function writeWeights(
  weights: Float64Array,
  at: number,
  state: PartitionState,
  replicaCount: number,
  cpuCapacity: number,
  usesPeaks: boolean,
): void {
  const { rates = NO_TRAFFIC } = state;
  // The CPU load stays a mean, because the CPU capacity is estimated from mean rates.
  const network = usesPeaks ? peakRatesOf(state) : rates;
  const bytesIn = Math.round(network.bytesIn);
  const bytesOut = Math.round(network.bytesOut) + bytesIn * (replicaCount - 1);

  const set = (resource: Resource, follower: number, leader: number): void => {
    weights[at + Row.FOLLOWER * RESOURCES + resource] = follower;
    weights[at + Row.LEADER * RESOURCES + resource] = leader;
    weights[at + Row.LEADERSHIP * RESOURCES + resource] = leader - follower;
  };

  const cpu = (isLeader: boolean) =>
    Math.round((estimateCpuCost(rates, isLeader, replicaCount - 1) / cpuCapacity) * WHOLE_CPU);
  const size = sizeOf(state);
  set(Resource.REPLICAS, 1, 1);
  set(Resource.LEADERS, 0, 1);
  set(Resource.DISK, size, size);
  set(Resource.NETWORK_IN, bytesIn, bytesIn);
  set(Resource.NETWORK_OUT, 0, bytesOut);
  set(Resource.CPU, cpu(false), cpu(true));
  set(Resource.LEADER_BYTES_IN, 0, bytesIn);
  set(Resource.POTENTIAL_OUT, bytesOut, bytesOut);
}
