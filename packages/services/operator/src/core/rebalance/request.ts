/** Converts a KafkaRebalance into a request for the rebalancer. */
import type { Operation, RebalanceRequest, STRATEGIES } from '@skarab/rebalancer/engine';
import { logDirOf } from '../cluster/names.ts';
import { InvalidResourceError } from '../conditions.ts';
import type { RebalanceSpec } from './resource.ts';

/**
 * @throws InvalidResourceError if a strategy is unknown.
 * @throws InvalidResourceError if a field that the mode needs is missing.
 */
export function buildRebalanceRequest(spec: RebalanceSpec = {}, strategies: typeof STRATEGIES): RebalanceRequest {
  const priorities = (spec.replicaMovementStrategies ?? []).flatMap((name) => {
    const simple = name.slice(name.lastIndexOf('.') + 1);
    if (Object.hasOwn(strategies, simple)) return strategies[simple]!;
    throw new InvalidResourceError(`There is no strategy ${simple}. Use one of ${Object.keys(strategies).join(', ')}.`);
  });
  const { goals, skipHardGoalCheck: skipsHardGoals, excludedTopics } = spec;
  return {
    operation: buildOperation(spec),
    goals: goals?.length ? goals : undefined,
    skipsHardGoals,
    excludedTopics,
    priorities,
  };
}

function buildOperation({
  mode = 'full',
  brokers = [],
  moveReplicasOffVolumes = [],
  rebalanceDisk,
}: RebalanceSpec): Operation {
  if (mode === 'full') return { kind: rebalanceDisk ? 'rebalance-disks' : 'rebalance' };
  if (mode !== 'remove-disks') {
    if (brokers.length === 0) throw new InvalidResourceError(`The mode ${mode} needs spec.brokers.`);
    return { kind: mode, brokers };
  }
  const disks = moveReplicasOffVolumes.flatMap(({ brokerId, volumeIds = [] }) =>
    volumeIds.map((id) => ({ brokerId, path: logDirOf(`data-${id}`, brokerId) })),
  );
  if (disks.length === 0) throw new InvalidResourceError(`The mode ${mode} needs spec.moveReplicasOffVolumes.`);
  return { kind: mode, disks };
}

/** Returns the concurrency and throttle limits of the execution. As in Strimzi, 0 means the default. */
export const limitsOf = (spec: RebalanceSpec = {}) => ({
  movesPerBroker: spec.concurrentPartitionMovementsPerBroker || undefined,
  diskMovesPerBroker: spec.concurrentIntraBrokerPartitionMovements || undefined,
  leaderMoves: spec.concurrentLeaderMovements || undefined,
  maxThrottle: spec.replicationThrottle || undefined,
});
