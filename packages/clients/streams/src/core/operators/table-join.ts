/** The primary-key join of two tables. An update on either side looks up the same key on the other side. */

import type { Operator } from '../task/processor-node.ts';
import { createRecord } from '../task/stream-record.ts';
import type { Joiner, JoinKind } from './stream-join.ts';
import type { ForwardingOptions } from './table-writer.ts';
import type { ValueGetterSupplier } from './value-getter.ts';

export interface TableJoinSpec {
  readonly kind: JoinKind;
  readonly joiner: Joiner;
  readonly left: ValueGetterSupplier;
  readonly right: ValueGetterSupplier;
  readonly forwarding: ForwardingOptions;
}

/** Calls the joiner if this kind of join has a result for the two values. Otherwise returns null. */
function resultOf({ kind, joiner }: TableJoinSpec, left: unknown, right: unknown, key: unknown): unknown {
  const exists =
    kind === 'outer' ? left !== null || right !== null : left !== null && (kind === 'left' || right !== null);
  return exists ? (joiner(left, right, key) ?? null) : null;
}

export function tableJoinSide(spec: TableJoinSpec, isLeft: boolean, isVersioned: boolean): Operator {
  const emitsWithoutMatch = spec.kind === 'outer' || (spec.kind === 'left' && isLeft);
  const join: Joiner = (own, other, key) =>
    isLeft ? resultOf(spec, own, other, key) : resultOf(spec, other, own, key);

  return (node) => {
    const lookUp = (isLeft ? spec.right : spec.left).open(node.task);
    return (record) => {
      const { key, value, old } = record;
      if (isVersioned && !record.isLatest)
        return node.drop('superseded', record, 'the table has a later version of its key');
      const found = lookUp(key);
      if (found === undefined && (!emitsWithoutMatch || (value === null && old === null))) return;
      // The joiner may mutate its arguments, so look the other side up again to compute the old result.
      const before = spec.forwarding.sendsOldValues
        ? join(old, found === undefined ? null : lookUp(key)!.value, key)
        : null;
      const timestamp = Math.max(record.timestamp, found?.timestamp ?? -1);
      node.forward(createRecord(key, join(value, found?.value ?? null, key), timestamp, record.headers, before));
    };
  };
}

export function joinValueGetter(spec: TableJoinSpec): ValueGetterSupplier {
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
