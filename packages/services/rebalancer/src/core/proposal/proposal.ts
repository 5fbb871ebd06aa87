/**
 * A rebalance proposal. It is plain data that can be stored as JSON. Sizes are in bytes, and rates in bytes per second.
 */
import type { Reason } from '../model/cause.ts';

export interface Proposal {
  /** The `kind` of the requested operation, such as `remove-brokers`. */
  readonly operation: string;
  /** The IDs of the brokers that the operation adds, removes or demotes. */
  readonly namedBrokers: readonly number[];
  /**
   * The brokers that must have no replicas after the execution. If an entry has a `path`, only that disk must be empty.
   */
  readonly emptied: readonly { readonly brokerId: number; readonly path?: string }[];
  /** The replication factors that topics must have after the execution, by topic ID. */
  readonly replicationFactors: Readonly<Record<string, number>>;
  /** The partitions that demoted brokers may still lead, because the request leaves them out. */
  readonly sparedPartitions: readonly string[];
  readonly preconditions: Preconditions;
  /**
   * The throttle and the other limits that the proposal assumes, by property name. A saved plan is applied with them.
   */
  readonly settings: Readonly<Record<string, string>>;
  /** The moves, in an order in which no disk exceeds its limit. */
  readonly moves: readonly Move[];
  readonly totals: Totals;
  readonly goals: readonly GoalReport[];
  readonly brokers: readonly BrokerReport[];
  /** The number of replicas that the proposal leaves out, because their topics are new, deleted, or hidden by ACLs. */
  readonly unknownReplicas?: number;
  /** Whether the rates were measured by the brokers, estimated from sizes and offsets, or not observed. */
  readonly load: 'measured' | 'estimated' | 'none';
  readonly excludedTopics: readonly string[];
  readonly excludedBrokers: readonly number[];
  readonly demotedBrokers: readonly number[];
  /** Sentences about what the proposal leaves out or cannot guarantee. */
  readonly warnings: readonly string[];
}

/** The brokers that earlier executions have removed or demoted. */
export interface RememberedBrokers {
  readonly removedBrokers: readonly number[];
  readonly demotedBrokers: readonly number[];
}

/** What the cluster was like when the proposal was computed. */
export interface Preconditions extends RememberedBrokers {
  readonly clusterId: string;
  /** The rack of each live broker, by broker ID. */
  readonly liveBrokers: Readonly<Record<string, string | null>>;
  /** For each topic ID, the number of partitions and a hash of their replica lists. */
  readonly assignments: Readonly<Record<string, readonly [number, number]>>;
}

/** Everything that changes about one partition. */
export interface Move {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The replica list before the move; `to` is the list after it. The preferred leader comes first. */
  readonly from: readonly number[];
  readonly to: readonly number[];
  /** The leader before the move; `leader` is the one after it. Both are -1 for an offline partition. */
  readonly oldLeader: number;
  readonly leader: number;
  /**
   * The disks to which the partition is copied. Each is either on a broker that gets a new replica, or on a broker
   * whose replica changes disks.
   */
  readonly copies: readonly ReplicaDisk[];
  /** The disks from which a replica is deleted. Unknown disks are left out. */
  readonly drops: readonly ReplicaDisk[];
  /** The size of one replica, in bytes. */
  readonly size: number;
  /** The rate at which producers write to the partition. */
  readonly bytesIn: number;
  readonly reasons: readonly Reason[];
}

export interface ReplicaDisk {
  readonly brokerId: number;
  readonly path: string;
}

export interface Totals {
  /** The number of inter-broker replica movements; `replicaBytes` is their total size. */
  readonly replicaMoves: number;
  readonly replicaBytes: number;
  /** The number of intra-broker replica movements; `diskBytes` is their total size. */
  readonly diskMoves: number;
  readonly diskBytes: number;
  /** The number of partitions that only change their leader or the order of their replicas. */
  readonly leaderMoves: number;
  /** How long the execution takes if the throttle can stay at its maximum. */
  readonly estimatedMs: number;
}

export interface GoalReport {
  readonly name: string;
  readonly isHard: boolean;
  readonly before: GoalState;
  readonly after: GoalState;
}

export interface GoalState {
  /** The number of brokers, disks or replicas that violate the goal. */
  readonly problems: number;
  /** How far the cluster is from meeting the goal, summed over all problems, in the goal's unit. */
  readonly violation: number;
  /** The largest problem. */
  readonly worst?: { readonly brokerId: number; readonly text: string };
}

export interface BrokerReport {
  readonly id: number;
  readonly host: string;
  readonly rack: string | null;
  readonly isAlive: boolean;
  /** Whether the broker's rates are estimated, because it reports no counters. */
  readonly isEstimated: boolean;
  readonly latencyMs: number | undefined;
  /** The total size of the broker's volumes, or 0 if it is unknown. */
  readonly diskCapacity: number;
  /** The network capacities from the capacity file, if it has any for this broker. */
  readonly networkIn?: number | undefined;
  readonly networkOut?: number | undefined;
  readonly hasFailedDisk: boolean;
  readonly before: BrokerLoad;
  readonly after: BrokerLoad;
}

export interface BrokerLoad {
  readonly replicas: number;
  readonly leaders: number;
  readonly diskBytes: number;
  /** The inbound byte rate, from producers and from replication. */
  readonly bytesIn: number;
  /** The inbound byte rate from producers only. */
  readonly leaderBytesIn: number;
  /** The outbound byte rate, to consumers and to followers. */
  readonly bytesOut: number;
  /** The outbound byte rate that the broker would have if it led all its partitions. */
  readonly potentialBytesOut: number;
  /** The CPU utilization that the broker's partitions cause, from 0 to 1. */
  readonly cpu: number;
}

/** Returns the brokers that get a new replica. */
export const addedBy = ({ from, to }: Move): number[] => to.filter((id) => !from.includes(id));
