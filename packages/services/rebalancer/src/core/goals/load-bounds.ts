/**
 * The base of the capacity goals and the distribution goals: it keeps each broker's load of one resource between a
 * lower and an upper bound.
 *
 * Aiming for exactly the mean would move replicas forever, since loads drift and replicas cannot be split. So any load
 * within the bounds is good enough, and the goal's violation is the sum of all distances from the bounds.
 *
 * For example, three brokers have 130, 100 and 70 replicas. The mean is 100, and a balance threshold of 1.1 gives the
 * bounds 90 and 110:
 *
 *     broker   load   violation
 *     0        130    20 (surplus)
 *     1        100     0
 *     2         70    20 (shortage)
 *
 * Moving a replica from broker 0 to broker 2 changes the violation by -2, from 0 to 1 by -1, and from 2 to 1 by +1. The
 * search only takes moves that lower it, so 20 moves end at 110, 100 and 90. Later goals may then move anything, as
 * long as the violation does not rise again.
 *
 * A capacity goal is the same with a lower bound of 0 and the broker's capacity as the upper bound.
 */
import { formatBytes, formatCount, formatRate } from '../format.ts';
import type { Action, MovementType } from '../model/action.ts';
import type { ClusterModel } from '../model/model.ts';
import { Resource, WHOLE_CPU } from '../model/resources.ts';
import { type BrokerGoal, type BrokerProblem, distanceFromBounds, type LoadBounds, NO_PROBLEMS } from './goal.ts';

interface ResourceFormat {
  readonly amount: (value: number) => string;
  readonly load: (value: number) => string;
}

const formatCpu = (value: number): string => `${((value / WHOLE_CPU) * 100).toFixed(1)}%`;

const RESOURCE_FORMATS: Readonly<Record<Resource, ResourceFormat>> = {
  [Resource.REPLICAS]: { amount: String, load: (value) => `has ${formatCount(value, 'replica')}` },
  [Resource.LEADERS]: { amount: String, load: (value) => `leads ${formatCount(value, 'partition')}` },
  [Resource.DISK]: { amount: formatBytes, load: (value) => `stores ${formatBytes(value)}` },
  [Resource.NETWORK_IN]: { amount: formatRate, load: (value) => `receives ${formatRate(value)}` },
  [Resource.NETWORK_OUT]: { amount: formatRate, load: (value) => `sends ${formatRate(value)}` },
  [Resource.CPU]: { amount: formatCpu, load: (value) => `uses ${formatCpu(value)} of its CPU` },
  [Resource.LEADER_BYTES_IN]: { amount: formatRate, load: (value) => `receives ${formatRate(value)} from producers` },
  [Resource.POTENTIAL_OUT]: {
    amount: formatRate,
    load: (value) => `would send ${formatRate(value)} as the leader of all its partitions`,
  },
};

function movementTypesFor(resource: Resource): readonly MovementType[] {
  if (resource === Resource.LEADER_BYTES_IN) return ['leader'];
  const followsLeader = resource === Resource.LEADERS || resource === Resource.NETWORK_OUT || resource === Resource.CPU;
  return followsLeader ? ['leader', 'replica'] : ['replica'];
}

export class LoadBoundsGoal implements BrokerGoal {
  readonly level = 'brokers';
  readonly bounds: LoadBounds;
  readonly movementTypes: readonly MovementType[];
  readonly advice: string;
  /**
   * The number of checks, which is two per broker. All brokers are checked for a surplus first, and then all for a
   * shortage, because a move that removes a surplus often fixes a shortage too.
   */
  readonly checkCount: number;
  protected readonly model: ClusterModel;

  constructor(model: ClusterModel, bounds: LoadBounds, advice: string) {
    this.model = model;
    this.bounds = bounds;
    this.advice = advice;
    this.movementTypes = movementTypesFor(bounds.resource);
    this.checkCount = model.brokers.length * 2;
  }

  problemsAt(place: number): readonly BrokerProblem[] {
    const { model } = this;
    const { resource, lower, upper } = this.bounds;
    const broker = place % model.brokers.length;
    const isShortage = place >= model.brokers.length;
    const bound = (isShortage ? lower : upper)[broker]!;
    const amount = (): number => Math.max(0, (model.load(broker, resource) - bound) * (isShortage ? -1 : 1));
    if (amount() === 0) return NO_PROBLEMS;
    const text = (): string => this.describe(broker, isShortage, bound);
    return [{ broker, isShortage, amount, text, candidates: (on) => model.replicasOn[on]! }];
  }

  change(action: Action): number {
    const flow = action.flow(this.bounds.resource);
    return flow === 0 ? 0 : this.#changeAt(action.from, -flow) + this.#changeAt(action.to, flow);
  }

  protected describe(broker: number, isShortage: boolean, bound: number): string {
    const { resource } = this.bounds;
    const { amount, load } = RESOURCE_FORMATS[resource];
    const { id } = this.model.brokers[broker]!.state;
    const side = isShortage ? 'below' : 'above';
    return `broker ${id} ${load(this.model.load(broker, resource))}, ${side} the limit of ${amount(bound)}`;
  }

  #changeAt(broker: number, added: number): number {
    const { resource, lower, upper } = this.bounds;
    const load = this.model.load(broker, resource);
    return (
      distanceFromBounds(load + added, lower[broker]!, upper[broker]!) -
      distanceFromBounds(load, lower[broker]!, upper[broker]!)
    );
  }
}
