/**
 * Aggregates by sliding windows (KIP-450): there is one window for each distinct set of records within `spanMs`. Both bounds of a window are inclusive.
 *
 * A record at time t defines a "left" window that ends at t, and a "right" window that starts at t + 1. The right window is created only when it contains a record.
 */
import { timestampOf } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { type Row, rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import { checkedResult } from './aggregate.ts';
import { WindowResults, type WindowSpec } from './window-results.ts';

export function slidingWindows(spec: WindowSpec, spanMs: number): Operator {
  return (step) => {
    const results = new WindowResults(step, spec, spanMs + 1);
    return (row) => {
      if (step.dropsNull(row, true)) return;
      const { timestamp } = row;
      const closeMs = results.observe(timestamp);
      if (timestamp + spanMs < closeMs) return results.dropLate(row, timestamp, timestamp + spanMs);
      const placement = new Placement(results, spec, spanMs, closeMs, row);
      if (timestamp < spanMs) placement.placeEarly();
      else placement.place();
      results.finish(row.headers);
    };
  };
}

/** Adds one record to the existing sliding windows of its key, and creates the new windows that the record requires. */
class Placement {
  readonly #results: WindowResults;
  readonly #spec: WindowSpec;
  readonly #spanMs: number;
  readonly #closeMs: number;
  readonly #row: Row;
  readonly #key: ByteKey;
  /** The start times of the key's existing windows near the record. */
  readonly #starts = new Set<number>();

  constructor(results: WindowResults, spec: WindowSpec, spanMs: number, closeMs: number, row: Row) {
    this.#results = results;
    this.#spec = spec;
    this.#spanMs = spanMs;
    this.#closeMs = closeMs;
    this.#row = row;
    this.#key = results.store.key.encodeKey(row.key);
  }

  place(): void {
    const { store } = this.#results;
    const { timestamp } = this.#row;
    const leftStart = timestamp - this.#spanMs;
    let latestWithRecord: Uint8Array | undefined;
    let lastBefore: Uint8Array | undefined;
    let previousMs: number | undefined;
    for (const [id, stamped] of store.fetch(this.#key, leftStart - this.#spanMs, timestamp + 1, true)) {
      const start = store.timeOf(id);
      this.#starts.add(start);
      if (start > timestamp) continue;
      if (start < leftStart) {
        lastBefore = stamped;
        previousMs = timestampOf(stamped);
        break;
      }
      this.#addTo(start, stamped);
      if (start > leftStart) latestWithRecord ??= stamped;
      else if (timestampOf(stamped) < timestamp) previousMs = timestampOf(stamped);
      else return;
    }
    const previousRight = previousMs === undefined ? undefined : previousMs + 1;
    if (previousRight !== undefined && !this.#starts.has(previousRight) && previousRight >= leftStart)
      this.#addTo(previousRight, undefined);
    if (!this.#starts.has(leftStart))
      this.#addTo(leftStart, undefined, previousMs !== undefined && previousMs >= leftStart ? lastBefore : undefined);
    this.#createRight(latestWithRecord);
  }

  /** Handles a record whose timestamp is less than the window size. Its left window would start before the epoch, so all such records share the window that starts at 0. */
  placeEarly(): void {
    const { store } = this.#results;
    const { timestamp } = this.#row;
    let first: Uint8Array | undefined;
    let latestWithRecord: Uint8Array | undefined;
    for (const [id, stamped] of store.fetch(this.#key, 0, timestamp + 1)) {
      const start = store.timeOf(id);
      this.#starts.add(start);
      if (start === 0) first = stamped;
      if (start === 0 || start > timestamp) continue;
      latestWithRecord = stamped;
      this.#addTo(start, stamped);
    }
    this.#createRight(latestWithRecord ?? first);
    const previousMs = first === undefined ? timestamp : timestampOf(first);
    if (previousMs < timestamp && !this.#starts.has(previousMs + 1)) this.#addTo(previousMs + 1, undefined);
    this.#addTo(0, first);
  }

  /** Adds the record to the window that starts at `start`. `before` is the window's stored aggregate. A new window starts from `base`, or else from the initial value. */
  #addTo(start: number, before: Uint8Array | undefined, base = before): void {
    const { store, writer } = this.#results;
    const { key, value, timestamp, headers } = this.#row;
    const end = start + this.#spanMs;
    if (end < this.#closeMs) {
      this.#results.dropLate(this.#row, start, end);
      return;
    }
    const { initial, add } = this.#spec;
    const result = checkedResult(add(base === undefined ? initial() : store.value.decodeStamped(base), value, key));
    const latest = before === undefined ? timestamp : Math.max(timestamp, timestampOf(before));
    const id = store.idAt(this.#key, start);
    writer.update(
      id,
      before ?? store.read(id),
      rowOf({ key, start, end }, result, latest, headers),
      result === null ? timestamp : latest,
    );
  }

  /** Creates the right window of an out-of-order record, if later records already fall into it. The aggregate is copied from `source`, the latest window that contains the record. */
  #createRight(source: Uint8Array | undefined): void {
    const { store, writer } = this.#results;
    const { key, timestamp, headers } = this.#row;
    const start = timestamp + 1;
    if (source === undefined || timestampOf(source) <= timestamp || this.#starts.has(start)) return;
    const window = { key, start, end: start + this.#spanMs };
    writer.update(
      store.idAt(this.#key, start),
      undefined,
      rowOf(window, store.value.decodeStamped(source), timestampOf(source), headers),
    );
  }
}
