/**
 * Aggregates by sliding windows (KIP-450): there is one window for each distinct set of records within `spanMs`. Both
 * bounds of a window are inclusive.
 *
 * A record at time t defines a "left" window that ends at t, and a "right" window that starts at t + 1. The right
 * window is created only when it contains a record.
 */
import { timestampOf } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import type { Operator } from '../task/processor-node.ts';
import { createRecord, type StreamRecord } from '../task/stream-record.ts';
import { requireAggregate } from './aggregate.ts';
import { closingAfter } from './final-results.ts';
import { WindowResults, type WindowSpec } from './window-results.ts';

export function slidingWindows(spec: WindowSpec, spanMs: number): Operator {
  return (node) => {
    const results = new WindowResults(node, spec, closingAfter(spanMs + 1));
    return (record) => {
      if (node.dropIfNull(record, true)) return;
      const { timestamp } = record;
      const closeMs = results.observe(timestamp);
      if (timestamp + spanMs < closeMs) return results.dropLate(record, timestamp, timestamp + spanMs);
      const update = new SlidingWindowUpdate(results, spec, spanMs, closeMs, record);
      if (timestamp < spanMs) update.placeEarly();
      else update.place();
      results.finish(record.headers);
    };
  };
}

/** Adds one record to the existing sliding windows of its key, and creates the new windows that the record requires. */
class SlidingWindowUpdate {
  readonly #results: WindowResults;
  readonly #spec: WindowSpec;
  readonly #spanMs: number;
  readonly #closeMs: number;
  readonly #record: StreamRecord;
  readonly #key: ByteKey;
  /** The start times of the key's existing windows near the record. */
  readonly #starts = new Set<number>();

  constructor(results: WindowResults, spec: WindowSpec, spanMs: number, closeMs: number, record: StreamRecord) {
    this.#results = results;
    this.#spec = spec;
    this.#spanMs = spanMs;
    this.#closeMs = closeMs;
    this.#record = record;
    this.#key = results.store.key.encodeKey(record.key);
  }

  place(): void {
    const { store } = this.#results;
    const { timestamp } = this.#record;
    const leftStart = timestamp - this.#spanMs;
    let latestWithRecord: Uint8Array | undefined;
    let lastBefore: Uint8Array | undefined;
    let previousMs: number | undefined;

    for (const [id, timestamped] of store.fetch(this.#key, leftStart - this.#spanMs, timestamp + 1, true)) {
      const start = store.timeOf(id);
      this.#starts.add(start);
      if (start > timestamp) continue;
      if (start < leftStart) {
        lastBefore = timestamped;
        previousMs = timestampOf(timestamped);
        break;
      }

      this.#addTo(start, timestamped);
      if (start > leftStart) latestWithRecord ??= timestamped;
      else if (timestampOf(timestamped) < timestamp) previousMs = timestampOf(timestamped);
      else return;
    }

    const previousRight = previousMs === undefined ? undefined : previousMs + 1;
    if (previousRight !== undefined && !this.#starts.has(previousRight) && previousRight >= leftStart)
      this.#addTo(previousRight, undefined);
    if (!this.#starts.has(leftStart))
      this.#addTo(leftStart, undefined, previousMs !== undefined && previousMs >= leftStart ? lastBefore : undefined);
    this.#createRight(latestWithRecord);
  }

  /**
   * Handles a record whose timestamp is less than the window size. Its left window would start before the epoch, so all
   * such records share the window that starts at 0.
   */
  placeEarly(): void {
    const { store } = this.#results;
    const { timestamp } = this.#record;
    let first: Uint8Array | undefined;
    let latestWithRecord: Uint8Array | undefined;
    for (const [id, timestamped] of store.fetch(this.#key, 0, timestamp + 1)) {
      const start = store.timeOf(id);
      this.#starts.add(start);
      if (start === 0) first = timestamped;
      if (start === 0 || start > timestamp) continue;
      latestWithRecord = timestamped;
      this.#addTo(start, timestamped);
    }
    this.#createRight(latestWithRecord ?? first);
    const previousMs = first === undefined ? timestamp : timestampOf(first);
    if (previousMs < timestamp && !this.#starts.has(previousMs + 1)) this.#addTo(previousMs + 1, undefined);
    this.#addTo(0, first);
  }

  /**
   * Adds the record to the window that starts at `start`. `before` is the window's stored aggregate. A new window
   * starts from `base`, or else from the initial value.
   */
  #addTo(start: number, before: Uint8Array | undefined, base = before): void {
    const { store, writer } = this.#results;
    const { key, value, timestamp, headers } = this.#record;
    const end = start + this.#spanMs;
    if (end < this.#closeMs) {
      this.#results.dropLate(this.#record, start, end);
      return;
    }

    const { initial, add } = this.#spec;
    const result = requireAggregate(
      add(base === undefined ? initial() : store.value.decodeTimestamped(base), value, key),
    );
    const latest = before === undefined ? timestamp : Math.max(timestamp, timestampOf(before));
    const id = store.idAt(this.#key, start);

    writer.update(
      id,
      before ?? store.read(id),
      createRecord({ key, start, end }, result, latest, headers),
      result === null ? timestamp : latest,
    );
  }

  /**
   * Creates the right window of an out-of-order record, if later records already fall into it. The aggregate is copied
   * from `source`, the latest window that contains the record.
   */
  #createRight(source: Uint8Array | undefined): void {
    const { store, writer } = this.#results;
    const { key, timestamp, headers } = this.#record;
    const start = timestamp + 1;
    if (source === undefined || timestampOf(source) <= timestamp || this.#starts.has(start)) return;
    const window = { key, start, end: start + this.#spanMs };
    writer.update(
      store.idAt(this.#key, start),
      undefined,
      createRecord(window, store.value.decodeTimestamped(source), timestampOf(source), headers),
    );
  }
}
