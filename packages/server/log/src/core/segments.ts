/**
 * The segments of a log, sorted by base offset. The last one is active: it receives the appends.
 *
 * Source: org.apache.kafka.storage.internals.log.LogSegments.
 */
import { assert } from '@skarab/base';
import type { LogSegment } from './log-segment.ts';

export class LogSegments {
  #sorted: LogSegment[] = [];
  /** Size of all segments except the last; null if unknown. */
  #inactiveBytes: number | null = 0;

  get count(): number {
    return this.#sorted.length;
  }

  get isEmpty(): boolean {
    return this.#sorted.length === 0;
  }

  /** The last segment. There must be one. */
  get active(): LogSegment {
    const active = this.#sorted.at(-1);
    assert(active !== undefined, 'log has no segments');
    return active;
  }

  get first(): LogSegment | undefined {
    return this.#sorted[0];
  }

  get sizeInBytes(): number {
    const active = this.#sorted.at(-1);
    if (active === undefined) return 0;
    this.#inactiveBytes ??= this.#sorted.reduce((sum, segment) => sum + segment.size, -active.size);
    return this.#inactiveBytes + active.size;
  }

  /** All segments, oldest first. */
  all(): readonly LogSegment[] {
    return this.#sorted;
  }

  /** Adds a segment or replaces the one with its base offset. */
  add(segment: LogSegment): void {
    const index = this.#floorIndex(segment.baseOffset);
    const isReplacing = index >= 0 && this.#sorted[index]!.baseOffset === segment.baseOffset;
    this.#inactiveBytes = null;
    this.#sorted = this.#sorted.toSpliced(isReplacing ? index : index + 1, isReplacing ? 1 : 0, segment);
  }

  /** Removes a segment, if it is present. */
  remove(segment: LogSegment): void {
    this.#inactiveBytes = null;
    this.#sorted = this.#sorted.filter((other) => other !== segment);
  }

  get(baseOffset: number): LogSegment | undefined {
    const floor = this.floor(baseOffset);
    return floor?.baseOffset === baseOffset ? floor : undefined;
  }

  /** Returns the segment whose range includes `offset`. */
  floor(offset: number): LogSegment | undefined {
    const last = this.#sorted.at(-1);
    if (last !== undefined && last.baseOffset <= offset) return last;
    return this.#sorted[this.#floorIndex(offset)];
  }

  /** Returns the segment after the one that starts at `baseOffset`. */
  higher(baseOffset: number): LogSegment | undefined {
    return this.#sorted[this.#floorIndex(baseOffset) + 1];
  }

  lower(baseOffset: number): LogSegment | undefined {
    return this.#sorted[this.#floorIndex(baseOffset - 1)];
  }

  /** Returns the segments that may contain offsets in [from, to). */
  range(from: number, to: number): LogSegment[] {
    if (from >= to) return [];
    const start = Math.max(this.#floorIndex(from), 0);
    return this.#sorted.slice(start).filter((segment) => segment.baseOffset < to);
  }

  /** Returns the inactive segments, starting with the segment that may contain offset `from`. */
  inactiveFrom(from: number): LogSegment[] {
    return this.range(from, this.active.baseOffset);
  }

  /** Returns the greatest index whose segment starts at or before `offset`, or -1. */
  #floorIndex(offset: number): number {
    let low = -1;
    let high = this.#sorted.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#sorted[middle]!.baseOffset <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
