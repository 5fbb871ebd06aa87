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
import { addedBy, type BrokerReport, type Move } from '../proposal/proposal.ts';
import type { ExecutionStep } from './execution.ts';

export const REPLICATION_RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
export const DISK_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
export const LEADER_REPLICAS = 'leader.replication.throttled.replicas';
export const FOLLOWER_REPLICAS = 'follower.replication.throttled.replicas';

const GROWTH = 1.25;
/** The throttle is at least this multiple of the producers' rate. Otherwise a new replica would never catch up. */
const HEADROOM = 1.5;

export class ThrottleRate {
  /** The current throttle, in bytes per second. */
  value: number;
  readonly #settings: ExecutionSettings;
  readonly #limitsMs: ReadonlyMap<number, number>;
  #changedMs: number;

  /** `brokers` provides each broker's latency from before the execution, as the baseline. */
  constructor(settings: ExecutionSettings, brokers: readonly BrokerReport[], nowMs: number) {
    this.#settings = settings;
    this.value = Math.ceil(settings.maxThrottle / 2);
    this.#limitsMs = new Map(
      brokers.map(({ id, latencyMs = 0 }) => [id, Math.max(latencyMs * 2, latencyMs + settings.latencyToleranceMs)]),
    );
    this.#changedMs = nowMs;
  }

  /**
   * Halves the rate if any of the `brokers` is slow, and otherwise raises it by 25%. The rate changes at most once per
   * check interval.
   */
  follow(brokers: readonly BrokerState[], copying: readonly Move[], nowMs: number): void {
    const { minThrottle, maxThrottle, checkIntervalMs } = this.#settings;
    if (nowMs - this.#changedMs < checkIntervalMs) return;
    this.#changedMs = nowMs;
    const isSlow = brokers.some(({ id, latencyMs = 0 }) => latencyMs > (this.#limitsMs.get(id) ?? Infinity));
    const wanted = Math.max(this.value * (isSlow ? 0.5 : GROWTH), minThrottle, highestProducerRate(copying) * HEADROOM);
    this.value = Math.ceil(Math.min(wanted, maxThrottle));
  }
}

/**
 * Returns how much of the throttle is used up by newly produced records, on the broker where that rate is highest.
 * These records must be replicated to the new replicas too. For a leader, the rate includes what it sends to all its
 * followers.
 */
function highestProducerRate(copying: readonly Move[]): number {
  const rates = new Map<number, number>();
  const add = (id: number, rate: number) => rates.set(id, (rates.get(id) ?? 0) + rate);
  for (const move of copying) {
    const added = addedBy(move);
    add(move.oldLeader, move.bytesIn * (move.from.length - 1 + added.length));
    for (const id of added) add(id, move.bytesIn);
  }
  return Math.max(0, ...rates.values());
}

/** The throttled replicas of one topic, as `PARTITION:BROKER` entries such as `3:1`. */
export interface ThrottledReplicas {
  readonly topicId: string;
  readonly leaders: string[];
  readonly followers: string[];
}

/**
 * Returns the replicas to throttle, by topic. All old replicas get the leader throttle, because any of them may become
 * the leader during the move.
 */
export function throttledReplicas({ copying }: ExecutionStep): Map<string, ThrottledReplicas> {
  const topics = new Map<string, ThrottledReplicas>();
  for (const move of copying) {
    const { topicId, partition } = move;
    const { leaders, followers } = getOrInsert(topics, move.topic, () => ({ topicId, leaders: [], followers: [] }));
    leaders.push(...move.from.map((id) => `${partition}:${id}`));
    followers.push(...addedBy(move).map((id) => `${partition}:${id}`));
  }
  return topics;
}

/** Adds entries to a topic's original list of throttled replicas. The wildcard `*` already covers them. */
export function withEntries(original: string | null, entries: readonly string[]): string {
  if (original?.trim() === '*') return original;
  const own = (original ?? '').split(',').flatMap((entry) => entry.trim() || []);
  return [...new Set([...own, ...entries])].join(',');
}
