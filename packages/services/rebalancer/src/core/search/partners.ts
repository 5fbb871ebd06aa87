/**
 * Selects the partners for a broker that has a problem: the brokers with which it could exchange load. The selection
 * depends only on the state of the model.
 */
import type { BrokerGoal, BrokerProblem } from '../goals/goal.ts';
import type { ClusterModel } from '../model/model.ts';
import type { BalanceScorer } from './balance-scorer.ts';
import type { Scope } from './scope.ts';

export class PartnerSelector {
  readonly #model: ClusterModel;
  readonly #scorer: BalanceScorer;
  /** Each broker's sort key for the current problem. Lower is better. */
  readonly #keys: Float64Array;
  #eligible: number[] = [];
  #rack = 0;

  constructor(model: ClusterModel, scorer: BalanceScorer) {
    this.#model = model;
    this.#scorer = scorer;
    this.#keys = new Float64Array(model.brokers.length);
  }

  /** All brokers that could help with the problem most recently passed to `rank`. */
  get all(): readonly number[] {
    return this.#eligible;
  }

  /**
   * Ranks the possible partners. If the problem is a shortage, the most loaded partner comes first. If it is a surplus,
   * the least loaded partner comes first.
   */
  rank({ bounds }: BrokerGoal, { broker, isShortage }: BrokerProblem, scope: Scope): void {
    const model = this.#model;
    this.#rack = model.brokers[broker]!.rack;
    this.#eligible = [];
    if (isShortage && !model.brokers[broker]!.canReceive) return;
    for (const { index, isMember, canReceive } of model.brokers) {
      if (index === broker || !(isShortage ? isMember : canReceive) || !scope.connects(broker, index)) continue;
      const relativeLoad =
        bounds === undefined
          ? this.#scorer.relativeLoadOn(index)
          : model.load(index, bounds.resource) / Math.max(1, bounds.upper[index]!);
      this.#keys[index] = isShortage ? -relativeLoad : relativeLoad;
      this.#eligible.push(index);
    }
  }

  /**
   * Returns the best `count` brokers in the rack of the broker that has the problem, and the best `count` brokers in
   * other racks. The same rack is searched separately, because the other racks often have a replica of each partition
   * already.
   */
  best(count: number): readonly number[] {
    if (this.#eligible.length <= count * 2) return this.#eligible;
    const { brokers } = this.#model;
    const anywhere: number[] = [];
    const inRack: number[] = [];
    for (const broker of this.#eligible)
      this.#offer(brokers[broker]!.rack === this.#rack ? inRack : anywhere, broker, count);
    return inRack.concat(anywhere);
  }

  #offer(best: number[], broker: number, count: number): void {
    const keys = this.#keys;
    const key = keys[broker]!;
    if (best.length === count && key >= keys[best[count - 1]!]!) return;
    let position = Math.min(best.length, count - 1);
    for (; position > 0 && keys[best[position - 1]!]! > key; position--) best[position] = best[position - 1]!;
    best[position] = broker;
  }
}
