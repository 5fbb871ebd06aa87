/**
 * The optimizer. It improves the goals in priority order, and repeats until nothing changes.
 *
 * There are two kinds of action:
 *
 * - The action lowers one goal's violation, and does not raise the violation of an earlier goal.
 * - The action raises no violation, and improves the overall balance by a minimum amount.
 *
 * Violations are non-negative integers, so the search terminates.
 */
import type { Steps } from '@skarab/base';
import type { BrokerGoal, BrokerProblem, DiskGoal, RankedGoal } from '../goals/goal.ts';
import type { ClusterModel } from '../model/model.ts';
import { Resource } from '../model/resources.ts';
import { ActionFinder } from './action-finder.ts';
import { BalanceScorer } from './balance-scorer.ts';
import { improveDisks } from './disk-search.ts';
import { EVERYTHING, type Scope } from './scope.ts';

/** The goals of one search, and the movements that it may use. */
export interface GoalPlan {
  /** The goals in priority order, hard goals first. */
  readonly goals: readonly RankedGoal[];
  /**
   * Whether the search tries to improve a goal. A goal that is not optimized is still protected from being made worse
   * by later goals.
   */
  readonly isOptimized: (goal: RankedGoal) => boolean;
  readonly scope: Scope;
  /** Goals that no action may make worse, although they are neither optimized nor reported. */
  readonly guards?: readonly RankedGoal[];
}

const CHECKS_PER_STEP = 64;
/**
 * For a soft goal, an action must gain at least this fraction of an average replica's load, unless it fully solves the
 * problem.
 */
const MIN_GAIN_FRACTION = 0.25;

const isBrokerGoal = (ranked: RankedGoal): ranked is RankedGoal<BrokerGoal> => ranked.goal.level === 'brokers';
const isDiskGoal = (ranked: RankedGoal): ranked is RankedGoal<DiskGoal> => ranked.goal.level === 'disks';

export function* search(model: ClusterModel, { goals, isOptimized, scope, guards = [] }: GoalPlan): Steps<void> {
  const brokerGoals = goals.filter(isBrokerGoal);
  const guarded = [...guards.filter(isBrokerGoal), ...brokerGoals];
  const diskGoals = goals.filter(isDiskGoal);
  const allBounds = brokerGoals.flatMap(({ goal: { bounds } }) => (bounds?.isAroundMean ? [bounds] : []));
  const finder = new ActionFinder(model, new BalanceScorer(model, allBounds));
  for (let hasChanged = true; hasChanged; ) {
    hasChanged = false;
    for (const ranked of brokerGoals.filter(isOptimized))
      if (yield* improve(model, finder, ranked, guarded, scope)) hasChanged = true;
    for (const [rank, ranked] of diskGoals.entries()) {
      const protectedGoals = diskGoals.slice(0, rank).map(({ goal }) => goal);
      if (isOptimized(ranked) && (yield* improveDisks(model, ranked, protectedGoals))) hasChanged = true;
    }
  }
}

/** Works on each problem of a goal until it is solved or no action helps. Returns whether the model has changed. */
function* improve(
  model: ClusterModel,
  finder: ActionFinder,
  ranked: RankedGoal<BrokerGoal>,
  all: readonly RankedGoal<BrokerGoal>[],
  softScope: Scope,
): Steps<boolean> {
  const { name, goal, isHard } = ranked;
  const rank = all.indexOf(ranked);
  const earlier = all.slice(0, rank).map((other) => other.goal);

  // First try not to make the later hard goals worse either. If that is impossible, allow it: those goals are optimized
  // later, and can be repaired then.
  const laterHard = all.slice(rank + 1).flatMap((other) => (other.isHard ? [other.goal] : []));
  const attempts = laterHard.length === 0 ? [earlier] : [[...earlier, ...laterHard], earlier];
  const scope = isHard ? EVERYTHING : softScope;
  const minUsefulGain = isHard ? 0 : computeMinUsefulGain(model, goal);

  function* findAction(problem: BrokerProblem) {
    const minGain = Math.max(1, Math.min(problem.amount(), minUsefulGain));
    for (const protectedGoals of attempts) {
      const action = yield* finder.find({ goal, problem, protectedGoals, scope, minGain, isThorough: isHard });
      if (action !== undefined) return action;
    }
    if (goal.bounds?.resource !== Resource.LEADERS) return undefined;
    return yield* finder.findBalancingSwap({
      goal,
      problem,
      protectedGoals: all.map((other) => other.goal),
      scope,
      minGain,
      isThorough: false,
    });
  }

  let hasChanged = false;
  for (let place = 0; place < goal.checkCount; place++) {
    for (const problem of goal.problemsAt(place)) {
      let reason: { goal: string; text: string } | undefined;
      while (problem.amount() > 0) {
        const action = yield* findAction(problem);
        if (action === undefined) break;
        reason ??= { goal: name, text: problem.text() };
        const { broker, isShortage } =
          problem.receiver === undefined ? problem : { broker: problem.receiver, isShortage: true };
        action.apply(reason, { broker, isShortage, countsLeaders: goal.movementTypes.includes('leader') });
        hasChanged = true;
      }
    }
    if (place % CHECKS_PER_STEP === 0) yield;
  }

  return hasChanged;
}

function computeMinUsefulGain(model: ClusterModel, { bounds }: BrokerGoal): number {
  if (bounds === undefined) return 0;
  const total = (resource: Resource): number =>
    model.brokers.reduce((sum, { index }) => sum + model.load(index, resource), 0);
  return (MIN_GAIN_FRACTION * total(bounds.resource)) / Math.max(1, total(Resource.REPLICAS));
}
