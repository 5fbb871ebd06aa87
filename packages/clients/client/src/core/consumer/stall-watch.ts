/**
 * Notices when a consumer has stalled. Either the application works on the same records for too long, or heartbeats or
 * fetches get no response.
 *
 * This class does no I/O, and gets the time as an argument.
 */
import type { TopicPartition } from '@skarab/base';

/** A report that a consumer has made no progress for `forMs` milliseconds. */
export interface Stall {
  /**
   * What has stalled. With `handler`, the application is not asking for the next record. With `heartbeat` and `fetch`,
   * the brokers are not responding.
   */
  readonly what: 'handler' | 'heartbeat' | 'fetch';
  /** How long there has been no progress. */
  readonly forMs: number;
  /** The partition that the application is working on. */
  readonly partition?: TopicPartition | undefined;
}

interface Watched {
  /** The time of the last progress, or undefined while no progress is expected. */
  sinceMs: number | undefined;
  readonly limitMs: number;
  isReported: boolean;
}

export interface StallLimits {
  readonly handlerMs: number;
  readonly heartbeatMs: number;
  readonly fetchMs: number;
}

export class StallWatch {
  readonly #watched: Readonly<Record<Stall['what'], Watched>>;

  constructor({ handlerMs, heartbeatMs, fetchMs }: StallLimits) {
    const watch = (limitMs: number): Watched => ({ sinceMs: undefined, limitMs, isReported: false });
    this.#watched = { handler: watch(handlerMs), heartbeat: watch(heartbeatMs), fetch: watch(fetchMs) };
  }

  /** Sets the time of the last progress. Pass undefined while no progress is expected. */
  set(what: Stall['what'], sinceMs: number | undefined): void {
    const watched = this.#watched[what];
    if (watched.sinceMs === sinceMs) return;
    watched.sinceMs = sinceMs;
    watched.isReported = false;
  }

  /** Returns all current stalls, including those that `report` has already returned. */
  current(nowMs: number): Stall[] {
    return this.#list(nowMs, () => true);
  }

  /** Returns the stalls that are new since the last call. */
  report(nowMs: number): Stall[] {
    const stalls = this.#list(nowMs, ({ isReported }) => !isReported);
    for (const { what } of stalls) this.#watched[what].isReported = true;
    return stalls;
  }

  /** The earliest time at which `report` may return a stall, or Infinity if there is nothing left to watch. */
  get nextMs(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const { sinceMs, limitMs, isReported } of Object.values(this.#watched))
      if (sinceMs !== undefined && !isReported) next = Math.min(next, sinceMs + limitMs);
    return next;
  }

  #list(nowMs: number, includes: (watched: Watched) => boolean): Stall[] {
    const stalls: Stall[] = [];
    for (const [what, watched] of Object.entries(this.#watched)) {
      const { sinceMs, limitMs } = watched;
      if (sinceMs === undefined || nowMs < sinceMs + limitMs || !includes(watched)) continue;
      stalls.push({ what: what as Stall['what'], forMs: nowMs - sinceMs });
    }
    return stalls;
  }
}
