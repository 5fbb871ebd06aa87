/**
 * Tracks the rows that an interrupted initial snapshot has not delivered yet.
 *
 * The resumed snapshot sees a newer state of the database, and the stream first catches up to that state. Meanwhile,
 * the stream skips inserts and updates of the undelivered rows, because the snapshot will deliver their latest version.
 *
 * Deletes are never skipped, for two reasons. They cannot cause a duplicate. And the topic may already contain the row,
 * from a run before an offset reset.
 */
import { getOrInsert } from '@skarab/base';
import type { RowChange, Tuple } from './pgoutput.ts';
import { withOldValues } from './record-factory.ts';
import { RowOrder } from './row-order.ts';
import type { SnapshotProgress } from './snapshot-queue.ts';
import type { Table } from './table.ts';

export class UnreadRows {
  readonly #tableIds: ReadonlySet<number>;
  readonly #last: SnapshotProgress['last'];
  readonly #orders = new Map<Table, RowOrder>();

  /**
   * `tableIds` are the OIDs of the tables that the snapshot has not finished. `last` is the last row that it delivered.
   */
  constructor(tableIds: readonly number[], last: SnapshotProgress['last']) {
    this.#tableIds = new Set(tableIds);
    this.#last = last;
  }

  /**
   * Returns what the stream must still emit for a change, which is usually the whole change or nothing. If an update
   * gives the row a key that the snapshot has not reached, the result is only a delete of the old key.
   */
  filterChange(table: Table, change: RowChange): RowChange | undefined {
    const next = this.#tableIds.has(table.info.id) ? withOldValues(change) : undefined;
    if (next === undefined) return change;
    const order = getOrInsert(this.#orders, table, () => new RowOrder(table));
    if (!this.#has(table, order, next)) return change;
    const { before, isBeforeComplete } = change;
    const isKnown =
      before !== undefined && (isBeforeComplete || order.indexes.every((index) => before[index] !== null));
    return isKnown && !order.isSame(before, next) ? { ...change, kind: 'DELETE', after: undefined } : undefined;
  }

  /**
   * Whether a row is still unread. If the table's sort order has changed, every row counts as read, because a duplicate
   * is better than a loss.
   */
  #has(table: Table, order: RowOrder, tuple: Tuple): boolean {
    const last = this.#last;
    return last?.tableId !== table.info.id || (last.order === order.signature && order.isAfter(tuple, last.key));
  }
}
