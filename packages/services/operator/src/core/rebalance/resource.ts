/** The resource KafkaRebalance. */
import { type FieldSupportMap, oneOf, supported } from '../field-support.ts';
import { STRIMZI_API } from '../kinds.ts';
import { defineKind, type Resource } from '../objects.ts';

export interface RebalanceSpec {
  readonly mode?: 'full' | 'add-brokers' | 'remove-brokers' | 'remove-disks';
  readonly brokers?: readonly number[];
  readonly moveReplicasOffVolumes?: readonly { readonly brokerId: number; readonly volumeIds?: readonly number[] }[];
  readonly goals?: readonly string[];
  readonly skipHardGoalCheck?: boolean;
  readonly rebalanceDisk?: boolean;
  readonly excludedTopics?: string;
  readonly concurrentPartitionMovementsPerBroker?: number;
  readonly concurrentIntraBrokerPartitionMovements?: number;
  readonly concurrentLeaderMovements?: number;
  readonly replicationThrottle?: number;
  readonly replicaMovementStrategies?: readonly string[];
}

export interface RebalanceStatus {
  /**
   * `GENERATION.UUID`, where GENERATION is the resource generation for which the proposal was computed. It is also the
   * execution ID.
   */
  readonly sessionId?: string;
  readonly optimizationResult?: object;
  readonly progress?: { readonly rebalanceProgressConfigMap: string };
}

export type RebalanceResource = Resource<RebalanceSpec, RebalanceStatus>;

export const REBALANCE = defineKind<RebalanceResource>(STRIMZI_API, 'KafkaRebalance');

export const REBALANCE_FIELDS: FieldSupportMap = {
  mode: oneOf('full,add-brokers,remove-brokers,remove-disks'),
  '{brokers,moveReplicasOffVolumes,rebalanceDisk,excludedTopics,replicaMovementStrategies}': supported(),
  goals: supported('The hard goals apply too, even if they are not listed.'),
  skipHardGoalCheck: supported('Only the listed goals apply.'),
  '{concurrentPartitionMovementsPerBroker,concurrentIntraBrokerPartitionMovements,concurrentLeaderMovements}':
    supported(),
  replicationThrottle: supported(
    "It is the upper limit, 100 MiB/s by default. Moves slow down when the clients' latency rises.",
  ),
};
