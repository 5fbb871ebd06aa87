/** The operations and options of a rebalance request. */
import type { Move } from './proposal.ts';

/** A log directory of a broker. */
export interface DiskName {
  readonly brokerId: number;
  readonly path: string;
}

export type Operation =
  /** Makes any movements that the goals need. */
  | { readonly kind: 'rebalance' }
  /** Moves replicas only between disks of the same broker. */
  | { readonly kind: 'rebalance-disks' }
  /** Moves replicas only to these brokers, unless a hard goal needs other moves. */
  | { readonly kind: 'add-brokers'; readonly brokers: readonly number[] }
  /** Moves only the replicas that are on these brokers, unless a hard goal needs other moves. */
  | { readonly kind: 'remove-brokers'; readonly brokers: readonly number[] }
  /** Moves leadership off these brokers, and puts them last in each replica list. */
  | {
      readonly kind: 'demote-brokers';
      readonly brokers: readonly number[];
      /** Whether under-replicated partitions are left unchanged. Default: false. */
      readonly skipsUnderReplicated?: boolean | undefined;
      /** Whether partitions for which these brokers are only followers are left unchanged. Default: false. */
      readonly skipsFollowers?: boolean | undefined;
    }
  /** Moves the replicas on these disks to other disks of the same brokers. */
  | { readonly kind: 'remove-disks'; readonly disks: readonly DiskName[] }
  /** Replaces the replicas on dead brokers and on failed disks. */
  | { readonly kind: 'fix-offline-replicas' }
  /** Sets the replication factor of the topics that match each regular expression. */
  | {
      readonly kind: 'change-replication-factor';
      readonly changes: readonly { readonly topics: string; readonly factor: number }[];
    }
  /** Reverses the completed moves of an earlier proposal. */
  | { readonly kind: 'undo'; readonly moves: readonly Move[] };

/** A criterion for which partitions move first. Without one, the moves alternate between the receiving brokers. */
export type Priority = 'large-first' | 'small-first' | 'in-sync-first' | 'at-risk-first';

/** Maps Cruise Control's replica movement strategies to priorities. */
export const STRATEGIES: Readonly<Record<string, readonly Priority[]>> = {
  BaseReplicaMovementStrategy: [],
  PrioritizeLargeReplicaMovementStrategy: ['large-first'],
  PrioritizeSmallReplicaMovementStrategy: ['small-first'],
  PostponeUrpReplicaMovementStrategy: ['in-sync-first'],
  PrioritizeMinIsrWithOfflineReplicasStrategy: ['at-risk-first'],
  PrioritizeOneAboveMinIsrWithOfflineReplicasStrategy: ['at-risk-first'],
};

export interface RebalanceRequest {
  readonly operation: Operation;
  /** The goals to optimize after the hard goals, most important first. Default: the setting `default.goals`. */
  readonly goals?: readonly string[] | undefined;
  /** If true, a hard goal applies only if `goals` names it. Default: false. */
  readonly skipsHardGoals?: boolean | undefined;
  /** A regular expression for topics that must not move, in addition to `topics.excluded.from.partition.movement`. */
  readonly excludedTopics?: string | undefined;
  /** Brokers that neither gain nor lose replicas and leaders. */
  readonly excludedBrokers?: readonly number[] | undefined;
  /** Brokers that are treated as excluded, but need not exist. Default: those that earlier executions have removed. */
  readonly removedBrokers?: readonly number[] | undefined;
  /** Brokers that gain no leaders. Default: those that earlier executions have demoted. */
  readonly demotedBrokers?: readonly number[] | undefined;
  /** The only brokers that may gain replicas. Default: all. */
  readonly destinations?: readonly number[] | undefined;
  /** Which partitions move first, most important criterion first. */
  readonly priorities?: readonly Priority[] | undefined;
}
