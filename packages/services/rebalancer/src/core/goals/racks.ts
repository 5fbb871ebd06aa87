/**
 * Spreads the replicas of each partition over the racks. It measures a partition's rack collisions: the number of pairs
 * of its replicas that share a rack. A replica that must leave its broker counts as being in no rack.
 *
 * A broker that is down or excluded cannot receive replicas, but it keeps those that it has, and they count.
 */
import { getOrInsert } from '@skarab/base';
import type { Action } from '../model/action.ts';
import { type ClusterModel, NONE, ReplicaFlag } from '../model/model.ts';
import { type BrokerGoal, type BrokerProblem, NO_PROBLEMS } from './goal.ts';

export class RackGoal implements BrokerGoal {
  readonly level = 'brokers';
  readonly movementTypes = ['replica'] as const;
  readonly checkCount: number;
  readonly advice: string;
  readonly #model: ClusterModel;
  readonly #rackOf: Int32Array;
  /**
   * The number of rack collisions that cannot be avoided, indexed by partition. It is undefined in strict mode, which
   * allows no collisions.
   */
  readonly #least: Float64Array | undefined;

  /** With `isStrict`, no two replicas may share a rack. Otherwise they are spread as evenly as the racks allow. */
  constructor(model: ClusterModel, isStrict: boolean) {
    this.#model = model;
    this.#rackOf = Int32Array.from(model.brokers, ({ rack }) => rack);
    this.#least = isStrict ? undefined : minRackCollisions(model);
    this.checkCount = model.partitions.length;
    this.advice = isStrict
      ? 'Add brokers in other racks, or use RackAwareDistributionGoal, which allows fewer racks than replicas.'
      : 'Add brokers to the other racks.';
  }

  problemsAt(partition: number): readonly BrokerProblem[] {
    const model = this.#model;
    if (this.#excess(partition, 0) === 0) return NO_PROBLEMS;
    const problems: BrokerProblem[] = [];
    for (let replica = model.firstReplica[partition + 1]! - 1; replica >= model.firstReplica[partition]!; replica--) {
      const broker = model.brokerOf[replica]!;
      if (model.has(replica, ReplicaFlag.PINNED) || this.#neighbours(replica, broker) === 0) continue;
      const { state, rackName } = model.brokers[broker]!;
      problems.push({
        broker,
        isShortage: false,
        amount: () => (model.brokerOf[replica] === broker ? this.#excess(partition, 0) : 0),
        text: () =>
          `the replica of ${model.nameOf(partition)} on broker ${state.id} shares the rack ${rackName} with another one`,
        candidates: () => [replica],
      });
    }
    return problems;
  }

  change({ movementType, out, back, from, to }: Action): number {
    if (movementType === 'leader') return 0;
    return this.#changeOf(out, from, to) + (back === NONE ? 0 : this.#changeOf(back, to, from));
  }

  #changeOf(replica: number, from: number, to: number): number {
    const mustLeave = this.#model.has(replica, ReplicaFlag.MUST_LEAVE);
    const before = mustLeave ? 0 : this.#neighbours(replica, from);
    const added = this.#neighbours(replica, to) - before;
    // A replica that could stay must never add a collision, even if the partition is better spread than it has to be.
    if (added === 0 || (added > 0 && !mustLeave)) return added;
    const partition = this.#model.partitionOf[replica]!;
    return this.#excess(partition, added) - this.#excess(partition, 0);
  }

  /** Returns how many other replicas of this replica's partition are in the given broker's rack. */
  #neighbours(replica: number, broker: number): number {
    const { firstReplica, partitionOf, brokerOf, flags } = this.#model;
    const partition = partitionOf[replica]!;
    const rack = this.#rackOf[broker];
    let count = 0;
    for (let other = firstReplica[partition]!; other < firstReplica[partition + 1]!; other++)
      if (
        other !== replica &&
        this.#rackOf[brokerOf[other]!] === rack &&
        (flags[other]! & ReplicaFlag.MUST_LEAVE) === 0
      )
        count++;
    return count;
  }

  /**
   * Returns the partition's number of avoidable rack collisions, assuming `added` further collisions. Collisions
   * between two pinned replicas do not count.
   */
  #excess(partition: number, added: number): number {
    const { firstReplica, brokerOf, flags } = this.#model;
    const start = firstReplica[partition]!;
    const end = firstReplica[partition + 1]!;
    let pairs = added;
    for (let one = start; one < end; one++) {
      for (let other = one + 1; other < end; other++) {
        if (this.#rackOf[brokerOf[one]!] !== this.#rackOf[brokerOf[other]!]) continue;
        if (((flags[one]! | flags[other]!) & ReplicaFlag.MUST_LEAVE) !== 0) continue;
        if ((flags[one]! & flags[other]! & ReplicaFlag.PINNED) === 0) pairs++;
      }
    }
    const least = this.#least?.[partition] ?? 0;
    return Math.max(0, pairs - least);
  }
}

/**
 * Computes the fewest possible rack collisions for each partition. The replicas on frozen brokers stay, and each of the
 * others goes to the rack that has the fewest so far.
 *
 * If too few brokers can receive replicas, the minimum is unknown. It is then infinite, so that no collision counts as
 * avoidable.
 */
function minRackCollisions({ brokers, partitions, firstReplica, brokerOf }: ClusterModel): Float64Array {
  const racks = Map.groupBy(
    brokers.filter(({ isMember, disks }) => isMember && disks.some(({ canReceive }) => canReceive)),
    ({ rack }) => rack,
  );

  const compute = (count: number, frozenRacks: readonly number[]): number => {
    const costs = [...racks].flatMap(([rack, members]) => {
      const frozen = frozenRacks.filter((other) => other === rack).length;
      return members.map((_, round) => frozen + round);
    });
    if (costs.length < count) return Number.POSITIVE_INFINITY;
    return costs
      .sort((a, b) => a - b)
      .slice(0, count)
      .reduce((sum, cost) => sum + cost, 0);
  };

  const known = new Map<string, number>();
  return Float64Array.from(partitions, (_, partition) => {
    const frozenRacks: number[] = [];
    for (let replica = firstReplica[partition]!; replica < firstReplica[partition + 1]!; replica++)
      if (brokers[brokerOf[replica]!]!.isFrozen) frozenRacks.push(brokers[brokerOf[replica]!]!.rack);
    const count = firstReplica[partition + 1]! - firstReplica[partition]! - frozenRacks.length;
    return getOrInsert(known, `${count} ${frozenRacks}`, () => compute(count, frozenRacks));
  });
}
