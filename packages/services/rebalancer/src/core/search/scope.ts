/** Restricts which actions the soft goals may use in an operation. Hard goals may use any legal action. */
import type { Action } from '../model/action.ts';
import { type ClusterModel, NONE, ReplicaFlag } from '../model/model.ts';

export interface Scope {
  permits(action: Action): boolean;
  /** Whether replicas may move between the two brokers at all. */
  connects(one: number, other: number): boolean;
}

export const EVERYTHING: Scope = { permits: () => true, connects: () => true };

export const ONLY_LEADERS: Scope = { permits: ({ movementType }) => movementType === 'leader', connects: () => false };

/**
 * The scope of `add-brokers`: replicas may only move to the new brokers, or back to where they are in the real cluster.
 */
export function ontoBrokers(model: ClusterModel, brokerIds: readonly number[]): Scope {
  const isNew = model.brokers.map(({ state }) => brokerIds.includes(state.id));
  const connects = (one: number, other: number): boolean => isNew[one]! || isNew[other]!;
  const mayMove = (replica: number, to: number): boolean =>
    isNew[to]! || (model.has(replica, ReplicaFlag.MOVED) && model.wasOn(model.partitionOf[replica]!, to));
  return {
    connects,
    permits: ({ movementType, out, back, from, to }) =>
      movementType === 'leader' ? connects(from, to) : mayMove(out, to) && (back === NONE || mayMove(back, from)),
  };
}

/**
 * A scope that causes no additional copying. Only a replica that is moving anyway may be redirected to another broker.
 * A partition may change its leader only if one of its replicas is moving.
 */
export function onlyMovingReplicas(model: ClusterModel): Scope {
  const isMoving = (partition: number): boolean => {
    for (let replica = model.firstReplica[partition]!; replica < model.firstReplica[partition + 1]!; replica++)
      if (model.has(replica, ReplicaFlag.MOVED)) return true;
    return false;
  };
  const mayMove = ({ movementType }: Action, replica: number): boolean =>
    replica === NONE ||
    (movementType === 'leader' ? isMoving(model.partitionOf[replica]!) : model.has(replica, ReplicaFlag.MOVED));
  return { connects: () => true, permits: (action) => mayMove(action, action.out) && mayMove(action, action.back) };
}
