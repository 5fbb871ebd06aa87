/**
 * A single value that provides both its newest state and its last committed state.
 *
 * Source: org.apache.kafka.timeline.TimelineObject.
 */
import type { Timeline, TimelineChange } from './timeline.ts';

/** A value whose uncommitted changes can be reverted. */
export class TimelineValue<V> implements TimelineChange {
  readonly #timeline: Timeline;
  #current: V;
  /** The value before each uncommitted change, oldest first; null if no change is uncommitted. */
  #previous: V[] | null = null;

  constructor(timeline: Timeline, initial: V) {
    this.#timeline = timeline;
    this.#current = initial;
  }

  get(): V {
    return this.#current;
  }

  /** The value as of the last commit. */
  getCommitted(): V {
    return this.#previous === null ? this.#current : this.#previous[0]!;
  }

  set(value: V): void {
    if (value === this.#current) return;
    if (this.#timeline.isTracking) {
      this.#previous ??= [];
      this.#previous.push(this.#current);
      this.#timeline.record(this);
    }
    this.#current = value;
  }

  /** For the timeline only: reverts the newest change. */
  revert(): void {
    this.#current = this.#previous!.pop()!;
    this.#releaseIfEmpty();
  }

  /** For the timeline only: stops tracking the oldest change. */
  commit(): void {
    this.#previous!.shift();
    this.#releaseIfEmpty();
  }

  #releaseIfEmpty(): void {
    if (this.#previous!.length === 0) this.#previous = null;
  }
}
