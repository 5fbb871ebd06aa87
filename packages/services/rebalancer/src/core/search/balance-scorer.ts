/**
 * Scores the actions that the goals accept, so that the search can pick the best. An action scores high if it improves
 * all distribution goals at once, because fewer bytes then have to be copied in total.
 */
import type { LoadBounds } from '../goals/goal.ts';
import type { Action } from '../model/action.ts';
import { type ClusterModel, NONE, ReplicaFlag } from '../model/model.ts';
import type { Resource } from '../model/resources.ts';

interface Axis {
  readonly resource: Resource;
  readonly middle: Float64Array;
  /**
   * For each broker, the factor that normalizes a load. After normalization, the bounds are at a distance of 1 from
   * `middle`. The factor is 0 for a broker without bounds.
   */
  readonly scale: Float64Array;
}

/**
 * How much a load's distance from the middle of its bounds counts in the score. For comparison, the amount by which a
 * load exceeds its bounds counts with the weight 1.
 */
const MIDDLE_WEIGHT = 0.1;
/**
 * The bonus for each replica copy that an action avoids, for example by redirecting a replica that is moving anyway.
 */
const SAVED_COPY_BONUS = 0.5;

export class BalanceScorer {
  readonly #model: ClusterModel;
  readonly #axes: readonly Axis[];

  constructor(model: ClusterModel, allBounds: readonly LoadBounds[]) {
    this.#model = model;
    this.#axes = allBounds.map(({ resource, lower, upper }) => ({
      resource,
      middle: upper.map((most, broker) => (Number.isFinite(most) ? (most + lower[broker]!) / 2 : 0)),
      scale: upper.map((most, broker) => 2 / Math.max(1, most - lower[broker]!)),
    }));
  }

  /**
   * Returns a broker's normalized load, summed over all distribution goals. It is 0 for an average broker, and positive
   * for a busier one.
   */
  relativeLoadOn(broker: number): number {
    let relativeLoad = 0;
    for (const { resource, middle, scale } of this.#axes)
      relativeLoad += (this.#model.load(broker, resource) - middle[broker]!) * scale[broker]!;
    return relativeLoad;
  }

  /** Returns how much closer the action brings the two brokers' loads to the middle of their bounds. */
  gainOf(action: Action): number {
    const { from, to } = action;
    let gain = 0;
    for (const { resource, middle, scale } of this.#axes) {
      const flow = action.flow(resource);
      if (flow === 0) continue;
      const source = this.#model.load(from, resource) - middle[from]!;
      const target = this.#model.load(to, resource) - middle[to]!;
      gain += imbalancePenalty(source * scale[from]!) - imbalancePenalty((source - flow) * scale[from]!);
      gain += imbalancePenalty(target * scale[to]!) - imbalancePenalty((target + flow) * scale[to]!);
    }
    return gain;
  }

  /** Returns the action's gain per unit of load moved, plus the bonus for avoided copies. Higher is better. */
  scoreOf(action: Action): number {
    const { from, to, out, back } = action;
    let squares = 1e-12;
    for (const { resource, scale } of this.#axes) squares += (action.flow(resource) * scale[to]!) ** 2;
    const saved = this.#saved(action, out, to) + (back === NONE ? 0 : this.#saved(action, back, from));
    return this.gainOf(action) / Math.sqrt(squares) + saved * SAVED_COPY_BONUS;
  }

  #saved({ movementType }: Action, replica: number, broker: number): number {
    const model = this.#model;
    const partition = model.partitionOf[replica]!;
    if (movementType === 'leader') return Number(model.brokerOf[model.preferredOf[partition]!] === broker);
    return Number(model.has(replica, ReplicaFlag.MOVED)) + Number(model.wasOn(partition, broker));
  }
}

function imbalancePenalty(distance: number): number {
  const beyond = Math.max(0, Math.abs(distance) - 1);
  return beyond * beyond + MIDDLE_WEIGHT * distance * distance;
}
