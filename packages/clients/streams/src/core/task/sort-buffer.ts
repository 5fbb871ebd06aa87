/**
 * Sorts one partition of an internal topic by time, so that a table behind it is computed as if there were one writer.
 *
 * For example, a fast task writes an update of 10:30 at offset 7, and a slow task one of 10:05 at offset 8. Both wait
 * here until the watermark has passed them, so a stream record of 10:10 finds a count with only the second.
 *
 * The buffer is a local store without a changelog, because the topic itself keeps the records. After the update of
 * 10:05, the task commits offset 7 with a `SortMark` that says: "of the records before offset 9, those up to 10:05 are
 * processed". The next owner reads from offset 7, skips those records, and sorts the others again.
 */

import { findTime } from '../formats/commit-metadata.ts';
import { FieldReader, FieldWriter, timeKey } from '../formats/fields.ts';
import type { ByteKey, ByteStore } from '../state/byte-store.ts';
import { PAGE_LENGTH } from '../state/state-store.ts';
import type { FetchedRecords } from './fetched-records.ts';
import { sortTimeOf } from './sort-times.ts';
import type { Header, InputRecord } from './task-ports.ts';

/** Says which records from the committed offset on are processed. It holds even if a new topology no longer sorts. */
export class SortMark {
  /** The sort time and the offset of the last record that has left the buffer. */
  timeMs = -1;
  offset = -1;
  /** The offset up to which the last owner had read the topic. */
  endOffset = -1;
  #startOffset = -1;
  readonly #names: readonly string[];

  constructor(topic: string) {
    this.#names = ['time', 'offset', 'end'].map((field) => `${topic}#sorted-${field}`);
  }

  restore(committedOffset: number, times: ReadonlyMap<string, number>): void {
    const [timeMs = -1, offset = -1, endOffset = -1] = this.#names.map((name) => findTime(times, name));
    if (endOffset > committedOffset) Object.assign(this, { timeMs, offset, endOffset });
    this.#startOffset = committedOffset;
  }

  /** Forgets the mark if the task reads from before its committed offset, as it does in a topic that was replaced. */
  checkPosition(offset: number): void {
    if (offset < this.#startOffset) this.timeMs = this.offset = this.endOffset = this.#startOffset = -1;
  }

  /** Returns the entries for the commit metadata. */
  save(nextOffset: number): (readonly [string, number])[] {
    const values = [this.timeMs, this.offset, Math.max(this.endOffset, nextOffset)];
    return this.#names.map((name, index) => [name, values[index]!]);
  }

  /** Whether the record's turn has passed. That is always so for a record without a sort time. */
  hasPassed(record: InputRecord): boolean {
    const timeMs = sortTimeOf(record);
    return timeMs < Math.max(this.timeMs, 0) || (timeMs === this.timeMs && record.offset <= this.offset);
  }

  /** Leaves out the records that the last owner has processed. */
  filter(records: readonly InputRecord[]): readonly InputRecord[] {
    if (records[0]!.offset >= this.endOffset) return records;
    return records.filter((record) => record.offset >= this.endOffset || !this.hasPassed(record));
  }
}

export class SortBuffer {
  length = 0;
  readonly #store: ByteStore;
  readonly #fetched: FetchedRecords;
  readonly #mark: SortMark;
  /** The first offset and the highest sort time of each page of records that may still be in the buffer. */
  #pages: { readonly offset: number; timeMs: number }[] = [];
  #added = 0;
  #first: { readonly id: ByteKey; readonly record: InputRecord } | undefined;
  /** After an abort, the store still has the records of the last commit. */
  #isStale = true;

  constructor(store: ByteStore, fetched: FetchedRecords, mark: SortMark) {
    this.#store = store;
    this.#fetched = fetched;
    this.#mark = mark;
  }

  /** Whether the buffer has all that the last owner had read. Until then, an older record may still be missing. */
  get isComplete(): boolean {
    return this.#fetched.nextOffset >= this.#mark.endOffset;
  }

  /** Whether the next fetched record is too late to be sorted. It must be processed at once, as the mark covers it. */
  get hasLate(): boolean {
    const { first } = this.#fetched;
    return first !== undefined && this.#mark.hasPassed(first);
  }

  /** No record before this offset is in the buffer. */
  get firstOffset(): number | undefined {
    return this.#pages[0]?.offset;
  }

  /** The oldest record in the buffer. */
  get first(): InputRecord | undefined {
    if (this.#first === undefined && this.length > 0) {
      const [id, bytes] = this.#store.range('', undefined, false, 1)[0]!;
      this.#first = { id, record: readRecord(bytes) };
    }
    return this.#first?.record;
  }

  /** The sort time of the oldest record, or Infinity. */
  get firstMs(): number {
    const { first } = this;
    return first === undefined ? Number.POSITIVE_INFINITY : sortTimeOf(first);
  }

  /** Moves a page of fetched records into the buffer, and returns the amount of work done. */
  fill(): number {
    if (this.#isStale) {
      const page = this.#store.range('', undefined, false, PAGE_LENGTH);
      for (const [id] of page) this.#store.put(id, null);
      this.#isStale = page.length > 0;
      return page.length + 1;
    }

    let count = 0;
    for (; count < PAGE_LENGTH && this.#fetched.length > 0 && !this.hasLate; count++) {
      this.#add(this.#fetched.first!);
      this.#fetched.removeFirst();
    }
    return count;
  }

  removeFirst(): void {
    const { id, record } = this.#first!;
    const mark = this.#mark;
    this.#store.put(id, null);
    this.#first = undefined;
    const isEmpty = --this.length === 0;
    mark.timeMs = isEmpty ? -1 : sortTimeOf(record);
    mark.offset = isEmpty ? -1 : record.offset;
    if (isEmpty) this.#pages = [];
    else while (this.#pages[0]!.timeMs < mark.timeMs) this.#pages.shift();
  }

  #add(record: InputRecord): void {
    const timeMs = sortTimeOf(record);
    const id = timeKey(timeMs) + timeKey(record.offset);
    this.#store.put(id, writeRecord(record));
    this.length++;
    if (this.#first !== undefined && id < this.#first.id) this.#first = undefined;

    const page = this.#added++ % PAGE_LENGTH === 0 ? undefined : this.#pages.at(-1);
    if (page === undefined) this.#pages.push({ offset: record.offset, timeMs });
    else page.timeMs = Math.max(page.timeMs, timeMs);
  }
}

function writeRecord({ offset, timestamp, keyBytes, valueBytes, headers }: InputRecord): Uint8Array {
  const writer = new FieldWriter().integer(offset, 8).integer(timestamp, 8).sized(keyBytes).sized(valueBytes);
  for (const { key, value } of headers) writer.sized(key).sized(value);
  return writer.finish();
}

function readRecord(bytes: Uint8Array): InputRecord {
  const reader = new FieldReader(bytes);
  const offset = reader.integer(8);
  const timestamp = reader.integer(8);
  const keyBytes = reader.sized();
  const valueBytes = reader.sized();
  const headers: Header[] = [];
  while (reader.remaining > 0) headers.push({ key: reader.text(), value: reader.sized() });
  return { offset, timestamp, keyBytes, valueBytes, headers };
}
