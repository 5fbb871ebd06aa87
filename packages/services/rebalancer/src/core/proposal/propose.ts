/** Turns a snapshot and a request into a proposal. */
import type { Steps } from '@skarab/base';
import { type ClusterSnapshot, NO_BROKER } from '../cluster/snapshot.ts';
import type { ExecutionSettings } from '../execution-settings.ts';
import { formatBytes, formatCount } from '../format.ts';
import type { GoalSettings } from '../goal-settings.ts';
import type { TopicMatcher } from '../goals/catalogue.ts';
import { buildModel, type OptimizationOptions } from '../model/build-model.ts';
import type { ClusterModel, Reason } from '../model/model.ts';
import { impossible } from '../rebalance-error.ts';
import { EVACUATION, evacuateDisks } from '../search/disk-search.ts';
import { search } from '../search/search.ts';
import { buildGoalPlan, DEMOTION } from './goal-plan.ts';
import { computeMoves } from './moves.ts';
import { buildOptimizationOptions } from './optimization-options.ts';
import { orderMoves } from './order.ts';
import { type BrokerLoad, type GoalReport, type GoalState, nameOf, type Proposal } from './proposal.ts';
import { buildBrokerReport, collectWarnings, computeTotals, evaluateGoal, loadOf, loadSourceOf } from './reports.ts';
import type { Operation, RebalanceRequest } from './request.ts';

/** Everything that a proposal depends on. */
export interface ProposalInputs {
  readonly snapshot: ClusterSnapshot;
  readonly request: RebalanceRequest;
  readonly settings: GoalSettings & ExecutionSettings;
  readonly matching: TopicMatcher;
}

/** The goal violations and broker loads of a model at one point of the search. */
interface Assessment {
  readonly goals: ReadonlyMap<string, GoalState>;
  readonly loads: readonly BrokerLoad[];
}

/**
 * The maximum number of search attempts. If an attempt produces moves that wait for each other's disk space, their
 * partitions are pinned and the search is repeated.
 */
const MAX_ATTEMPTS = 6;
const BALANCING_OPERATIONS: readonly Operation['kind'][] = ['rebalance', 'rebalance-disks', 'add-brokers'];

/**
 * Computes a proposal. The same inputs always give the same proposal.
 * Code path: rebalance, step 2 — builds the cluster model, optimizes the goals in priority order, and orders the moves
 * so that each fits on its disk.
 *
 * @throws RebalanceError
 */
export function* propose(given: ProposalInputs): Steps<Proposal> {
  const inputs = { ...given, snapshot: withoutStateTopic(given) };
  const { snapshot, request, settings, matching } = inputs;
  const { operation, priorities = [] } = request;
  const requested = yield* buildOptimizationOptions(snapshot, request, settings, matching);
  const pinned = new Set(requested.pinned);
  const options = { ...requested, pinned };
  let before: Assessment | undefined;
  if (options.placements.size > 0)
    before = yield* assess(yield* buildModel(snapshot, { ...options, placements: new Map() }, settings), inputs);

  for (let attempt = 1; ; attempt++) {
    const model = yield* buildModel(snapshot, options, settings);
    before ??= yield* assess(model, inputs);
    const goals = yield* optimize(model, inputs, before);
    const moves = yield* computeMoves(model, options, reasonOf(operation));
    if (moves.length === 0) yield* checkEmpty(snapshot, options.leaving);
    const { ordered, stuck } = yield* orderMoves(moves, snapshot, settings.diskCapacityThreshold, priorities);

    if (stuck.length === 0) {
      const { loads } = before;
      return {
        ...describeRequest(model, operation, options),
        moves: ordered,
        totals: yield* computeTotals(ordered, settings),
        goals,
        brokers: model.brokers
          .slice(0, -1)
          .map((one) => buildBrokerReport(one, loads[one.index]!, loadOf(model, one.index))),
        load: loadSourceOf(snapshot),
        warnings: yield* collectWarnings(model),
      };
    }

    const topics = new Map(snapshot.topics.map((topic) => [topic.id, topic]));
    const pinnedBefore = pinned.size;
    for (const [{ topicId, partition }] of stuck) pinned.add(topics.get(topicId)!.partitions[partition]!);
    if (attempt < MAX_ATTEMPTS && pinned.size > pinnedBefore) continue;

    const [move, { brokerId, path }] = stuck[0]!;
    const problem = `the disk ${path} of broker ${brokerId} has no room for the ${formatBytes(move.size)} of ${nameOf(move)}`;
    throw impossible({ goal: 'DiskCapacityGoal', brokerId }, problem, 'Add disks, or raise disk.capacity.threshold.');
  }
}

