/** The capacity goals, which keep each broker's load below a fixed limit. */
import { formatBytes, formatPercent } from '../format.ts';
import type { Action } from '../model/action.ts';
import type { Broker } from '../model/brokers.ts';
import { type ClusterModel, NONE } from '../model/model.ts';
import { Resource } from '../model/resources.ts';
import type { LoadBounds } from './goal.ts';
import { LoadBoundsGoal } from './load-bounds.ts';

function capacityBounds(model: ClusterModel, resource: Resource, limitOf: (broker: Broker) => number): LoadBounds {
  const upper = Float64Array.from(model.brokers, (broker) =>
    broker.isMember ? Math.floor(limitOf(broker)) : Number.POSITIVE_INFINITY,
  );
  return { resource, lower: new Float64Array(upper.length), upper, isAroundMean: false };
}

/** `setting` names the setting that the error message advises raising. */
export function capacityGoal(
  model: ClusterModel,
  resource: Resource,
  limitOf: (broker: Broker) => number,
  setting: string,
): LoadBoundsGoal {
  return new LoadBoundsGoal(model, capacityBounds(model, resource, limitOf), `Add brokers, or raise ${setting}.`);
}

/**
 * Limits the bytes on each broker to the total capacity of its disks, and also checks that each new replica fits on a
 * single disk.
 */
export class DiskCapacityGoal extends LoadBoundsGoal {
  constructor(model: ClusterModel) {
    const limitOf = ({ disks }: Broker): number =>
      disks.reduce((sum, { state, limit }) => sum + (state.isOnline ? limit : 0), 0);
    super(
      model,
      capacityBounds(model, Resource.DISK, limitOf),
      'Add brokers or disks, or raise disk.capacity.threshold.',
    );
  }

  override change(action: Action): number {
    const { movementType, out, back, from, to } = action;
    if (movementType === 'leader') return 0;
    const change = super.change(action);
    if (change > 0 || !action.isLegal) return change;
    if (back === NONE) return this.#fits(out, to, NONE) ? change : Number.POSITIVE_INFINITY;
    // The two moves of a swap run one after the other, so the first replica must fit before the second replica has
    // freed any space.
    const isPossible =
      (this.#fits(out, to, NONE) && this.#fits(back, from, out)) ||
      (this.#fits(back, from, NONE) && this.#fits(out, to, back));
    return isPossible ? change : Number.POSITIVE_INFINITY;
  }

  protected override describe(broker: number, _isShortage: boolean, bound: number): string {
    const { state } = this.model.brokers[broker]!;
    const total = state.disks.reduce((sum, { totalBytes }) => sum + totalBytes, 0);
    const used = state.disks.reduce((sum, { usedBytes }) => sum + usedBytes, 0);
    const stored = formatBytes(this.model.load(broker, Resource.DISK));
    const volumes = `its volumes have ${formatBytes(total - used)} available of ${formatBytes(total)}, so they are ${formatPercent(used / Math.max(1, total))} full before any move, with all other files and reserved space`;
    return `broker ${state.id} would store ${stored}, but has room for only ${formatBytes(bound)} of replicas (${volumes})`;
  }

  #fits(replica: number, broker: number, leaving: number): boolean {
    const { model } = this;
    const { index, limit, load } = model.diskFor(replica, broker);
    const freed = leaving !== NONE && model.diskOf[leaving] === index ? model.sizeOf(leaving) : 0;
    const size = model.sizeOf(replica);
    return size === 0 || load - freed + size <= limit;
  }
}
