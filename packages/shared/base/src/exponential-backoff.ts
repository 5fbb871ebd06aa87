/**
 * Delays that double from attempt to attempt up to a maximum, with jitter so that many clients do not retry at the same moment.
 *
 * Source: org.apache.kafka.common.utils.ExponentialBackoff; multiplier and jitter of CommonClientConfigs.
 */
import type { Random } from './random.ts';

export interface BackoffSettings {
  /** 0 for no delays at all. */
  readonly initialMs: number;
  readonly maxMs: number;
}

const MULTIPLIER = 2;
/** Fraction by which a delay may be shorter or longer. */
const JITTER = 0.2;

/** Returns the delay after `failures` failed attempts before this one, without jitter. */
export function backoffMs({ initialMs, maxMs }: BackoffSettings, failures: number): number {
  return Math.min(initialMs * MULTIPLIER ** Math.min(failures, 64), Math.max(initialMs, maxMs));
}

export class ExponentialBackoff {
  readonly #settings: BackoffSettings;
  readonly #random: Random;

  constructor(settings: BackoffSettings, random: Random) {
    this.#settings = settings;
    this.#random = random;
  }

  /** Returns the delay after `failures` failed attempts before this one. */
  delayMs(failures: number): number {
    if (this.#settings.initialMs <= 0) return 0;
    return Math.floor(backoffMs(this.#settings, failures) * (1 + JITTER * (2 * this.#random.next() - 1)));
  }
}
