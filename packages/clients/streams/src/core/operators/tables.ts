/**
 * The operators for tables that have a single parent. Each record is an update of the table, and a null value deletes
 * the record's key.
 */
import { Buffer } from 'node:buffer';
import type { Change } from '../formats/change.ts';
import { bytesOf } from '../formats/fields.ts';
import type { Codec } from '../state/codec.ts';
import type { Operator } from '../task/processor-node.ts';
import { createRecord } from '../task/stream-record.ts';
import type { TaskContext } from '../task/task-context.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { forNewRow, forOldRow } from './row-functions.ts';
import { type Mapper, type Pair, requireKeyValue } from './stateless.ts';
import { type ForwardingOptions, TableWriter } from './table-writer.ts';

/**
 * The store of a table, if the table is materialized, and the flag that says whether the table sends old values. Both
 * fields can still change when downstream operations are added to the topology.
 */
export interface TableState extends ForwardingOptions {
  store: StoreSpec | undefined;
}

/** Turns the records of a stream into table updates, and drops records with a null key. */
export function tableSource(state: TableState): Operator {
  return (node) => {
    const writer = state.store && TableWriter.of(node, state.store, state);
    return (record) => {
      if (node.dropIfNull(record, false)) return;
      if (writer === undefined) node.forward(createRecord(record.key, record.value, record.timestamp, record.headers));
      else writer.put(record);
    };
  };
}

/**
 * The operator of a table's `filter` and `mapValues`. With `skipsAbsent`, it sends no tombstone for a key that had no
 * value before.
 */
export function computedTable(state: TableState, compute: Mapper, skipsAbsent: boolean): Operator {
  return (node) => {
    const writer = state.store && TableWriter.of(node, state.store, state);
    const { sendsOldValues } = state;
    return (record) => {
      const { key, timestamp, headers } = record;
      const value = record.value === null ? null : forNewRow(node, record, () => compute(record.value, key));
      const maySkip = skipsAbsent && sendsOldValues && value === null;
      if (writer === undefined) {
        const old =
          sendsOldValues && record.old !== null ? forOldRow(node, record, () => compute(record.old, key)) : null;
        if (!maySkip || old !== null) node.forward(createRecord(key, value, timestamp, headers, old, record.isLatest));
        return;
      }
      const id = writer.store.idOf(key);
      const before = writer.read(id);
      if (!maySkip || before !== undefined) writer.update(id, before, createRecord(key, value, timestamp, headers));
    };
  };
}

/**
 * The operator of `Table.groupBy`. It turns an update into a subtraction from the old group and an addition to the new
 * group. If the group is the same, both go in one record, so no intermediate result is visible.
 */
export function regroup(
  selector: Mapper<Pair>,
  openKeyCodec: (task: TaskContext) => Codec,
  isVersioned: boolean,
): Operator {
  return (node) => {
    const codec = openKeyCodec(node.task);
    const isSame = (a: unknown, b: unknown) =>
      a === b || (typeof a === 'object' && Buffer.compare(bytesOf(codec.encode(a)), bytesOf(codec.encode(b))) === 0);

    return (record) => {
      if (isVersioned && !record.isLatest)
        return node.drop('superseded', record, 'the table has a later version of its key');
      const pairOf = (value: unknown, call: typeof forNewRow): Pair | undefined => {
        const pair = value === null ? null : call(node, record, () => requireKeyValue(selector(value, record.key)));
        if (pair === null || (pair.key != null && pair.value != null)) return pair ?? undefined;
        if (value === record.value)
          node.drop(pair.key == null ? 'null-key' : 'null-value', record, 'groupBy returned null for it');
        return undefined;
      };
      const send = (key: unknown, change: Change) =>
        node.forward(createRecord(key, change, record.timestamp, record.headers));
      const added = pairOf(record.value, forNewRow);
      const subtracted = pairOf(record.old, forOldRow);
      if (added !== undefined && subtracted !== undefined && isSame(added.key, subtracted.key))
        return send(added.key, [added.value, subtracted.value]);
      if (subtracted !== undefined) send(subtracted.key, [null, subtracted.value]);
      if (added !== undefined) send(added.key, [added.value, null]);
    };
  };
}
