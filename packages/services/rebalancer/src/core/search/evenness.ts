/** Scores the actions that the goals accept, so that the search can pick the best. An action scores high if it improves all distribution goals at once, because fewer bytes then have to be copied in total. */
import type { Band } from '../goals/goal.ts';
import type { Action } from '../model/action.ts';
import { Flag, type Model, NONE } from '../model/model.ts';
import type { Resource } from '../model/resources.ts';

interface Axis {
  readonly resource: Resource;
  readonly middle: Float64Array;
  /** For each broker, the factor that normalizes a load so that the bounds are at a distance of 1 from `middle`. It is 0 for a broker without bounds. */
  readonly scale: Float64Array;
}

/** The weight of a load's distance from the middle of its bounds, relative to its distance beyond them. */
const PULL_TO_MIDDLE = 0.1;
/** The bonus for each replica copy that an action avoids, as by redirecting a replica that is moving anyway. */
const SAVED_COPY = 0.5;

export class Evenness {
  readonly #model: Model;
  readonly #axes: readonly Axis[];

  constructor(model: Model, bands: readonly Band[]) {
    this.#model = model;
    this.#axes = bands.map(({ resource, lower, upper }) => ({
      resource,
      middle: upper.map((most, broker) => (Number.isFinite(most) ? (most + lower[broker]!) / 2 : 0)),
      scale: upper.map((most, broker) => 2 / Math.max(1, most - lower[broker]!)),
    }));
  }

  /** Returns a broker's normalized load, summed over all distribution goals. It is 0 for an average broker, and positive for a busier one. */
  pressureOn(broker: number): number {
    let pressure = 0;
    for (const { resource, middle, scale } of this.#axes)
      pressure += (this.#model.load(broker, resource) - middle[broker]!) * scale[broker]!;
    return pressure;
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
      gain += strain(source * scale[from]!) - strain((source - flow) * scale[from]!);
      gain += strain(target * scale[to]!) - strain((target + flow) * scale[to]!);
    }
    return gain;
  }

  /** Returns the action's gain per unit of load moved, plus the bonus for avoided copies. Higher is better. */
  scoreOf(action: Action): number {
    const { from, to, out, back } = action;
    let squares = 1e-12;
    for (const { resource, scale } of this.#axes) squares += (action.flow(resource) * scale[to]!) ** 2;
    const saved = this.#saved(action, out, to) + (back === NONE ? 0 : this.#saved(action, back, from));
    return this.gainOf(action) / Math.sqrt(squares) + saved * SAVED_COPY;
  }

  #saved({ shift }: Action, replica: number, broker: number): number {
    const model = this.#model;
    const partition = model.partitionOf[replica]!;
    if (shift === 'leader') return Number(model.brokerOf[model.preferredOf[partition]!] === broker);
    return Number(model.has(replica, Flag.MOVED)) + Number(model.wasOn(partition, broker));
  }
}

function strain(distance: number): number {
  const beyond = Math.max(0, Math.abs(distance) - 1);
  return beyond * beyond + PULL_TO_MIDDLE * distance * distance;
}