/**
 * Checks that the brokers being removed would really be empty. Users take a proposal without moves as proof that a
 * broker is empty.
 *
 * @throws RebalanceError
 */
function* checkEmpty({ brokers, topics }: ClusterSnapshot, leaving: ReadonlySet<number>): Steps<void> {
  for (const { id: brokerId, unknownReplicas = 0 } of brokers.filter(({ id }) => leaving.has(id))) {
    const reject = (count: number, what: string, advice: string): void => {
      if (count === 0) return;
      const problem = `broker ${brokerId} has ${formatCount(count, 'replica')} of ${what}`;
      throw impossible({ goal: EVACUATION, brokerId }, problem, advice);
    };
    let moving = 0;
    for (const { partitions } of topics) {
      moving += partitions.filter(({ replicas }) => replicas.includes(brokerId)).length;
      yield;
    }
    reject(moving, 'partitions that are already being reassigned', 'Try again when that has ended.');
    const advice = "Allow the rebalancer's principal to describe all topics, and try again.";
    reject(unknownReplicas, 'topics that are new, deleted, or hidden by ACLs', advice);
  }
}

/**
 * Returns how far the cluster currently is from meeting each goal, without running the search.
 *
 * @throws RebalanceError
 */
export function* assessGoals(given: ProposalInputs): Steps<ReadonlyMap<string, GoalState>> {
  const snapshot = withoutStateTopic(given);
  const options = yield* buildOptimizationOptions(snapshot, given.request, given.settings, given.matching);
  return (yield* assess(yield* buildModel(snapshot, options, given.settings), given)).goals;
}

/**
 * Removes the state topic from the snapshot for balancing operations. The first execution creates this topic, so a
 * small cluster would otherwise be unbalanced again right after its first rebalance.
 */
function withoutStateTopic({ snapshot, request, settings }: ProposalInputs): ClusterSnapshot {
  if (!BALANCING_OPERATIONS.includes(request.operation.kind)) return snapshot;
  return { ...snapshot, topics: snapshot.topics.filter(({ name }) => name !== settings.stateTopic) };
}

function* assess(model: ClusterModel, { request, settings, matching }: ProposalInputs): Steps<Assessment> {
  const goals = new Map<string, GoalState>();
  for (const { name, goal } of (yield* buildGoalPlan(model, request, settings, matching)).goals)
    goals.set(name, yield* evaluateGoal(model, goal));
  return { goals, loads: model.brokers.map(({ index }) => loadOf(model, index)) };
}

/**
 * Runs the search on the model, and returns each goal's state before and after.
 *
 * @throws RebalanceError if a hard goal is not met.
 */
function* optimize(
  model: ClusterModel,
  { request, settings, matching }: ProposalInputs,
  before: Assessment,
): Steps<GoalReport[]> {
  const plan = yield* buildGoalPlan(model, request, settings, matching);
  yield* evacuateDisks(model);
  yield* search(model, plan);

  const reports: GoalReport[] = [];
  for (const ranked of plan.goals) {
    const { name, isHard, goal } = ranked;
    const after = yield* evaluateGoal(model, goal);
    if (after.worst !== undefined && isHard && plan.isOptimized(ranked)) {
      const { brokerId, text } = after.worst;
      throw impossible({ goal: name, brokerId: brokerId === NO_BROKER ? undefined : brokerId }, text, goal.advice);
    }
    reports.push({ name, isHard, before: before.goals.get(name)!, after });
  }

  return reports;
}

/** Returns the reason to show for changes that come from the operation itself, and not from the search. */
function reasonOf({ kind }: Operation): Reason {
  if (kind === 'undo') return { goal: 'Undo', text: 'the last execution has moved it' };
  if (kind === 'demote-brokers') return { goal: DEMOTION, text: 'a demoted broker becomes the last replica' };
  return { goal: EVACUATION, text: 'the replication factor is lowered' };
}

function describeRequest(model: ClusterModel, operation: Operation, options: OptimizationOptions) {
  const disks = model.disks
    .filter(({ isLeaving }) => isLeaving)
    .map(({ broker, state }) => ({ brokerId: model.brokers[broker]!.state.id, path: state.path }));
  return {
    operation: operation.kind,
    namedBrokers: 'brokers' in operation ? operation.brokers : [],
    emptied: [...[...options.leaving].map((brokerId) => ({ brokerId })), ...disks],
    excludedTopics: [...options.excludedTopics],
    excludedBrokers: [...options.excluded],
    demotedBrokers: [...options.demoted],
  };
}
