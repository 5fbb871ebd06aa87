/**
 * Assigns replicas of new partitions to brokers. The replicas of a partition are in different racks where possible;
 * leaders and followers are evenly distributed. Fenced brokers are used only if there are too few others, and never as
 * leaders.
 *
 *     racks      A: 0 1 2   B: 3 4 5   C: 6 7 8          one "stripe" per partition, rotating through racks and within them
 *     partition 0: 0 3 6    partition 1: 4 7 1    partition 2: 8 2 5  …
 *
 * After as many partitions as there are unfenced brokers, all lists are shuffled so that assignments don't repeat.
 * Source: org.apache.kafka.metadata.placement.StripedReplicaPlacer.
 */
import { getOrInsert, type Random } from '@skarab/base';
import { shuffle } from '../shuffle.ts';

export interface UsableBroker {
  readonly id: number;
  readonly rack: string | null;
  readonly fenced: boolean;
  /** Identifies the broker's host if other brokers share it. The number comes from `sharedHosts`. */
  readonly host?: number | undefined;
}

interface PlacementSpec {
  readonly partitionCount: number;
  readonly replicationFactor: number;
}

/**
 * The replica list of each partition, in partition order. If the placement is impossible, JVM Kafka's error message
 * instead.
 */
type Placement =
  | { readonly ok: true; readonly assignments: readonly (readonly number[])[] }
  | { readonly ok: false; readonly reason: string };

/** Assigns the replicas of `spec.partitionCount` partitions to `brokers`. */
export function placeReplicas(random: Random, spec: PlacementSpec, brokers: Iterable<UsableBroker>): Placement {
  const usable = [...brokers];
  const racks = new RackList(random, withHostsAsRacks(usable));
  const { replicationFactor } = spec;
  if (replicationFactor <= 0) {
    return reject(`Invalid replication factor ${replicationFactor}: the replication factor must be positive.`);
  }

  if (racks.unfencedCount === 0) {
    return reject('All brokers are currently fenced, or have all their log directories cordoned.');
  }

  if (replicationFactor > racks.brokerCount) {
    return reject(
      `The target replication factor of ${replicationFactor} cannot be reached because only ${racks.brokerCount} ` +
        'broker(s) are registered or some brokers have all their log directories cordoned.',
    );
  }

  const assignments = Array.from({ length: spec.partitionCount }, () => racks.place(replicationFactor));
  spreadOverHosts(assignments, usable);
  return { ok: true, assignments };
}

/** If all brokers are in one rack, treats each host as a rack. */
function withHostsAsRacks(brokers: readonly UsableBroker[]): readonly UsableBroker[] {
  const isOneRack = brokers.every(({ rack }) => rack === brokers[0]!.rack);
  if (!isOneRack || brokers.every(({ host }) => host === undefined)) return brokers;
  return brokers.map((broker) => ({ ...broker, rack: String(broker.host ?? broker.id) }));
}

/**
 * Moves replicas so that a partition does not have two replicas on one host. That can happen when a partition has more
 * replicas than there are racks.
 *
 * The later of the two replicas moves to a host without a replica of the partition, if there is such a host. Its new
 * broker is chosen by these preferences, in order:
 * 1. An unfenced broker.
 * 2. A broker in the same rack.
 * 3. The broker with the fewest replicas in `assignments`.
 */
function spreadOverHosts(assignments: readonly number[][], brokers: readonly UsableBroker[]): void {
  if (brokers.every(({ host }) => host === undefined)) return;
  const byId = new Map(brokers.map((broker) => [broker.id, { ...broker, host: broker.host ?? broker.id, load: 0 }]));
  for (const id of assignments.flat()) byId.get(id)!.load++;

  for (const replicas of assignments) {
    for (const [index, id] of replicas.entries()) {
      const current = byId.get(id)!;
      const hosts = replicas.map((replica) => byId.get(replica)!.host);
      if (hosts.indexOf(current.host) === index) continue;

      const isElsewhere = ({ rack }: UsableBroker): number => Number(rack !== current.rack);
      const [best] = [...byId.values()]
        .filter(({ host }) => !hosts.includes(host))
        .sort((a, b) => Number(a.fenced) - Number(b.fenced) || isElsewhere(a) - isElsewhere(b) || a.load - b.load);
      if (best === undefined) break;
      current.load--;
      best.load++;
      replicas[index] = best.id;
    }
  }
}

const reject = (reason: string): Placement => ({ ok: false, reason });

/**
 * A list of brokers that is traversed round-robin. Each round is called an epoch, and returns every broker once. Each
 * epoch starts one position later in the list than the previous epoch.
 */
