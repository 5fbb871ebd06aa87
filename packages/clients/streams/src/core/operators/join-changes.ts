/**
 * Computes and sends the updates of a table-table join.
 *
 * Java joins each update with the other side's store, which may be ahead of what that side has sent (KAFKA-4609).
 * For example, a user's plan and country arrive between two commits. Both caches then send an update without an old
 * value, both find the other side's row, and a count behind the join adds the user twice. If both rows are deleted
 * between two commits, neither update finds the other row, and the result stays.
 *
 * So the join only notes the first old value that each side sends for a key. It acts as a cache that comes after those
 * of both sides. When it is flushed, they are empty, so the stores hold exactly what has been sent, and one update per
 * key leads from the result of the noted values to the result of the stores.
 */
import type { ByteKey } from '../state/byte-store.ts';
import type { TableStore } from '../state/state-store.ts';
import type { ProcessorNode } from '../task/processor-node.ts';
import { createRecord, type RecordContext, type StreamRecord } from '../task/stream-record.ts';
import type { Cache } from '../task/task-context.ts';
import { forNewRow, forOldRow } from './row-functions.ts';
import type { Joiner } from './stream-join.ts';
import type { ForwardingOptions } from './table-writer.ts';
import type { ValueGetter, ValueGetterSupplier } from './value-getter.ts';

export interface JoinSides {
  readonly left: ValueGetterSupplier;
  readonly right: ValueGetterSupplier;
  readonly forwarding: ForwardingOptions;
}

interface Change {
  /** The values before the change. A side is undefined if it has sent no update. */
  readonly old: [left: unknown, right: unknown];
  readonly record: StreamRecord;
  readonly recordContext: RecordContext;
  readonly isLeft: boolean;
  /** Whether an update is due even if the other side has no row. */
  readonly isCertain: boolean;
}

/** The estimated memory of a change in bytes. */
const CHANGE_SIZE = 600;

export class JoinChanges implements Cache {
  readonly #node: ProcessorNode;
  readonly #sides: readonly ValueGetter[];
  readonly #sendsOldValues: boolean;
  readonly #resultOf: Joiner;
  readonly #idOf: (key: unknown) => ByteKey;
  /** In the order of their last update. */
  readonly #changes = new Map<ByteKey, Change>();

  constructor(node: ProcessorNode, { left, right, forwarding }: JoinSides, resultOf: Joiner) {
    const { task } = node;
    const store = task.store<TableStore>(left.stores.find(({ layout }) => layout.kind !== 'suppress')!);
    this.#node = node;
    this.#sides = [left, right].map((side) => side.open(task, forwarding.sendsOldValues));
    this.#sendsOldValues = forwarding.sendsOldValues;
    this.#resultOf = resultOf;
    this.#idOf = (key) => store.idOf(key);
    task.caches.unshift(this);
  }

  get isEmpty(): boolean {
    return this.#changes.size === 0;
  }

  add(record: StreamRecord, isLeft: boolean, isCertain: boolean): void {
    const { task } = this.#node;
    const id = this.#idOf(record.key);
    const earlier = this.#changes.get(id);
    const old = earlier?.old ?? [undefined, undefined];
    if (old[isLeft ? 0 : 1] === undefined) old[isLeft ? 0 : 1] = record.old;
    if (!this.#changes.delete(id)) task.cachedBytes += CHANGE_SIZE;
    const { recordContext } = task;
    this.#changes.set(id, { old, record, recordContext, isLeft, isCertain: isCertain || earlier?.isCertain === true });
  }

  flush(count: number): number {
    let flushed = 0;
    for (const [id, change] of this.#changes) {
      if (flushed === count) break;
      this.#changes.delete(id);
      this.#node.task.cachedBytes -= CHANGE_SIZE;
      this.#node.resume(change.recordContext, change.record, () => this.#send(change));
      flushed++;
    }
    return flushed;
  }

  #send({ old, record, isLeft, isCertain }: Change): void {
    const { key } = record;
    const found = this.#sides.map((lookUp) => lookUp(key));
    const other = found[isLeft ? 1 : 0];
    if (other === undefined && !isCertain && old.includes(undefined)) return;

    // The joiner may mutate its arguments, so the old result gets its own lookups.
    const earlier = (side: number): unknown =>
      old[side] === undefined ? (this.#sides[side]!(key)?.value ?? null) : old[side];
    const node = this.#node;
    const before = this.#sendsOldValues
      ? forOldRow(node, record, () => this.#resultOf(earlier(0), earlier(1), key))
      : null;
    const after = forNewRow(node, record, () => this.#resultOf(found[0]?.value ?? null, found[1]?.value ?? null, key));
    node.forward(createRecord(key, after, Math.max(record.timestamp, other?.timestamp ?? -1), record.headers, before));
  }
}
