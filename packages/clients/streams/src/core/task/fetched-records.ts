import type { InputRecord } from './task-ports.ts';

/** The records of one partition that are fetched and not yet taken, in the order of their offsets. */
export class FetchedRecords {
  length = 0;
  /** The offset after the last record that was added, or -1 if it is unknown. */
  position = -1;
  readonly #batches: (readonly InputRecord[])[] = [];
  #index = 0;

  get first(): InputRecord | undefined {
    return this.#batches[0]?.[this.#index];
  }

  /** The offset of the first record that is not taken. */
  get nextOffset(): number {
    return this.first?.offset ?? this.position;
  }

  add(records: readonly InputRecord[]): void {
    if (records.length === 0) return;
    this.#batches.push(records);
    this.length += records.length;
  }

  removeFirst(): void {
    this.length--;
    if (++this.#index < this.#batches[0]!.length) return;
    this.#batches.shift();
    this.#index = 0;
  }
}
