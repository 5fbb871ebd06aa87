/**
 * A buffer of limited size with the latest records of all partitions of a topic. This file does no I/O.
 *
 * Entries are numbered in the order of their arrival, so a reader only has to remember the number of its next entry.
 */

import type { StreamRecord } from '../records/stream-record.ts';
import type { Positions } from './positions.ts';

export class RecentRecords {
  readonly #maxBytes: number;
  /**
   * For each partition, the first offset that the buffer covers: every record from there on is in the buffer, or will
   * be added to it.
   */
  readonly #starts: number[];
  readonly #entries: StreamRecord[] = [];
  #bytes = 0;
  /** The number of entries evicted so far, which is also the number of the oldest entry. */
  #first = 0;

  /** `starts` are the offsets of the first records that will be added. */
  constructor(maxBytes: number, starts: Positions) {
    this.#maxBytes = maxBytes;
    this.#starts = [...starts];
  }

  /** The earliest positions from which the buffer alone can serve a reader. */
  get starts(): Positions {
    return this.#starts;
  }

  /** The number of the oldest entry. */
  get first(): number {
    return this.#first;
  }

  /** Returns whether the buffer alone can serve a reader at these positions. */
  covers(positions: Positions): boolean {
    return this.#starts.every((start, partition) => (positions[partition] ?? 0) >= start);
  }

  /** Returns the entry with this sequence number, or undefined if it has not arrived yet. */
  at(number: number): StreamRecord | undefined {
    return this.#entries[number - this.#first];
  }

  add(entry: StreamRecord): void {
    this.#entries.push(entry);
    this.#bytes += entry.size;
    let removed = 0;
    while (this.#bytes > this.#maxBytes && removed < this.#entries.length - 1) {
      const { record, size } = this.#entries[removed++]!;
      this.#starts[record.partition] = record.offset + 1;
      this.#bytes -= size;
    }
    if (removed === 0) return;
    this.#entries.splice(0, removed);
    this.#first += removed;
  }

  /** Grows the buffer to `count` partitions. The new ones are covered from offset 0. */
  addPartitions(count: number): void {
    while (this.#starts.length < count) this.#starts.push(0);
  }
}
