/** The primary-key join of two tables. An update on either side looks up the same key on the other side. */

import type { Operator, ProcessorNode } from '../task/processor-node.ts';
import { JoinChanges, type JoinSides } from './join-changes.ts';
import type { Joiner, JoinKind } from './stream-join.ts';
import type { ValueGetterSupplier } from './value-getter.ts';

export interface TableJoinSpec extends JoinSides {
  readonly kind: JoinKind;
  readonly joiner: Joiner;
}

/** Calls the joiner if this kind of join has a result for the two values. Otherwise returns null. */
function resultOf({ kind, joiner }: TableJoinSpec, left: unknown, right: unknown, key: unknown): unknown {
  const exists =
    kind === 'outer' ? left !== null || right !== null : left !== null && (kind === 'left' || right !== null);
  return exists ? (joiner(left, right, key) ?? null) : null;
}

/** Keeps the windows of both sides until the slower one has sent its last update for them, whatever their retention. */
function keepWindows(node: ProcessorNode, { left, right }: JoinSides): void {
  const stores = [...left.stores, ...right.stores].filter(({ layout }) => 'retentionMs' in layout);
  if (stores.length === 0) return;
  const time = node.eventTime(`${stores.map(({ name }) => name).join('+')}#join`);
  time.alwaysWaits = true;
  for (const { users } of stores.map((spec) => node.task.store(spec))) if (!users.includes(time)) users.push(time);
}

export function tableJoinSide(spec: TableJoinSpec, isLeft: boolean, isVersioned: boolean): Operator {
  const emitsWithoutMatch = spec.kind === 'outer' || (spec.kind === 'left' && isLeft);
  const join: Joiner = (left, right, key) => resultOf(spec, left, right, key);

  return (node) => {
    keepWindows(node, spec);
    const changes = node.task.shared(spec, () => new JoinChanges(node, spec, join));
    return (record) => {
      if (isVersioned && !record.isLatest) node.drop('superseded', record, 'the table has a later version of its key');
      else changes.add(record, isLeft, emitsWithoutMatch && (record.value !== null || record.old !== null));
    };
  };
}

export function joinValueGetter(spec: TableJoinSpec): ValueGetterSupplier {
  return {
    stores: [...new Set([...spec.left.stores, ...spec.right.stores])],
    open(task, seesExpired) {
      const lookUpLeft = spec.left.open(task, seesExpired);
      const lookUpRight = spec.right.open(task, seesExpired);
      return (key, asOfMs) => {
        const left = lookUpLeft(key, asOfMs);
        const right = lookUpRight(key, asOfMs);
        const value = resultOf(spec, left?.value ?? null, right?.value ?? null, key);
        return value === null
          ? undefined
          : { value, timestamp: Math.max(left?.timestamp ?? -1, right?.timestamp ?? -1) };
      };
    },
  };
}
