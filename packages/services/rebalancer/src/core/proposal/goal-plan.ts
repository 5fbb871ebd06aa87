/** Decides which goals an operation optimizes, in which order, and which movements they may use. */
import type { Steps } from '@skarab/base';
import type { ExecutionSettings } from '../execution-settings.ts';
import type { GoalSettings } from '../goal-settings.ts';
import { GOALS, resolveGoalName, type TopicMatcher } from '../goals/catalogue.ts';
import { DEMOTION, demotionGoal } from '../goals/demotion.ts';
import { evacuationGoal } from '../goals/evacuation.ts';
import type { RankedGoal } from '../goals/goal.ts';
import type { ClusterModel } from '../model/model.ts';
import { invalidRequest } from '../rebalance-error.ts';
import { EVACUATION } from '../search/disk-search.ts';
import { EVERYTHING, ONLY_LEADERS, onlyMovingReplicas, ontoBrokers } from '../search/scope.ts';
import type { GoalPlan } from '../search/search.ts';
import type { RebalanceRequest } from './request.ts';

const DISK_CAPACITY = 'IntraBrokerDiskCapacityGoal';
const DISK_DISTRIBUTION = 'IntraBrokerDiskUsageDistributionGoal';
/**
 * This goal is always treated as a hard goal. A user who requests it would rather see the proposal fail than get two
 * replicas in one rack.
 */
const ALWAYS_HARD = 'RackAwareGoal';
export const RACK_DISTRIBUTION = 'RackAwareDistributionGoal';

/**
 * Returns the operation's goals as `[name, isHard]` pairs, hard goals first.
 *
 * @throws RebalanceError
 */
function resolveGoalNames(
  { operation, goals, skipsHardGoals }: RebalanceRequest,
  settings: GoalSettings,
): [string, boolean][] {
  if (operation.kind === 'remove-disks') return resolveDiskGoalNames(goals ?? []);
  if (operation.kind === 'rebalance-disks') return resolveDiskGoalNames(goals ?? [DISK_DISTRIBUTION]);
  const hard = settings.hardGoals.map(resolveGoalName);
  const named = (goals ?? settings.defaultGoals).map(resolveGoalName);
  const first = named.filter((name) => name === ALWAYS_HARD);
  const all = [...new Set([...first, ...(skipsHardGoals === true && goals !== undefined ? [] : hard), ...named])];
  return all
    .map((name): [string, boolean] => [name, name === ALWAYS_HARD || hard.includes(name)])
    .sort((a, b) => Number(b[1]) - Number(a[1]));
}

/**
 * Returns the `[name, isHard]` pairs for an intra-broker operation.
 *
 * @throws RebalanceError if a goal is not an intra-broker goal.
 */
function resolveDiskGoalNames(goals: readonly string[]): [string, boolean][] {
  const names = [...new Set([DISK_CAPACITY, ...goals.map(resolveGoalName)])];
  const other = names.find((name) => name !== DISK_CAPACITY && name !== DISK_DISTRIBUTION);
  if (other !== undefined)
    throw invalidRequest(
      `Moves between disks cannot improve ${other}; their goals are ${DISK_CAPACITY} and ${DISK_DISTRIBUTION}`,
    );
  return names.map((name) => [name, name === DISK_CAPACITY]);
}

/** @throws RebalanceError if a goal is unknown, or does not suit the operation. */
export function* buildGoalPlan(
  model: ClusterModel,
  request: RebalanceRequest,
  settings: GoalSettings & ExecutionSettings,
  matching: TopicMatcher,
): Steps<GoalPlan> {
  const plan = yield* planRequestedGoals(model, request, settings, matching);
  const hasRackGoal = plan.goals.some(({ name, isHard }) => isHard && [ALWAYS_HARD, RACK_DISTRIBUTION].includes(name));
  const hasRacks = new Set(model.brokers.map(({ rack }) => rack)).size < model.brokers.length;
  if (hasRackGoal || !hasRacks || settings.allowsLowerRackSpread) return plan;

  // A request without a hard rack goal does not repair the spread, but must not make it worse either.
  const guard = { name: RACK_DISTRIBUTION, isHard: false, goal: GOALS[RACK_DISTRIBUTION]!(model, settings, matching) };
  return { ...plan, guards: [guard] };
}

function* planRequestedGoals(
  model: ClusterModel,
  request: RebalanceRequest,
  settings: GoalSettings,
  matching: TopicMatcher,
): Steps<GoalPlan> {
  const { operation } = request;
  const goals: RankedGoal[] = [];
  for (const [name, isHard] of resolveGoalNames(request, settings)) {
    goals.push({ name, isHard, goal: GOALS[name]!(model, settings, matching) });
    yield;
  }

  const isOptimized = (): boolean => true;

  switch (operation.kind) {
    case 'rebalance':
    case 'rebalance-disks':
    case 'remove-disks':
      return { goals, isOptimized, scope: EVERYTHING };
    case 'add-brokers':
      return { goals, isOptimized: isBrokerGoalOrHard, scope: ontoBrokers(model, operation.brokers) };
    case 'undo':
      return { goals, isOptimized: () => false, scope: EVERYTHING };
    case 'demote-brokers': {
      const demotion = { name: DEMOTION, isHard: false, goal: demotionGoal(model, operation.brokers) };
      const ranked = goals.toSpliced(goals.findLastIndex(({ isHard }) => isHard) + 1, 0, demotion);
      return { goals: ranked, isOptimized: (goal) => goal === demotion, scope: ONLY_LEADERS };
    }
    default: {
      const evacuation = { name: EVACUATION, isHard: true, goal: yield* evacuationGoal(model) };
      return { goals: [evacuation, ...goals], isOptimized: isBrokerGoalOrHard, scope: onlyMovingReplicas(model) };
    }
  }
}

const isBrokerGoalOrHard = ({ isHard, goal }: RankedGoal): boolean => isHard || goal.level === 'brokers';
