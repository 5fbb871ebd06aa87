/** Non-windowed aggregations. A result has the highest timestamp of the records that contributed to it. */
import type { Change } from '../formats/change.ts';
import { timestampOf } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import type { Operator } from '../task/processor-node.ts';
import { createRecord, type StreamRecord } from '../task/stream-record.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { type ForwardingOptions, TableWriter } from './table-writer.ts';

export type Adder = (aggregate: unknown, value: unknown, key: unknown) => unknown;

export interface AggregateSpec {
  readonly store: StoreSpec;
  readonly forwarding: ForwardingOptions;
  readonly initial: () => unknown;
  readonly add: Adder;
}

/**
 * Throws if an aggregator has returned `undefined`. Otherwise, an aggregator that mutates its aggregate and forgets to
 * return it would delete the key.
 */
export function requireAggregate(result: unknown): unknown {
  if (result === undefined)
    throw new TypeError('the function returned undefined; return the aggregate, or null to delete it');
  return result;
}

/**
 * Stores and forwards a new aggregate. As in Java, a tombstone goes to the changelog with the timestamp of the input
 * record.
 */
function writeResult(
  writer: TableWriter,
  id: ByteKey,
  before: Uint8Array | undefined,
  record: StreamRecord,
  value: unknown,
): void {
  const timestamp = before === undefined ? record.timestamp : Math.max(record.timestamp, timestampOf(before));
  writer.update(
    id,
    before,
    createRecord(record.key, value, timestamp, record.headers),
    value === null ? record.timestamp : timestamp,
  );
}

/**
 * Creates the operator that aggregates a grouped stream by key.
 *
 * Code path: streams-record, step 3 — runs an operator, here an aggregation, which deserializes the current aggregate
 * and calls the user's aggregator.
 */
export function aggregate({ store, forwarding, initial, add }: AggregateSpec): Operator {
  return (node) => {
    const writer = TableWriter.of(node, store, forwarding);
    const codec = writer.store.value;
    return (record) => {
      if (node.dropIfNull(record, true)) return;
      const id = writer.store.idOf(record.key);
      const before = writer.read(id);
      const value = requireAggregate(
        add(before === undefined ? initial() : codec.decodeTimestamped(before), record.value, record.key),
      );
      writeResult(writer, id, before, record, value);
    };
  };
}

/**
 * Creates the operator that aggregates a grouped table. For each change, it subtracts the old value, adds the new
 * value, and forwards one result.
 */
export function aggregateChanges({ store, forwarding, initial, add }: AggregateSpec, subtract: Adder): Operator {
  return (node) => {
    const writer = TableWriter.of(node, store, forwarding);
    return (record) => {
      const [added, subtracted] = record.value as Change;
      const id = writer.store.idOf(record.key);
      const before = writer.read(id);
      let value = writer.store.value.decodeTimestamped(before);
      if (subtracted !== null && value !== null) value = requireAggregate(subtract(value, subtracted, record.key));
      if (added !== null) value = requireAggregate(add(value ?? initial(), added, record.key));
      writeResult(writer, id, before, record, value);
    };
  };
}
