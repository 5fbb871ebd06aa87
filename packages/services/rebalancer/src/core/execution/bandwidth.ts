/**
 * Divides each broker's throttle among the moves in flight. A new replica must copy what producers append as well as
 * the old records, and only the rest of the throttle lets it catch up.
 *
 * For example, ten partitions that each get 150 kB/s leave a broker whose throttle is 1 MB/s. Together they would never
 * catch up. So three start, which leaves 550 kB/s for their old records.
 */
import { formatRate } from '../format.ts';
import { addedBy, type Move } from '../proposal/proposal.ts';

/** Whether a broker sends or receives. Kafka has one throttle for each side. */
export type Side = 'leader' | 'follower';

/** The rates that other people have set, which an execution must leave as they are. */
export interface ForeignRates {
  /** Returns the rate in bytes per second, or Infinity if there is none. */
  rateOf(side: Side, brokerId: number): number;
  /** Whether the rate cannot be lowered to the execution's throttle, because another reassignment may depend on it. */
  isInUse(side: Side, brokerId: number): boolean;
}

export const NO_FOREIGN_RATES: ForeignRates = { rateOf: () => Number.POSITIVE_INFINITY, isInUse: () => false };

/** A move starts only while the throttle is this multiple of the producers' rate, or if it is the only one. */
export const HEADROOM = 2;

export interface Demand {
  readonly side: Side;
  readonly brokerId: number;
  readonly rate: number;
}

/**
 * Returns how much of each throttle the newly produced records of a move use up. For the leader, that includes what it
 * sends to its other followers.
 */
export function demandsOf(move: Move, leader = move.oldLeader, bytesIn = move.bytesIn): Demand[] {
  const added = addedBy(move);
  if (added.length === 0) return [];
  return [
    { side: 'leader', brokerId: leader, rate: bytesIn * (move.from.length - 1 + added.length) },
    ...added.map((brokerId): Demand => ({ side: 'follower', brokerId, rate: bytesIn })),
  ];
}

export class Bandwidth {
  readonly #maxThrottle: number;
  readonly #foreign: ForeignRates;
  readonly #reachable: number;
  readonly #used = new Map<string, number>();

  /** `reachable` is the rate that moves can share, if that has turned out to be less than the throttle. */
  constructor(maxThrottle: number, foreign: ForeignRates, reachable = Number.POSITIVE_INFINITY) {
    this.#reachable = reachable;
    this.#maxThrottle = maxThrottle;
    this.#foreign = foreign;
  }

  /** The producers' rate on the throttle where it is highest. */
  get highestUse(): number {
    return Math.max(0, ...this.#used.values());
  }

  take(demands: readonly Demand[]): void {
    for (const demand of demands) this.#used.set(keyOf(demand), this.#usedOf(demand) + demand.rate);
  }

  /** Whether a move can catch up beside those that were taken. */
  fits(demands: readonly Demand[], headroom = HEADROOM): boolean {
    return demands.every((demand) => {
      const used = this.#usedOf(demand);
      const limit = Math.min(this.#limitOf(demand), this.#reachable);
      return used === 0 || demand.rate === 0 || (used + demand.rate) * headroom <= limit;
    });
  }

  /** Describes a throttle under which the move could not catch up even alone, or returns undefined. */
  findTooLow(demands: readonly Demand[]): string | undefined {
    const demand = demands.find((one) => one.rate >= this.#limitOf(one));
    if (demand === undefined) return undefined;
    const limit = this.#limitOf(demand);
    const need = `its new records alone need ${formatRate(demand.rate)}`;
    return limit < this.#maxThrottle
      ? `the throttle is too low: another tool has set ${formatRate(limit)} on broker ${demand.brokerId}, and ${need}`
      : `the throttle is too low: it is ${formatRate(limit)}, and ${need}`;
  }

  /** Describes a broker on which the move would be faster than the throttle allows, or returns undefined. */
  findTooHigh(demands: readonly Demand[]): string | undefined {
    const foreign = this.#foreign;
    const demand = demands.find(
      ({ side, brokerId }) => foreign.isInUse(side, brokerId) && foreign.rateOf(side, brokerId) > this.#maxThrottle,
    );
    if (demand === undefined) return undefined;
    const rate = formatRate(foreign.rateOf(demand.side, demand.brokerId));
    return `another reassignment runs, and its throttle of ${rate} on broker ${demand.brokerId} is above this one's`;
  }

  #usedOf(demand: Demand): number {
    return this.#used.get(keyOf(demand)) ?? 0;
  }

  #limitOf({ side, brokerId }: Demand): number {
    return Math.min(this.#maxThrottle, this.#foreign.rateOf(side, brokerId));
  }
}

export const keyOf = ({ side, brokerId }: Demand): string => `${side} ${brokerId}`;
