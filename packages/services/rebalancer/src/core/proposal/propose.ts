/** Turns a snapshot and a request into a proposal. */
import { listed, partitionName, type Steps } from '@skarab/base';
import { racksOf } from '../cluster/racks.ts';
import { type ClusterSnapshot, NO_BROKER, type PartitionState } from '../cluster/snapshot.ts';
import { DEMOTION_ADVICE, findStillLed, HIDDEN_ADVICE } from '../execution/outcome.ts';
import { findRackRegression, isRackChecked } from '../execution/rack-check.ts';
import { ADJUSTABLE, type ExecutionSettings, executionSettings } from '../execution-settings.ts';
import { formatBytes, formatCount } from '../format.ts';
import { type GoalSettings, goalSettings } from '../goal-settings.ts';
import type { TopicMatcher } from '../goals/catalogue.ts';
import { DEMOTION, relieveDemoted } from '../goals/demotion.ts';
import { electPreferredLeaders, PREFERRED_LEADERS } from '../goals/preferred-leaders.ts';
import { buildModel, type OptimizationOptions } from '../model/build-model.ts';
import type { Reason } from '../model/cause.ts';
import type { ClusterModel } from '../model/model.ts';
import { impossible } from '../rebalance-error.ts';
import { EVACUATION, evacuateDisks } from '../search/disk-search.ts';
import { search } from '../search/search.ts';
import { buildGoalPlan, RACK_DISTRIBUTION } from './goal-plan.ts';
import { computeMoves } from './moves.ts';
import { buildOptimizationOptions } from './optimization-options.ts';
import { orderMoves } from './order.ts';
import { buildPreconditions } from './preconditions.ts';
import type { BrokerLoad, GoalReport, GoalState, Move, Proposal, RememberedBrokers } from './proposal.ts';
import { NONE_REMEMBERED } from './remembered-brokers.ts';
import {
  buildBrokerReport,
  collectWarnings,
  computeTotals,
  evaluateGoal,
  loadOf,
  loadSourceOf,
  warnOfThrottle,
} from './reports.ts';
import type { Operation, RebalanceRequest } from './request.ts';

/** Everything that a proposal depends on. */
export interface ProposalInputs {
  readonly snapshot: ClusterSnapshot;
  readonly request: RebalanceRequest;
  readonly settings: GoalSettings & ExecutionSettings;
  readonly matching: TopicMatcher;
  /** Default: no brokers. */
  readonly remembered?: RememberedBrokers;
}

/** The goal violations and broker loads of a model at one point of the search. */
interface Assessment {
  readonly goals: ReadonlyMap<string, GoalState>;
  readonly loads: readonly BrokerLoad[];
}

/**
 * The maximum number of search attempts. If an attempt produces moves that wait for each other's disk space or make the
 * rack spread worse, their partitions are pinned and the search is repeated.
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
  const { settings, matching, remembered = NONE_REMEMBERED } = given;
  const { removedBrokers = remembered.removedBrokers, demotedBrokers = remembered.demotedBrokers } = given.request;
  const request = { ...given.request, removedBrokers, demotedBrokers };
  const snapshot = withoutStateTopic(given);
  const inputs = { ...given, snapshot, request };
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
    const regressions = yield* findRackRegressions(moves, inputs);

    if (stuck.length + regressions.length === 0) {
      const { loads } = before;
      return yield* checkDemotion(snapshot, {
        ...describeRequest(model, inputs, requested),
        preconditions: yield* buildPreconditions(snapshot, remembered),
        moves: ordered,
        totals: yield* computeTotals(ordered, settings),
        goals,
        brokers: model.brokers
          .slice(0, -1)
          .map((one) => buildBrokerReport(one, loads[one.index]!, loadOf(model, one.index))),
        unknownReplicas: snapshot.brokers.reduce((sum, { unknownReplicas = 0 }) => sum + unknownReplicas, 0),
        load: loadSourceOf(snapshot),
        warnings: [...(yield* collectWarnings(model, request)), ...warnOfThrottle(ordered, settings)],
      });
    }

    const topics = new Map(snapshot.topics.map((topic) => [topic.id, topic]));
    const pinnedBefore = pinned.size;
    for (const [{ topicId, partition }] of [...stuck, ...regressions])
      pinned.add(topics.get(topicId)!.partitions[partition]!);
    if (attempt < MAX_ATTEMPTS && pinned.size > pinnedBefore) continue;

    if (regressions.length > 0) throw rackRegression(...regressions[0]!, describeRemoved(model, request));
    const [move, { brokerId, path }] = stuck[0]!;
    const problem = `the disk ${path} of broker ${brokerId} has no room for the ${formatBytes(move.size)} of ${partitionName(move)}`;
    throw impossible({ goal: 'DiskCapacityGoal', brokerId }, problem, 'Add disks, or raise disk.capacity.threshold.');
  }
}

function* findRackRegressions(moves: readonly Move[], { snapshot, settings }: ProposalInputs): Steps<[Move, string][]> {
  const racks = racksOf(snapshot.brokers);
  const found: [Move, string][] = [];
  for (const [index, move] of moves.entries()) {
    const regression = isRackChecked(move, settings) ? findRackRegression(move, racks) : undefined;
    if (regression !== undefined) found.push([move, regression]);
    if (index % 512 === 0) yield;
  }
  return found;
}

function rackRegression(move: Move, regression: string, removed: string): Error {
  return impossible(
    { goal: RACK_DISTRIBUTION, brokerId: move.from.find((id) => !move.to.includes(id)) },
    `${partitionName(move)} would move from ${move.from.join()} to ${move.to.join()}, so ${regression}`,
    `Start or add a broker in that rack.${removed} To give up the rack, set allow.lower.rack.spread=true.`,
  );
}

/**
 * Adds a warning if a demoted broker would keep some leaders.
 *
 * @throws RebalanceError if no move helps. Users take a proposal without moves as proof that a broker leads nothing.
 */
