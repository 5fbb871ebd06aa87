/** Non-windowed aggregations. A result has the highest timestamp of the records that contributed to it. */
import type { Change } from '../formats/change.ts';
import { timestampOf } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { type Row, rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { type Demand, TableWriter } from './table-writer.ts';

export type Adder = (aggregate: unknown, value: unknown, key: unknown) => unknown;

export interface AggregateSpec {
  readonly store: StoreSpec;
  readonly demand: Demand;
  readonly initial: () => unknown;
  readonly add: Adder;
}

/** Rejects `undefined`, so that an aggregator that mutates its aggregate and forgets to return it does not delete the key. */
export function checkedResult(result: unknown): unknown {
  if (result === undefined)
    throw new TypeError('the function returned undefined; return the aggregate, or null to delete it');
  return result;
}

/** Stores and forwards a new aggregate. As in Java, a tombstone goes to the changelog with the timestamp of the input record. */
function writeResult(writer: TableWriter, id: ByteKey, before: Uint8Array | undefined, row: Row, value: unknown): void {
  const timestamp = before === undefined ? row.timestamp : Math.max(row.timestamp, timestampOf(before));
  writer.update(id, before, rowOf(row.key, value, timestamp, row.headers), value === null ? row.timestamp : timestamp);
}

/**
 * Creates the operator that aggregates a grouped stream by key.
 *
 * Walk: streams-record 3 — is one of the operators: it deserializes the current aggregate, and calls the user's aggregator.
 */
export function aggregate({ store, demand, initial, add }: AggregateSpec): Operator {
  return (step) => {
    const writer = TableWriter.of(step, store, demand);
    const codec = writer.store.value;
    return (row) => {
      if (step.dropsNull(row, true)) return;
      const id = writer.store.idOf(row.key);
      const before = writer.read(id);
      const value = checkedResult(
        add(before === undefined ? initial() : codec.decodeStamped(before), row.value, row.key),
      );
      writeResult(writer, id, before, row, value);
    };
  };
}

/** Creates the operator that aggregates a grouped table. For each change, it subtracts the old value, adds the new value, and forwards one result. */
export function aggregateChanges({ store, demand, initial, add }: AggregateSpec, subtract: Adder): Operator {
  return (step) => {
    const writer = TableWriter.of(step, store, demand);
    return (row) => {
      const [added, subtracted] = row.value as Change;
      const id = writer.store.idOf(row.key);
      const before = writer.read(id);
      let value = writer.store.value.decodeStamped(before);
      if (subtracted !== null && value !== null) value = checkedResult(subtract(value, subtracted, row.key));
      if (added !== null) value = checkedResult(add(value ?? initial(), added, row.key));
      writeResult(writer, id, before, row, value);
    };
  };
}
