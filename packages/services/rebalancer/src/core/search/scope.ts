/** Restricts which actions the soft goals may use in an operation. Hard goals may use any legal action. */
import type { Action } from '../model/action.ts';
import { Flag, type Model, NONE } from '../model/model.ts';

export interface Scope {
  permits(action: Action): boolean;
  /** Whether replicas may move between the two brokers at all. */
  connects(one: number, other: number): boolean;
}

export const EVERYTHING: Scope = { permits: () => true, connects: () => true };

export const ONLY_LEADERS: Scope = { permits: ({ shift }) => shift === 'leader', connects: () => false };

/** The scope of `add-brokers`: replicas may only move to the new brokers, or back to where they are in the real cluster. */
export function ontoBrokers(model: Model, brokerIds: readonly number[]): Scope {
  const isNew = model.brokers.map(({ state }) => brokerIds.includes(state.id));
  const connects = (one: number, other: number): boolean => isNew[one]! || isNew[other]!;
  const mayMove = (replica: number, to: number): boolean =>
    isNew[to]! || (model.has(replica, Flag.MOVED) && model.wasOn(model.partitionOf[replica]!, to));
  return {
    connects,
    permits: ({ shift, out, back, from, to }) =>
      shift === 'leader' ? connects(from, to) : mayMove(out, to) && (back === NONE || mayMove(back, from)),
  };
}

/** A scope that copies no additional data: only replicas that are moving anyway may be redirected, and only their partitions may change leaders. */
export function whatMovesAnyway(model: Model): Scope {
  const isMoving = (partition: number): boolean => {
    for (let replica = model.firstReplica[partition]!; replica < model.firstReplica[partition + 1]!; replica++)
      if (model.has(replica, Flag.MOVED)) return true;
    return false;
  };
  const mayShift = ({ shift }: Action, replica: number): boolean =>
    replica === NONE || (shift === 'leader' ? isMoving(model.partitionOf[replica]!) : model.has(replica, Flag.MOVED));
  return { connects: () => true, permits: (action) => mayShift(action, action.out) && mayShift(action, action.back) };
}
