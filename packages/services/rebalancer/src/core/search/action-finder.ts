/**
 * Finds an action that reduces one problem of a goal. It tries leadership movements before replica movements, and
 * single movements before swaps.
 *
 * Whether an action is found depends only on the state of the model. So optimizing an already optimized model proposes
 * nothing. Which action is found also depends on where the previous scan ended.
 */
import { getOrInsert, type Steps } from '@skarab/base';
import type { BrokerGoal, BrokerProblem } from '../goals/goal.ts';
import { Action, type MovementType } from '../model/action.ts';
import { type ClusterModel, NONE } from '../model/model.ts';
import { Resource } from '../model/resources.ts';
import type { BalanceScorer } from './balance-scorer.ts';
import { PartnerSelector } from './partners.ts';
import type { Scope } from './scope.ts';

/** The problem that an action must reduce, and the constraints that it must respect. */
export interface SearchTask {
  readonly goal: BrokerGoal;
  readonly problem: BrokerProblem;
  /** The goals that must not get worse. */
  readonly protectedGoals: readonly BrokerGoal[];
  readonly scope: Scope;
  /** The smallest reduction of the violation that justifies an action. */
  readonly minGain: number;
  /**
   * Whether to try all brokers before giving up, as for a hard goal. Otherwise only the most promising ones are tried.
   */
  readonly isThorough: boolean;
}

/**
 * A scan ends when it has found this many acceptable actions. It also ends after `MAX_TRIES` candidates, if it has
 * found at least one acceptable action.
 */
const MAX_ACCEPTED = 48;
const MAX_TRIES = 1024;
const FEW_PARTNERS = 3;
const MANY_PARTNERS = 16;
const SWAP_PARTNERS = 6;
/** The number of replicas that the first, quick scan tries. That scan considers only the few best partner brokers. */
const FIRST_ROWS = 64;
const SWAP_SAMPLE = 24;
const HEAVIEST = 8;
/** Scans step through a replica list by this prime, so that consecutive candidates come from different topics. */
const STRIDE = 7919;
/** The smallest gain in overall balance that justifies a leadership swap in `findBalancingSwap`. */
const MIN_BALANCING_GAIN = 0.005;
const CANDIDATES_PER_STEP = 2000;

export class ActionFinder {
  readonly #model: ClusterModel;
  readonly #scorer: BalanceScorer;
  readonly #partners: PartnerSelector;
  readonly #candidate: Action;
  readonly #best: Action;
  #task!: SearchTask;
  #measure!: Pick<BrokerGoal, 'change'>;
  #bestScore = 0;
  #found = 0;
  #tried = 0;
  #work = 0;
  #cursor = 0;

  constructor(model: ClusterModel, scorer: BalanceScorer) {
    this.#model = model;
    this.#scorer = scorer;
    this.#partners = new PartnerSelector(model, scorer);
    this.#candidate = new Action(model);
    this.#best = new Action(model);
  }

