/**
 * The undo log of the timeline collections of one shard: reverts their changes when a write fails.
 *
 * Each change is stamped with the log offset of the record that caused it (or of the next record, for a change without
 * one):
 * ```
 *      stamps < committed        committed <= stamps < next         next
 *   ── no longer tracked ──┼── tracked, can be reverted ──────────┼── stamp of a change made now
 * ```
 * A change is committed once the high watermark is above its stamp. Readers see either the newest or the committed
 * state (`TimelineMap`). Source: org.apache.kafka.timeline.SnapshotRegistry.
 */
import { assert } from '@skarab/base';

/** One reversible change of a timeline collection. */
export interface TimelineChange {
  /** Reverts the change. Changes are reverted from newest to oldest. */
  revert(): void;
  /** Discards the information that is needed to revert the change. Changes are committed from oldest to newest. */
  commit(): void;
}

/** Orders the uncommitted changes of all collections of one shard. */
export class Timeline {
  readonly #changes: TimelineChange[] = [];
  readonly #stamps: number[] = [];
  #head = 0;
  #committed = 0;
  #next = 0;

  /** The exclusive upper bound of committed changes: every change with a lower stamp is committed. */
  get committedOffset(): number {
    return this.#committed;
  }

  /** The stamp of a change made now: the offset of the next record. */
  get nextOffset(): number {
    return this.#next;
  }

  /** The number of changes that can still be reverted. */
  get uncommittedCount(): number {
    return this.#changes.length - this.#head;
  }

  /** Sets the offset with which later changes are stamped. The offset must not decrease. */
  advanceTo(nextOffset: number): void {
    assert(nextOffset >= this.#next, `timeline cannot advance from ${this.#next} to ${nextOffset}`);
    this.#next = nextOffset;
  }

  /**
   * True if changes are currently tracked, so that they can be reverted. False while already committed records are
   * replayed.
   */
  get isTracking(): boolean {
    return this.#next >= this.#committed;
  }

  /** Records a change made now. Call it only while `isTracking`. */
  record(change: TimelineChange): void {
    this.#changes.push(change);
    this.#stamps.push(this.#next);
  }

  /** Commits every change stamped below `offset`. Does nothing if `offset` is not above the last committed one. */
  commitTo(offset: number): void {
    if (offset <= this.#committed) return;
    this.#committed = offset;
    while (this.#head < this.#stamps.length && this.#stamps[this.#head]! < offset)
      this.#changes[this.#head++]!.commit();
    if (this.#head * 2 > this.#changes.length) {
      this.#changes.splice(0, this.#head);
      this.#stamps.splice(0, this.#head);
      this.#head = 0;
    }
  }

  /**
   * Reverts every change whose stamp is `offset` or higher, newest first. Later changes are stamped with `offset`
   * again.
   */
  revertTo(offset: number): void {
    assert(offset >= this.#committed, `timeline cannot revert to ${offset} below the committed ${this.#committed}`);
    assert(offset <= this.#next, `timeline cannot revert forward from ${this.#next} to ${offset}`);
    while (this.#stamps.length > this.#head && this.#stamps[this.#stamps.length - 1]! >= offset) {
      this.#stamps.pop();
      this.#changes.pop()!.revert();
    }
    this.#next = offset;
  }
}