class BrokerList {
  readonly #brokers: number[] = [];
  #index = 0;
  #offset = 0;
  #epoch = 0;

  add(broker: number): void {
    this.#brokers.push(broker);
  }

  initialize(random: Random): void {
    this.#brokers.sort((a, b) => a - b);
    if (this.#brokers.length > 0) this.#offset = random.int(this.#brokers.length);
  }

  shuffle(random: Random): void {
    shuffle(this.#brokers, random);
  }

  /** Returns the next broker of this epoch, or -1. */
  next(epoch: number): number {
    const count = this.#brokers.length;
    if (count === 0) return -1;
    if (this.#epoch !== epoch) {
      this.#epoch = epoch;
      this.#index = 0;
      this.#offset = (this.#offset + 1) % count;
    }
    if (this.#index >= count) return -1;
    const broker = this.#brokers[(this.#index + this.#offset) % count]!;
    this.#index++;
    return broker;
  }
}

class Rack {
  readonly fenced = new BrokerList();
  readonly unfenced = new BrokerList();

  /**
   * Returns the next broker of this rack in this epoch, or -1 if all have been returned. Unfenced brokers come first.
   */
  next(epoch: number): number {
    const broker = this.unfenced.next(epoch);
    return broker >= 0 ? broker : this.fenced.next(epoch);
  }
}

/** The racks with their brokers. It tracks the rack in which the next partition's placement starts. */
class RackList {
  readonly #random: Random;
  readonly #racks: Rack[];
  readonly brokerCount: number;
  readonly unfencedCount: number;
  #epoch = 0;
  #offset: number;

  constructor(random: Random, brokers: Iterable<UsableBroker>) {
    this.#random = random;
    const byName = new Map<string | null, Rack>();
    let total = 0;
    let unfenced = 0;
    for (const broker of brokers) {
      const rack = getOrInsert(byName, broker.rack, () => new Rack());
      (broker.fenced ? rack.fenced : rack.unfenced).add(broker.id);
      total++;
      if (!broker.fenced) unfenced++;
    }

    for (const rack of byName.values()) {
      rack.fenced.initialize(random);
      rack.unfenced.initialize(random);
    }

    this.#racks = [...byName.entries()].sort(([a], [b]) => compareRackNames(a, b)).map(([, rack]) => rack);
    this.brokerCount = total;
    this.unfencedCount = unfenced;
    this.#offset = this.#racks.length === 0 ? 0 : random.int(this.#racks.length);
  }

  /**
   * Returns the replicas of the next partition; requires an unfenced broker and at least `replicationFactor` brokers.
   */
  place(replicationFactor: number): number[] {
    // Reshuffle the brokers after a full round of partitions. Reshuffling also resets the epoch.
    // Do not reshuffle if only one broker is unfenced. The epoch must keep growing then, because a broker list restarts
    // only in a new epoch.
    if (this.#epoch === this.unfencedCount && this.unfencedCount > 1) {
      this.#shuffle();
      this.#epoch = 0;
    }

    if (this.#offset === this.#racks.length) this.#offset = 0;
    const replicas: number[] = [];
    let leaderRack = this.#placeLeader(replicas);
    let rackIndex = this.#offset;

    while (replicas.length < replicationFactor) {
      let broker = -1;
      // Skip the leader's rack in the first round, because that rack has already provided a replica.
      if (rackIndex === leaderRack) leaderRack = -1;
      else broker = this.#racks[rackIndex]!.next(this.#epoch);
      rackIndex = (rackIndex + 1) % this.#racks.length;
      if (broker >= 0) replicas.push(broker);
    }

    this.#epoch++;
    this.#offset++;
    return replicas;
  }

  /** Chooses an unfenced broker as the leader and adds it to `replicas`. Returns the index of its rack. */
  #placeLeader(replicas: number[]): number {
    for (let rackIndex = this.#offset; ; rackIndex = (rackIndex + 1) % this.#racks.length) {
      const broker = this.#racks[rackIndex]!.unfenced.next(this.#epoch);
      if (broker < 0) continue;
      replicas.push(broker);
      return rackIndex;
    }
  }

  #shuffle(): void {
    shuffle(this.#racks, this.#random);
    for (const rack of this.#racks) {
      rack.fenced.shuffle(this.#random);
      rack.unfenced.shuffle(this.#random);
    }
  }
}

function compareRackNames(a: string | null, b: string | null): number {
  if (a === b) return 0;
  if (a === null) return -1;
  if (b === null) return 1;
  return a < b ? -1 : 1;
}