function* checkDemotion(snapshot: ClusterSnapshot, proposal: Proposal): Steps<Proposal> {
  const { namedBrokers, moves, warnings } = proposal;
  const stillLed = yield* findStillLed(proposal, snapshot);
  if (stillLed.length === 0) return proposal;
  const relieved = moves.filter(({ to, leader }) => !namedBrokers.includes(leader) && !namedBrokers.includes(to[0]!));
  const led = [...new Set(stillLed).difference(new Set(relieved.map(partitionName)))];
  if (led.length === 0) return proposal;

  const problem = `a demoted broker would still lead ${listed(led, ', ')}`;
  if (moves.length === 0) throw impossible({ goal: DEMOTION, brokerId: namedBrokers[0] }, problem, DEMOTION_ADVICE);
  return { ...proposal, warnings: [...warnings, `The execution will fail, because ${problem}. ${DEMOTION_ADVICE}`] };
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
    reject(unknownReplicas, 'topics that are new, deleted, or hidden by ACLs', HIDDEN_ADVICE);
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
  const isBalancing = BALANCING_OPERATIONS.includes(request.operation.kind);
  if (isBalancing && plan.goals.some(({ name }) => name === PREFERRED_LEADERS)) yield* electPreferredLeaders(model);
  yield* evacuateDisks(model);
  yield* search(model, plan);
  if (request.operation.kind !== 'undo') yield* relieveDemoted(model);

  const reports: GoalReport[] = [];
  for (const ranked of plan.goals) {
    const { name, isHard, goal } = ranked;
    const after = yield* evaluateGoal(model, goal);
    if (after.worst !== undefined && isHard && plan.isOptimized(ranked)) {
      const { brokerId, text } = after.worst;
      throw impossible(
        { goal: name, brokerId: brokerId === NO_BROKER ? undefined : brokerId },
        text,
        goal.advice + describeRemoved(model, request),
      );
    }
    reports.push({ name, isHard, before: before.goals.get(name)!, after });
  }

  return reports;
}

/** Explains why a live broker takes no replicas, because that can be the reason for a rejection. */
function describeRemoved({ brokers }: ClusterModel, { removedBrokers = [] }: RebalanceRequest): string {
  const unused = brokers.find(({ state, isFrozen }) => isFrozen && state.isAlive && removedBrokers.includes(state.id));
  return unused === undefined
    ? ''
    : ` Broker ${unused.state.id} is up, but an earlier request has removed it; add it to use it again.`;
}

/** Returns the reason to show for changes that come from the operation itself, and not from the search. */
function reasonOf({ kind }: Operation): Reason {
  if (kind === 'undo') return { goal: 'Undo', text: 'the last execution has moved it' };
  if (kind === 'demote-brokers') return { goal: DEMOTION, text: 'a demoted broker becomes the last replica' };
  return { goal: EVACUATION, text: 'the replication factor is lowered' };
}

function describeRequest(model: ClusterModel, inputs: ProposalInputs, options: OptimizationOptions) {
  const { snapshot, request, settings, matching } = inputs;
  const { operation } = request;
  const factors = (operation.kind === 'change-replication-factor' ? operation.changes : []).flatMap(
    ({ topics, factor }) => {
      const names = matching(topics);
      return snapshot.topics.filter(({ name }) => names.has(name)).map(({ id }) => [id, factor]);
    },
  );

  const isSpared = (state: PartitionState): boolean =>
    options.pinned.has(state) && (options.demoting.has(state.leader) || options.demoting.has(state.replicas[0]!));
  const spared = (options.pinned.size === 0 ? [] : snapshot.topics).flatMap(({ name, partitions }) =>
    partitions.filter(isSpared).map(({ partition }) => `${name}-${partition}`),
  );

  const limits = ([...ADJUSTABLE, 'allowsLowerRackSpread', 'diskCapacityThreshold'] as const).map((name) => [
    { ...executionSettings, ...goalSettings }[name].kafkaName,
    String(settings[name]),
  ]);
  const disks = model.disks
    .filter(({ isLeaving }) => isLeaving)
    .map(({ broker, state }) => ({ brokerId: model.brokers[broker]!.state.id, path: state.path }));
  return {
    operation: operation.kind,
    namedBrokers: 'brokers' in operation ? operation.brokers : [],
    emptied: [...[...options.leaving].map((brokerId) => ({ brokerId })), ...disks],
    replicationFactors: Object.fromEntries(factors),
    sparedPartitions: spared,
    settings: Object.fromEntries(limits),
    excludedTopics: [...options.excludedTopics],
    excludedBrokers: [...options.excluded],
    demotedBrokers: [...options.demoted],
  };
}
