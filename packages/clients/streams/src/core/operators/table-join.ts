/** The primary-key join of two tables. An update on either side looks up the same key on the other side. */
import { rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import type { Joiner, JoinKind } from './stream-join.ts';
import type { TableView } from './table-view.ts';
import type { Demand } from './table-writer.ts';

export interface TableJoinSpec {
  readonly kind: JoinKind;
  readonly joiner: Joiner;
  readonly left: TableView;
  readonly right: TableView;
  readonly demand: Demand;
}

/** Calls the joiner if this kind of join has a result for the two values. Otherwise returns null. */
function resultOf({ kind, joiner }: TableJoinSpec, left: unknown, right: unknown, key: unknown): unknown {
  const exists =
    kind === 'outer' ? left !== null || right !== null : left !== null && (kind === 'left' || right !== null);
  return exists ? (joiner(left, right, key) ?? null) : null;
}

export function tableJoinSide(spec: TableJoinSpec, isLeft: boolean, isVersioned: boolean): Operator {
  const standsAlone = spec.kind === 'outer' || (spec.kind === 'left' && isLeft);
  const join: Joiner = (own, other, key) =>
    isLeft ? resultOf(spec, own, other, key) : resultOf(spec, other, own, key);
  return (step) => {
    const lookUp = (isLeft ? spec.right : spec.left).open(step.task);
    return (row) => {
      const { key, value, old } = row;
      if (isVersioned && !row.isLatest) return step.drop('superseded', row, 'the table has a later version of its key');
      const found = lookUp(key);
      if (found === undefined && (!standsAlone || (value === null && old === null))) return;
      // The joiner may mutate its arguments, so look the other side up again to compute the old result.
      const before = spec.demand.sendsOld ? join(old, found === undefined ? null : lookUp(key)!.value, key) : null;
      const timestamp = Math.max(row.timestamp, found?.timestamp ?? -1);
      step.forward(rowOf(key, join(value, found?.value ?? null, key), timestamp, row.headers, before));
    };
  };
}

export function joinedView(spec: TableJoinSpec): TableView {
  return {
    stores: [...new Set([...spec.left.stores, ...spec.right.stores])],
    open(task) {
      const [lookUpLeft, lookUpRight] = [spec.left.open(task), spec.right.open(task)];
      return (key) => {
        const [left, right] = [lookUpLeft(key), lookUpRight(key)];
        const value = resultOf(spec, left?.value ?? null, right?.value ?? null, key);
        return value === null
          ? undefined
          : { value, timestamp: Math.max(left?.timestamp ?? -1, right?.timestamp ?? -1) };
      };
    },
  };
}
