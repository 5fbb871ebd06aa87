/**
 * Tracks which members of a group own each partition or task. A "claim" records that one member owns one partition or
 * task, and is derived from the member's persisted state.
 *
 * A partition or task usually has one claim. While a compacted log is being loaded it can have several claims, because
 * compaction may have removed the record in which a member gave it up. The result does not depend on the order in which
 * claims are added and removed, so it is correct once all records are replayed.
 */
import type { Timeline } from '../runtime/timeline.ts';
import { TimelineMap } from '../runtime/timeline-map.ts';

const NO_CLAIMS: readonly never[] = [];

export class Claims<Key, Claim> {
  readonly #claims: TimelineMap<Key, readonly Claim[]>;

  constructor(timeline: Timeline) {
    this.#claims = new TimelineMap(timeline);
  }

  get isEmpty(): boolean {
    return this.#claims.size === 0;
  }

  /** Returns the claims on a key, oldest first. */
  of(key: Key): readonly Claim[] {
    return this.#claims.get(key) ?? NO_CLAIMS;
  }

  add(key: Key, claim: Claim): void {
    this.#claims.set(key, [...this.of(key), claim]);
  }

  /** Removes one claim that equals `claim`, which must have been added. */
  remove(key: Key, claim: Claim): void {
    const claims = this.of(key);
    if (claims.length <= 1) this.#claims.delete(key);
    else this.#claims.set(key, claims.toSpliced(claims.indexOf(claim), 1));
  }
}
