/**
 * Holds the fetches that are parked at the leader. A fetch stays parked until new records arrive, the high watermark
 * advances, or the fetch times out.
 *
 * A replica has at most one parked fetch. A new fetch from the same replica completes the parked one.
 * Source: KafkaRaftClient (fetchPurgatory).
 */
import type { RequestContext } from './raft-messages.ts';
import type { ReplicaKey } from './replica-key.ts';

/** Maximum number of parked fetches. */
const MAX_PARKED = 1000;

/** A valid fetch that waits because there are no new records to return yet. */
export interface ParkedFetch {
  readonly token: number;
  readonly context: RequestContext;
  readonly replica: ReplicaKey;
  readonly epoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  readonly highWatermark: number;
  readonly maxBytes: number;
  readonly deadlineMs: number;
}

export class ParkedFetches {
  #fetches: ParkedFetch[] = [];

  get isFull(): boolean {
    return this.#fetches.length >= MAX_PARKED;
  }

  get nextDeadlineMs(): number {
    let deadlineMs = Number.POSITIVE_INFINITY;
    for (const fetch of this.#fetches) deadlineMs = Math.min(deadlineMs, fetch.deadlineMs);
    return deadlineMs;
  }

  add(fetch: ParkedFetch): void {
    this.#fetches.push(fetch);
  }

  /** Removes and returns the fetches that match `condition`. */
  take(condition: (fetch: ParkedFetch) => boolean): readonly ParkedFetch[] {
    if (this.#fetches.length === 0) return [];
    const taken = this.#fetches.filter(condition);
    if (taken.length > 0) this.#fetches = this.#fetches.filter((fetch) => !taken.includes(fetch));
    return taken;
  }
}
