/**
 * Detects rows that consumers would wrongly see as deleted because of a DEFERRABLE key.
 *
 * With such a key, two rows can briefly share a key value, for example while a statement swaps the keys 1 and 2. Row A
 * moves from 1 to 2, and then row B moves from 2 to 1. B's change emits a delete for key 2, which erases A downstream.
 * So these keys are read again by an incremental snapshot.
 */
import { getOrInsert } from '@skarab/base';
import { quoteIdentifier, quoteLiteral } from '../connection/sql.ts';
import type { RowChange, Tuple } from './pgoutput.ts';
import { withOldValues } from './record-factory.ts';
import type { SnapshotRequest } from './signal.ts';
import type { Table } from './table.ts';

/**
 * The maximum number of new keys tracked per table and transaction. Above this limit, the old key of every changed row
 * is read again.
 */
const MAX_TAKEN = 100_000;
/**
 * The maximum length of a snapshot's SQL filter. Filters are stored in every source offset, so they must stay small. If
 * a filter would exceed this length, or if `MAX_PENDING` requests are already queued, the whole table is read instead.
 */
const MAX_FILTER_LENGTH = 2000;
const MAX_PENDING = 20;

interface Keys {
  /** The new keys that rows received in this transaction, each as an SQL condition. */
  readonly taken: Set<string>;
  /**
   * An SQL condition that selects the keys to read again: the keys in `taken` that a later change removed from a row.
   */
  filter: string;
}

export class KeyCollisions {
  readonly #byTable = new Map<string, Keys>();

  /** Tracks one change. Call it for each change of a table with a deferrable key. */
  observe({ id, info }: Table, change: RowChange): void {
    const names = info.columns.map(({ name }) => name);
    const conditionOf = (tuple: Tuple | undefined): string | undefined => {
      const texts = info.key.map((name) => tuple?.[names.indexOf(name)]);
      if (!texts.every((text) => typeof text === 'string')) return undefined;
      return `(${info.key.map(quoteIdentifier)}) = (${texts.map(quoteLiteral)})`;
    };
    const left = conditionOf(change.before);
    const taken = conditionOf(withOldValues(change));
    if (left === taken) return;
    const keys = getOrInsert(this.#byTable, id, (): Keys => ({ taken: new Set(), filter: '' }));
    const isFull = keys.taken.size >= MAX_TAKEN;
    if (left !== undefined && (isFull || keys.taken.has(left)) && keys.filter.length <= MAX_FILTER_LENGTH)
      keys.filter += keys.filter === '' ? left : ` or ${left}`;
    if (taken !== undefined && !isFull) keys.taken.add(taken);
  }

  /**
   * Ends the transaction, and returns snapshot requests for the affected keys. `pending` is the number of requests
   * already queued.
   */
  commit(pending: number): SnapshotRequest[] {
    if (this.#byTable.size === 0) return [];
    const requests = [...this.#byTable].flatMap(([table, { filter }]) => {
      const readsWholeTable = filter.length > MAX_FILTER_LENGTH || pending >= MAX_PENDING;
      return filter === '' ? [] : { table, filter: readsWholeTable ? null : filter, surrogateKey: null };
    });
    this.#byTable.clear();
    return requests;
  }
}
