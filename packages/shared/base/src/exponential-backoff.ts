/**
 * Delays that double from attempt to attempt up to a maximum, with jitter so that many clients do not retry at the same
 * moment.
 *
 * Source: org.apache.kafka.common.utils.ExponentialBackoff; multiplier and jitter of CommonClientConfigs.
 */
import type { Random } from './random.ts';

export interface BackoffSettings {
  /** The first delay, or 0 for no delays at all. */
  readonly initialMs: number;
  readonly maxMs: number;
}

const MULTIPLIER = 2;
/** Fraction by which a delay may be shorter or longer. */
const JITTER = 0.2;

/**
 * Returns the delay before the next attempt, after `failures` failed attempts. The delay has no jitter, and is at most
 * `maxMs`.
 */
export function backoffMs({ initialMs, maxMs }: BackoffSettings, failures: number): number {
  return Math.min(initialMs * MULTIPLIER ** Math.min(failures, 64), maxMs);
}

export class ExponentialBackoff {
  readonly #settings: BackoffSettings;
  readonly #random: Random;

  constructor(settings: BackoffSettings, random: Random) {
    this.#settings = settings;
    this.#random = random;
  }

  /** Returns the delay before the next attempt, after `failures` failed attempts. */
  delayMs(failures: number): number {
    const { initialMs, maxMs } = this.#settings;
    if (initialMs <= 0) return 0;
    return Math.floor(
      Math.max(initialMs, backoffMs({ initialMs, maxMs }, failures)) * (1 + JITTER * (2 * this.#random.next() - 1)),
    );
  }
}
