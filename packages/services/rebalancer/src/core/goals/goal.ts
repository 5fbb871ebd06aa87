/**
 * The interface between the goals and the search. A goal's violation is an integer that says how far the model is from
 * meeting the goal.
 */
import type { Action, MovementType } from '../model/action.ts';
import type { Disk } from '../model/brokers.ts';
import type { Resource } from '../model/resources.ts';

/** One violation of a goal, such as one overloaded broker. */
export interface Problem {
  readonly broker: number;
  /** Returns the current size of the problem, in the goal's unit. 0 means that it is solved. */
  amount(): number;
  /** Describes the problem without a full stop, such as `broker 3 has 40 replicas, above the limit of 33`. */
  text(): string;
}

export interface BrokerProblem extends Problem {
  /** True if the broker has too little load and must receive some; false if it has too much. */
  readonly isShortage: boolean;
  /** The broker that must receive the load, if the problem's text names one other than `broker`. */
  readonly receiver?: number;
  /** Returns the replicas on the given broker whose movement could help, as ascending replica indexes. */
  candidates(broker: number): readonly number[];
}

interface GoalChecks<Found extends Problem> {
  /**
   * The number of indexes that `problemsAt` accepts. Depending on the goal, an index stands for a broker, a topic, a
   * partition or a replica.
   */
  readonly checkCount: number;
  problemsAt(place: number): readonly Found[];
  /** A sentence that tells the user what to do if the goal cannot be met. */
  readonly advice: string;
}

/** An inter-broker goal: it is met by moving replicas or leadership between brokers. */
export interface BrokerGoal extends GoalChecks<BrokerProblem> {
  readonly level: 'brokers';
  /** The types of movement that can help this goal, cheapest first. */
  readonly movementTypes: readonly MovementType[];
  /** Each broker's bounds, if the goal limits the load of one resource. */
  readonly bounds?: LoadBounds;
  /** Returns how much the action would change the goal's violation. A negative result is an improvement. */
  change(action: Action): number;
}

/**
 * An intra-broker goal: it is met by moving replicas between the disks of a broker. `problemsAt` takes a broker index.
 */
export interface DiskGoal extends GoalChecks<Problem> {
  readonly level: 'disks';
  /** Returns the lower and upper bound of a disk's load, in bytes. */
  boundsOf(disk: Disk): readonly [number, number];
  /** Describes a disk that is out of its bounds. */
  describe(disk: Disk): string;
}

export type Goal = BrokerGoal | DiskGoal;

/** The lower and upper bound of one resource's load, indexed by broker. */
export interface LoadBounds {
  readonly resource: Resource;
  readonly lower: Float64Array;
  readonly upper: Float64Array;
  /** True for a distribution goal, whose bounds lie around the mean; false for a capacity goal. */
  readonly isAroundMean: boolean;
}

/** An entry in a request's priority list: a goal, its name, and whether it is a hard goal. */
export interface RankedGoal<Kind extends Goal = Goal> {
  readonly name: string;
  readonly isHard: boolean;
  readonly goal: Kind;
}

export const NO_PROBLEMS: readonly never[] = [];

/** Returns the distance of `value` from the bounds, or 0 if it is within them. */
export function distanceFromBounds(value: number, lower: number, upper: number): number {
  return value > upper ? value - upper : value < lower ? lower - value : 0;
}
