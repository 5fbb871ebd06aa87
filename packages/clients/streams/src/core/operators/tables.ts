/** The operators of tables with a single parent. Each record is an update of the table, and a null value deletes its key. */
import { Buffer } from 'node:buffer';
import type { Change } from '../formats/change.ts';
import { bytesOf } from '../formats/fields.ts';
import type { Codec } from '../state/codec.ts';
import { rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import type { TaskScope } from '../task/task-scope.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { checkedPair, type Mapper, type Pair } from './stateless.ts';
import { type Demand, TableWriter } from './table-writer.ts';

/** A table's store, if it is materialized, and whether it sends old values. Operations added later may still change both. */
export interface TableState extends Demand {
  store: StoreSpec | undefined;
}

/** Turns the records of a stream into table updates, and drops records with a null key. */
export function tableSource(state: TableState): Operator {
  return (step) => {
    const writer = state.store && TableWriter.of(step, state.store, state);
    return (row) => {
      if (step.dropsNull(row, false)) return;
      if (writer === undefined) step.forward(rowOf(row.key, row.value, row.timestamp, row.headers));
      else writer.put(row);
    };
  };
}

/** The operator of a table's `filter` and `mapValues`. With `skipsAbsent`, it sends no tombstone for a key that had no value before. */
export function computedTable(state: TableState, compute: Mapper, skipsAbsent: boolean): Operator {
  return (step) => {
    const writer = state.store && TableWriter.of(step, state.store, state);
    const { sendsOld } = state;
    return (row) => {
      const { key, timestamp, headers } = row;
      const value = row.value === null ? null : compute(row.value, key);
      const maySkip = skipsAbsent && sendsOld && value === null;
      if (writer === undefined) {
        const old = sendsOld && row.old !== null ? compute(row.old, key) : null;
        if (!maySkip || old !== null) step.forward(rowOf(key, value, timestamp, headers, old, row.isLatest));
        return;
      }
      const id = writer.store.idOf(key);
      const before = writer.read(id);
      if (!maySkip || before !== undefined) writer.update(id, before, rowOf(key, value, timestamp, headers));
    };
  };
}

/** The operator of `Table.groupBy`. It turns an update into a subtraction from the old group and an addition to the new group. If the group is the same, both go in one record, so no intermediate result is visible. */
export function regroup(
  selector: Mapper<Pair>,
  openKeyCodec: (task: TaskScope) => Codec,
  isVersioned: boolean,
): Operator {
  return (step) => {
    const codec = openKeyCodec(step.task);
    const isSame = (a: unknown, b: unknown) =>
      a === b || (typeof a === 'object' && Buffer.compare(bytesOf(codec.encode(a)), bytesOf(codec.encode(b))) === 0);
    return (row) => {
      if (isVersioned && !row.isLatest) return step.drop('superseded', row, 'the table has a later version of its key');
      const pairOf = (value: unknown): Pair | undefined => {
        const pair = value === null ? undefined : checkedPair(selector(value, row.key));
        if (pair === undefined || (pair.key != null && pair.value != null)) return pair;
        if (value === row.value)
          step.drop(pair.key == null ? 'null-key' : 'null-value', row, 'groupBy returned null for it');
        return undefined;
      };
      const send = (key: unknown, change: Change) => step.forward(rowOf(key, change, row.timestamp, row.headers));
      const [added, subtracted] = [pairOf(row.value), pairOf(row.old)];
      if (added !== undefined && subtracted !== undefined && isSame(added.key, subtracted.key))
        return send(added.key, [added.value, subtracted.value]);
      if (subtracted !== undefined) send(subtracted.key, [null, subtracted.value]);
      if (added !== undefined) send(added.key, [added.value, null]);
    };
  };
}
