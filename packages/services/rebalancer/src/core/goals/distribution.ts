/** The distribution goals, which keep each broker's load near its fair share of a resource. */
import type { Broker } from '../model/brokers.ts';
import type { ClusterModel } from '../model/model.ts';
import { Resource } from '../model/resources.ts';
import { LoadBoundsGoal } from './load-bounds.ts';

/**
 * Returns the integer bounds within which a load counts as balanced. They always include `share` rounded down and up,
 * so that the goal can be met.
 */
export function boundsAround(share: number, threshold: number, minGap: number): [number, number] {
  const gap = Math.max(share * (threshold - 1), minGap);
  return [
    Math.max(0, Math.min(Math.floor(share), Math.ceil(share - gap))),
    Math.max(Math.ceil(share), Math.floor(share + gap)),
  ];
}

const LEADER_RESOURCES: readonly Resource[] = [Resource.LEADERS, Resource.NETWORK_OUT, Resource.LEADER_BYTES_IN];

/**
 * Returns each broker's weight in the distribution. A broker that takes no part has the weight 0, and the others
 * normally have the weight 1. For disk usage, they are weighted by their disk capacities instead, if all capacities are
 * known.
 */
function weightsFor({ brokers }: ClusterModel, resource: Resource): number[] {
  const takesPart = (broker: Broker): boolean =>
    (LEADER_RESOURCES.includes(resource) ? broker.canLead : broker.isMember) &&
    broker.disks.some(({ state }) => state.isOnline);
  const sizes = brokers.map(({ disks }) => disks.reduce((sum, { state }) => sum + state.totalBytes, 0));
  const isBySize =
    resource === Resource.DISK && brokers.every((broker) => !takesPart(broker) || sizes[broker.index]! > 0);
  return brokers.map((broker) => (takesPart(broker) ? (isBySize ? sizes[broker.index]! : 1) : 0));
}

export function distributionGoal(
  model: ClusterModel,
  resource: Resource,
  threshold: number,
  minGap: number,
): LoadBoundsGoal {
  const weights = weightsFor(model, resource);
  const allWeights = weights.reduce((sum, weight) => sum + weight, 0);
  const total = model.brokers.reduce(
    (sum, { index, isFrozen }) => sum + (isFrozen ? 0 : model.load(index, resource)),
    0,
  );
  const lower = new Float64Array(weights.length);
  const upper = new Float64Array(weights.length).fill(Number.POSITIVE_INFINITY);
  for (const [broker, weight] of weights.entries())
    if (weight > 0) [lower[broker], upper[broker]] = boundsAround((total * weight) / allWeights, threshold, minGap);
  const advice = 'Raise its balance threshold, or make it a soft goal.';
  return new LoadBoundsGoal(model, { resource, lower, upper, isAroundMean: true }, advice);
}
