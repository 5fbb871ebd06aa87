/**
 * Finds the records of one partition of `__share_group_state` that later snapshots make redundant.
 *
 * ```
 *   key 1:  s0 u1 u2 s3            key 2:  s4
 *   needed: s3, s4     =>  offsets below 3 can be deleted
 * ```
 * It tracks the offset of the last snapshot of every key.
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorOffsetsManager.
 */
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import { TimelineValue } from '../../runtime/timeline-value.ts';
import type { SharePartitionKey } from '../share-partition-key.ts';

export class RedundantOffsets {
  readonly #offsets: TimelineMap<SharePartitionKey, number>;
  readonly #limit: TimelineValue<number | null>;

  constructor(timeline: Timeline) {
    this.#offsets = new TimelineMap(timeline);
    this.#limit = new TimelineValue<number | null>(timeline, null);
  }

  /**
   * Called when a snapshot or a tombstone of `key` is replayed. `isEnd` is true for a tombstone. Keys are compared by
   * identity, so always pass the same object for the same key.
   */
  onSnapshot(key: SharePartitionKey, offset: number, isEnd: boolean): void {
    const limit = Math.min(this.#limit.get() ?? offset, offset);
    this.#offsets.set(key, offset);
    this.#limit.set(this.#oldestNeeded(limit));
    if (isEnd) this.#offsets.delete(key);
  }

  #oldestNeeded(limit: number): number {
    let oldest = Number.POSITIVE_INFINITY;
    for (const offset of this.#offsets.values()) {
      oldest = Math.min(oldest, offset);
      // Stop early. No key's last snapshot can be older than `limit`, which is the oldest offset that was needed until
      // now.
      if (oldest === limit) break;
    }
    return oldest;
  }

  /** The first offset that is still needed; null if that is the first offset of the log. */
  get firstNeeded(): number | null {
    const limit = this.#limit.get() ?? 0;
    return limit <= 0 ? null : limit;
  }
}
