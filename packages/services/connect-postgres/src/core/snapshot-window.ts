/**
 * One chunk of an incremental snapshot, from its query until the stream has reached the end of the WAL at that query.
 *
 * A row that the stream changes meanwhile is dropped, because the stream has delivered a state that is at least as new. Source: the paper on Netflix's DBLog.
 * The ends of the window are positions in the WAL instead of rows in the signal table, so the source writes nothing.
 */
import type { Lsn } from './lsn.ts';
import type { Message, RowChange, Tuple } from './pgoutput.ts';
import { withOldValues } from './record-factory.ts';
import type { PageKey } from './snapshot-queue.ts';
import type { Table } from './table.ts';

export interface Chunk {
  readonly table: Table;
  readonly rows: readonly Tuple[];
  /** The places of the columns by which the table is paged, and of those that identify a row. */
  readonly pageIndexes: readonly number[];
  readonly keyIndexes: readonly number[];
  /** The end of the WAL after the query. */
  readonly lsn: Lsn;
  readonly isLast: boolean;
}

export class SnapshotWindow {
  readonly chunk: Chunk;
  /** Whether a change could not be matched with the rows, so that the chunk must be read again. */
  isStale = false;
  readonly #rows = new Map<string, { readonly page: PageKey; tuple: Tuple }>();
  readonly #skipped: readonly string[];

  /** `skipped` has the operations that yield no records. */
  constructor(chunk: Chunk, skipped: readonly string[]) {
    this.chunk = chunk;
    this.#skipped = skipped;
    for (const tuple of chunk.rows) this.#rows.set(this.#keyOf(tuple), { page: pageKeyOf(chunk, tuple), tuple });
  }

  /** The rows that remain, in the order of their pages. */
  rows(): Iterable<{ readonly page: PageKey; readonly tuple: Tuple }> {
    return this.#rows.values();
  }

  /** Takes each message of the stream, with the tables as the stream knows them. */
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
    const [oldKey, key] = [change.before && this.#keyOf(change.before), next && this.#keyOf(next)];
    const row = this.#rows.get(oldKey ?? key!);
    if (oldKey !== undefined && oldKey !== key) this.#rows.delete(oldKey);
    if (next === undefined) return;
    const isDelivered = !next.includes(undefined) && !this.#skipped.includes(change.kind === 'INSERT' ? 'c' : 'u');
    if (isDelivered) this.#rows.delete(key!);
    else if (row !== undefined && this.#rows.get(key!) !== row) this.isStale = true;
    // The stream lacks the row or one of its TOAST values, so the snapshot still delivers it, in its new state.
    else if (row !== undefined) row.tuple = next.map((text, index) => (text === undefined ? row.tuple[index] : text));
  }

  #keyOf(tuple: Tuple): string {
    // No text of PostgreSQL contains this character.
    return this.chunk.keyIndexes.map((index) => tuple[index]).join('\0');
  }
}

export function pageKeyOf({ pageIndexes }: Pick<Chunk, 'pageIndexes'>, tuple: Tuple): PageKey {
  return pageIndexes.map((index) => tuple[index]!);
}

/**
 * Returns whether a query has seen all of some transactions, given its `txid_current_snapshot()`. The stream can deliver a transaction before queries see it,
 * for example while it waits for a synchronous standby. The rows of such a query would be older than records that have been delivered.
 */
export function seesAll(snapshot: string, xids: Iterable<number>): boolean {
  const [, next, running] = snapshot.split(':') as [string, string, string];
  const withoutEpoch = (text: string): number => Number(BigInt.asUintN(32, BigInt(text)));
  const hidden = new Set(running === '' ? [] : running.split(',').map(withoutEpoch));
  const end = withoutEpoch(next);
  return [...xids].every((xid) => !hidden.has(xid) && ((xid - end) | 0) < 0);
}
