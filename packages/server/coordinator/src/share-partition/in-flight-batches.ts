/**
 * The in-flight batches of a share partition, sorted by offset. They do not overlap.
 *
 * A sorted array is enough, because batches are added at the end and removed at the beginning, and the maximum number
 * of record locks bounds the number of batches. JVM Kafka uses a java.util.NavigableMap.
 */
import type { InFlightBatch } from './in-flight-batch.ts';

export class InFlightBatches {
  #batches: InFlightBatch[] = [];

  get size(): number {
    return this.#batches.length;
  }

  get first(): InFlightBatch | undefined {
    return this.#batches[0];
  }

  get last(): InFlightBatch | undefined {
    return this.#batches.at(-1);
  }

  [Symbol.iterator](): ArrayIterator<InFlightBatch> {
    return this.#batches[Symbol.iterator]();
  }

  /** Returns the batch with the highest first offset that is at most `offset`. */
  floor(offset: number): InFlightBatch | undefined {
    return this.#batches[this.#indexAfter(offset) - 1];
  }

  /** Returns the batch before the one that begins at `firstOffset`. */
  lower(firstOffset: number): InFlightBatch | undefined {
    return this.#batches[this.#indexAfter(firstOffset - 1) - 1];
  }

  /** Returns the batch with the lowest first offset above `offset`. */
  higher(offset: number): InFlightBatch | undefined {
    return this.#batches[this.#indexAfter(offset)];
  }

  /** Returns a copy of the batches that begin between two offsets, both inclusive. */
  range(from: number, to: number): InFlightBatch[] {
    return this.#batches.slice(this.#indexAfter(from - 1), this.#indexAfter(to));
  }

  /** Adds a batch, replacing one with the same first offset. */
  put(batch: InFlightBatch): void {
    const index = this.#indexAfter(batch.firstOffset);
    if (this.#batches[index - 1]?.firstOffset === batch.firstOffset) this.#batches[index - 1] = batch;
    else this.#batches.splice(index, 0, batch);
  }

  /** Removes the batches that begin at or below `offset`. */
  removeTo(offset: number): void {
    this.#batches.splice(0, this.#indexAfter(offset));
  }

  clear(): void {
    this.#batches = [];
  }

  /** Returns the number of batches that begin at or below `offset`. */
  #indexAfter(offset: number): number {
    let low = 0;
    let high = this.#batches.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#batches[middle]!.firstOffset <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
