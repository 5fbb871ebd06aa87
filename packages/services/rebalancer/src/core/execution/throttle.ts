/**
 * Computes the replication throttles of an execution: a rate that adapts to the clients' latency, and the lists of
 * throttled replicas.
 *
 * Too high a throttle slows down clients, but with too low a throttle a new replica never catches up with the
 * producers.
 *
 * For example, with a maximum of 100 MiB/s, an execution starts at 50 MiB/s, and raises that by 25% at each check. A
 * broker whose latency was 5 ms before the execution counts as slow above 25 ms, and the rate is then halved at each
 * check. But if producers write 20 MiB/s to the partitions that one broker is receiving, the rate stays at 30 MiB/s or
 * more.
 */
import { getOrInsert } from '@skarab/base';
import type { BrokerState } from '../cluster/snapshot.ts';
import type { ExecutionSettings } from '../execution-settings.ts';
import { formatRate } from '../format.ts';
import { addedBy, type BrokerReport, type Move } from '../proposal/proposal.ts';
import { demandsOf, type ForeignRates } from './bandwidth.ts';

export const RATES = [
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
];
const LEADER_REPLICAS = 'leader.replication.throttled.replicas';
const FOLLOWER_REPLICAS = 'follower.replication.throttled.replicas';
export const LISTS = [LEADER_REPLICAS, FOLLOWER_REPLICAS];

const GROWTH = 1.25;
/** The throttle is at least this multiple of the producers' rate. Otherwise a new replica would never catch up. */
const MIN_HEADROOM = 1.5;

export const initialThrottle = ({ maxThrottle }: ExecutionSettings): number => Math.ceil(maxThrottle / 2);

export class ThrottleRate {
  /** The current throttle, in bytes per second. */
  value: number;
  readonly #limitsMs: ReadonlyMap<number, number>;
  #changedMs: number;

  /** `brokers` provides each broker's latency from before the execution, as the baseline. */
  constructor(settings: ExecutionSettings, brokers: readonly BrokerReport[], nowMs: number) {
    this.value = initialThrottle(settings);
    this.#limitsMs = new Map(
      brokers.map(({ id, latencyMs = 0 }) => [id, Math.max(latencyMs * 2, latencyMs + settings.latencyToleranceMs)]),
    );
    this.#changedMs = nowMs;
  }

  /**
   * Halves the rate if any of the `brokers` is slow, and otherwise raises it by 25%. The rate changes at most once per
   * check interval, except that a lower maximum applies at once. `producerRate` is the step's.
   */
  follow(settings: ExecutionSettings, brokers: readonly BrokerState[], producerRate: number, nowMs: number): void {
    const { minThrottle, maxThrottle, checkIntervalMs } = settings;
    this.value = Math.min(this.value, maxThrottle);
    if (nowMs - this.#changedMs < checkIntervalMs) return;
    this.#changedMs = nowMs;
    const isSlow = brokers.some(({ id, latencyMs = 0 }) => latencyMs > (this.#limitsMs.get(id) ?? Infinity));
    const wanted = Math.max(this.value * (isSlow ? 0.5 : GROWTH), minThrottle, producerRate * MIN_HEADROOM);
    this.value = Math.ceil(Math.min(wanted, maxThrottle));
  }
}

/**
 * Returns the replicas to throttle as `PARTITION:BROKER` entries, keyed by `TOPIC_ID CONFIG`. All old replicas get the
 * leader throttle, because any of them may become the leader during the move.
 */
export function throttledReplicas(copying: readonly Move[]): Map<string, string[]> {
  const lists = new Map<string, string[]>();
  for (const move of copying) {
    const add = (config: string, ids: readonly number[]) =>
      getOrInsert(lists, `${move.topicId} ${config}`, () => []).push(...ids.map((id) => `${move.partition}:${id}`));
    add(LEADER_REPLICAS, move.from);
    add(FOLLOWER_REPLICAS, addedBy(move));
  }
  return lists;
}

/** Returns a sentence about a rate that somebody else has set and that slows down the moves, if there is one. */
export function describeForeignRate(
  copying: readonly Move[],
  foreign: ForeignRates,
  maxThrottle: number,
): string | undefined {
  const slowed = copying
    .flatMap((move) => demandsOf(move))
    .find(({ side, brokerId }) => foreign.rateOf(side, brokerId) < maxThrottle);
  if (slowed === undefined) return undefined;
  const { side, brokerId } = slowed;
  return (
    `Broker ${brokerId} copies at most ${formatRate(foreign.rateOf(side, brokerId))}, because another tool has set ` +
    `${side}.replication.throttled.rate. Remove that configuration if it is no longer needed.`
  );
}
