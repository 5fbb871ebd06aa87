/**
 * Reconciles one chunk of an incremental snapshot with the changes that are streamed at the same time.
 *
 * The chunk's query runs ahead of the stream, so emitting its rows at once could put them out of order with changes.
 * Instead, the rows wait in a window until the stream reaches the LSN at which the query ended. A row that the stream
 * changes meanwhile is dropped, because the stream has delivered a state that is at least as new. For example:
 *
 * 1. The stream is at LSN 500. The query returns the rows 1, 2 and 3, and the WAL then ends at 520.
 * 2. The stream delivers an update of row 2 at 510, and a delete of row 3 at 515. Both rows leave the window.
 * 3. The stream reaches 520. The window closes, and row 1 is emitted as a snapshot read.
 *
 * Source: Netflix's DBLog paper. Unlike there and in Debezium, the watermarks are LSNs instead of rows in a signal
 * table, so the connector writes nothing to the database.
 */
import type { Lsn } from './lsn.ts';
import type { Message, RowChange, Tuple } from './pgoutput.ts';
import { withOldValues } from './record-factory.ts';
import type { PageKey } from './snapshot-queue.ts';
import type { Table } from './table.ts';

export interface Chunk {
  readonly table: Table;
  readonly rows: readonly Tuple[];
  /**
   * The tuple indexes of the columns that define chunk boundaries. `keyIndexes` are the indexes of the columns that
   * identify a row.
   */
  readonly pageIndexes: readonly number[];
  readonly keyIndexes: readonly number[];
  /** The database's current WAL position, read after the chunk's query. */
  readonly lsn: Lsn;
  readonly isLast: boolean;
}

export class SnapshotWindow {
  readonly chunk: Chunk;
  /**
   * Whether a change could not be matched to the chunk's rows, for example after TRUNCATE. The chunk must then be read
   * again.
   */
  isStale = false;
  readonly #rows = new Map<string, { readonly page: PageKey; tuple: Tuple }>();
  readonly #skipped: readonly string[];

  /** `skipped` is the setting `skipped.operations`: the operations for which the stream emits no records. */
  constructor(chunk: Chunk, skipped: readonly string[]) {
    this.chunk = chunk;
    this.#skipped = skipped;
    for (const tuple of chunk.rows) this.#rows.set(this.#keyOf(tuple), { page: pageKeyOf(chunk, tuple), tuple });
  }

  /** Returns the rows that the stream has not superseded, in chunk order. */
  rows(): Iterable<{ readonly page: PageKey; readonly tuple: Tuple }> {
    return this.#rows.values();
  }

  /** Applies a replication message to the window. `tables` has the table definitions that the stream is using. */
  observe(message: Message, tables: ReadonlyMap<number, Table>): void {
    const { id, columns } = this.chunk.table.info;
    if (message.kind === 'TRUNCATE' && message.relationIds.includes(id)) this.isStale = true;
    if (!('relationId' in message) || message.relationId !== id) return;
    const theirs = tables.get(id)?.info.columns;
    const isSameShape =
      theirs === columns ||
      (theirs?.length === columns.length && theirs.every(({ name }, index) => name === columns[index]!.name));
    const lacksKey =
      message.before !== undefined && this.chunk.keyIndexes.some((index) => message.before![index] === null);
    if (isSameShape && !lacksKey) this.#apply(message);
    else this.isStale = true;
  }

  #apply(change: RowChange): void {
    const next = withOldValues(change);
    const oldKey = change.before && this.#keyOf(change.before);
    const key = next && this.#keyOf(next);
    const row = this.#rows.get(oldKey ?? key!);
    if (oldKey !== undefined && oldKey !== key) this.#rows.delete(oldKey);
    if (next === undefined) return;
    const isDelivered = !next.includes(undefined) && !this.#skipped.includes(change.kind === 'INSERT' ? 'c' : 'u');
    if (isDelivered) this.#rows.delete(key!);
    else if (row !== undefined && this.#rows.get(key!) !== row) this.isStale = true;
    // The stream either emits no record for this change, or emits one that lacks a TOAST value. So keep the row in the
    // snapshot, and update it to its new state.
    else if (row !== undefined) row.tuple = next.map((text, index) => (text === undefined ? row.tuple[index] : text));
  }

  #keyOf(tuple: Tuple): string {
    // NUL is a safe separator, because PostgreSQL strings cannot contain it.
    return this.chunk.keyIndexes.map((index) => tuple[index]).join('\0');
  }
}

export function pageKeyOf({ pageIndexes }: Pick<Chunk, 'pageIndexes'>, tuple: Tuple): PageKey {
  return pageIndexes.map((index) => tuple[index]!);
}

/**
 * Whether all transactions in `xids` are visible in a query's MVCC snapshot, given as the result of
 * `txid_current_snapshot()`.
 *
 * The stream can deliver a transaction before queries see it, for example while it waits for a synchronous standby.
 * Such a query would return rows that are older than records already delivered.
 */
export function seesAll(snapshot: string, xids: Iterable<number>): boolean {
  const [, next, running] = snapshot.split(':') as [string, string, string];
  const withoutEpoch = (text: string): number => Number(BigInt.asUintN(32, BigInt(text)));
  const hidden = new Set(running === '' ? [] : running.split(',').map(withoutEpoch));
  const end = withoutEpoch(next);
  return [...xids].every((xid) => !hidden.has(xid) && ((xid - end) | 0) < 0);
}