  /** Returns the best action found, or undefined. The returned object is overwritten by the next call. */
  *find(task: SearchTask): Steps<Action | undefined> {
    this.#begin(task, task.goal);
    const { movementTypes, bounds } = task.goal;
    const isSwapUseful = bounds !== undefined && bounds.resource !== Resource.REPLICAS;
    if (movementTypes.includes('leader')) {
      yield* this.#scanLeaders();
      if (this.#found === 0 && isSwapUseful && bounds.resource !== Resource.LEADERS) yield* this.#swapLeaders();
    }

    if (this.#found === 0 && movementTypes.includes('replica')) {
      const partners = this.#partners;
      partners.rank(task.goal, task.problem, task.scope);
      this.#work += this.#model.brokers.length / 4;
      if (bounds !== undefined) yield* this.#scanReplicas(partners.best(FEW_PARTNERS), FIRST_ROWS);
      if (this.#found === 0) yield* this.#scanReplicas(partners.best(MANY_PARTNERS));
      if (this.#found === 0 && task.isThorough) yield* this.#scanReplicas(partners.all);
      if (this.#found === 0 && isSwapUseful)
        yield* this.#swapReplicas(partners.best(task.isThorough ? MANY_PARTNERS : SWAP_PARTNERS), bounds.resource);
    }

    return this.#found === 0 ? undefined : this.#best;
  }

  /**
   * Finds a leadership swap that prepares a later improvement. The swap does not reduce the problem itself. It moves
   * the brokers' other loads toward the middle of their bounds.
   *
   * This helps because a broker at the edge of one goal's bounds cannot give up a leader for another goal. The task
   * must protect all goals, or the search might not terminate.
   */
  *findBalancingSwap(task: SearchTask): Steps<Action | undefined> {
    const change = (action: Action): number => -this.#scorer.gainOf(action);
    this.#begin({ ...task, minGain: MIN_BALANCING_GAIN }, { change });
    yield* this.#swapLeaders();
    return this.#found === 0 ? undefined : this.#best;
  }

  #begin(task: SearchTask, measure: Pick<BrokerGoal, 'change'>): void {
    this.#task = task;
    this.#measure = measure;
    this.#found = 0;
    this.#tried = 0;
  }

  *#scanLeaders(): Steps<void> {
    const { firstReplica, partitionOf, leaderOf, brokerOf } = this.#model;
    const { broker, isShortage, candidates } = this.#task.problem;
    const replicas = candidates(broker);
    for (let row = 0; row < replicas.length && !this.#isSatisfied; row++) {
      const replica = pick(replicas, this.#cursor++);
      const partition = partitionOf[replica]!;
      const leader = leaderOf[partition]!;
      if (isShortage && leader !== replica) this.#consider('leader', leader, broker, NONE);
      if (!isShortage && leader === replica)
        for (let other = firstReplica[partition]!; other < firstReplica[partition + 1]!; other++)
          if (other !== replica) this.#consider('leader', replica, brokerOf[other]!, NONE);
      if (this.#isStepOver()) yield;
    }
  }

  *#scanReplicas(partners: readonly number[], maxRows = Number.POSITIVE_INFINITY): Steps<void> {
    const { broker, isShortage, candidates } = this.#task.problem;
    const lists = isShortage ? partners.map(candidates) : [candidates(broker)];
    const rows = lists.reduce((most, { length }) => Math.max(most, length), 0);
    for (let row = 0; row < Math.min(rows, maxRows) && !this.#isSatisfied; row++) {
      const position = this.#cursor++;
      if (isShortage) {
        for (const list of lists) if (row < list.length) this.#consider('replica', pick(list, position), broker, NONE);
      } else {
        const replica = pick(lists[0]!, position);
        for (const partner of partners) this.#consider('replica', replica, partner, NONE);
      }
      if (this.#isStepOver()) yield;
    }
  }

  *#swapReplicas(partners: readonly number[], resource: Resource): Steps<void> {
    const own = this.#sampleOn(this.#task.problem.broker, resource);
    for (const partner of partners) {
      if (this.#isSatisfied) return;
      yield* this.#swap('replica', own, partner, this.#sampleOn(partner, resource));
    }
  }

  /**
   * Tries leadership swaps. Two brokers can swap leadership if each is a follower of a partition that the other leads.
   */
  *#swapLeaders(): Steps<void> {
    const { firstReplica, partitionOf, leaderOf, brokerOf, replicasOn } = this.#model;
    const given = new Map<number, number[]>();
    const taken = new Map<number, number[]>();
    for (const replica of replicasOn[this.#task.problem.broker]!) {
      const partition = partitionOf[replica]!;
      const leader = leaderOf[partition]!;
      this.#work++;
      if (leader !== replica) getOrInsert(taken, brokerOf[leader]!, () => []).push(leader);
      else
        for (let other = firstReplica[partition]!; other < firstReplica[partition + 1]!; other++)
          if (other !== replica) getOrInsert(given, brokerOf[other]!, () => []).push(replica);
    }
    for (const [partner, own] of given) {
      if (this.#isSatisfied) return;
      const theirs = taken.get(partner);
      if (theirs !== undefined) yield* this.#swap('leader', spreadSample(own), partner, spreadSample(theirs));
    }
  }

  *#swap(movementType: MovementType, own: readonly number[], partner: number, theirs: readonly number[]): Steps<void> {
    for (const out of own) for (const back of theirs) this.#consider(movementType, out, partner, back);
    if (this.#isStepOver()) yield;
  }

  /** Returns a sample of the broker's replicas that includes heavy users of the resource. */
  #sampleOn(broker: number, resource: Resource): readonly number[] {
    const model = this.#model;
    const replicas = model.replicasOn[broker]!;
    if (replicas.length <= SWAP_SAMPLE + HEAVIEST) return replicas;
    this.#work += replicas.length / 4;
    // Split the replicas into `HEAVIEST` interleaved groups and take the heaviest of each, which needs no sorting.
    const heaviest = replicas.slice(0, HEAVIEST);
    const weights = new Float64Array(HEAVIEST);
    for (let position = 0; position < replicas.length; position++) {
      const weight = model.weights[model.rowOf(replicas[position]!) + resource]!;
      if (weight <= weights[position % HEAVIEST]!) continue;
      weights[position % HEAVIEST] = weight;
      heaviest[position % HEAVIEST] = replicas[position]!;
    }
    return heaviest.concat(spreadSample(replicas));
  }

  #consider(movementType: MovementType, out: number, to: number, back: number): void {
    const { protectedGoals, scope, minGain } = this.#task;
    const action = this.#candidate;
    this.#tried++;
    this.#work++;
    action.set(movementType, out, to, back);
    if (this.#measure.change(action) > -minGain || !scope.permits(action) || !action.isLegal) return;
    for (const protectedGoal of protectedGoals) if (protectedGoal.change(action) > 0) return;
    const score = this.#scorer.scoreOf(action);
    if (this.#found++ > 0 && score <= this.#bestScore) return;
    this.#bestScore = score;
    this.#best.set(movementType, out, to, back);
  }

  get #isSatisfied(): boolean {
    return this.#found >= MAX_ACCEPTED || (this.#found > 0 && this.#tried >= MAX_TRIES);
  }

  #isStepOver(): boolean {
    if (this.#work < CANDIDATES_PER_STEP) return false;
    this.#work = 0;
    return true;
  }
}

/**
 * Returns the element for a scan position. Any `list.length` consecutive positions visit every element exactly once.
 */
function pick(list: readonly number[], position: number): number {
  const { length } = list;
  return list[((position % length) * (length % STRIDE === 0 ? 1 : STRIDE)) % length]!;
}

function spreadSample(list: readonly number[]): readonly number[] {
  if (list.length <= SWAP_SAMPLE) return list;
  return Array.from({ length: SWAP_SAMPLE }, (_, index) => list[Math.floor((index * list.length) / SWAP_SAMPLE)]!);
}
