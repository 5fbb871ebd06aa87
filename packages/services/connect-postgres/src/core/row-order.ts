/**
 * A sort order for a table's rows that both the database and the task can compute. A snapshot uses the order to resume
 * after a given row. The stream uses it to decide whether a changed row comes before or after that row.
 *
 * - Integers and UUIDs sort as in their index.
 * - All other values sort by the bytes of their text format, regardless of collation.
 * - A table without a key is sorted by row hashes. Whole rows may be too large for an offset, and may contain masked
 *   columns.
 */
import { Buffer } from 'node:buffer';
import { crypto } from '@skarab/base';
import { quoteIdentifier, quoteLiteral } from '../connection/sql.ts';
import type { Tuple } from './pgoutput.ts';
import type { Table } from './table.ts';

/** The values by which a row is sorted. They need not be unique. A null is represented as an empty string. */
export type SortKey = readonly string[];

type Kind = 'integer' | 'uuid' | 'text';

const KINDS = new Map<number, Kind>([
  [20, 'integer'],
  [21, 'integer'],
  [23, 'integer'],
  [2950, 'uuid'],
]);

export class RowOrder {
  /** The tuple indexes of the sort columns: the key columns, or all captured columns if there is no key. */
  readonly indexes: readonly number[];
  /** Identifies the sort order. Two versions of a table sort the same way if their signatures are equal. */
  readonly signature: string;
  readonly #kinds: readonly Kind[];
  readonly #isHashed: boolean;

  constructor({ info: { columns, key }, value }: Table) {
    this.indexes = key.length > 0 ? key.map((name) => columns.findIndex((each) => each.name === name)) : value.indexes;
    this.#isHashed = key.length === 0;
    const chosen = this.indexes.map((index) => columns[index]!);
    this.#kinds = chosen.map(
      ({ typeId, isRequired }) => (isRequired && !this.#isHashed && KINDS.get(typeId)) || 'text',
    );
    this.signature = chosen
      .map(({ name, typeId }, i) => `${quoteIdentifier(name)} ${typeId} ${this.#isHashed ? 'hash' : this.#kinds[i]}`)
      .join();
  }

  keyOf(tuple: Tuple): SortKey {
    const texts = this.indexes.map((index) => tuple[index] ?? '');
    // NUL is a safe separator, because PostgreSQL strings cannot contain it.
    return this.#isHashed ? [crypto().createHash('sha256').update(texts.join('\0')).digest('hex')] : texts;
  }

  isSame(a: Tuple, b: Tuple): boolean {
    return this.indexes.every((index) => (a[index] ?? '') === (b[index] ?? ''));
  }

  isAfter(tuple: Tuple, last: SortKey): boolean {
    const key = this.keyOf(tuple);
    const at = key.findIndex((text, i) => text !== last[i]);
    if (at < 0) return false;
    if (this.#kinds[at] === 'integer') return key[at] !== '' && BigInt(key[at]!) > BigInt(last[at]!);
    return Buffer.compare(Buffer.from(key[at]!), Buffer.from(last[at]!)) > 0;
  }

  /**
   * Wraps `query` so that it returns its rows in this order, starting after `last` if that is given. `length` is the
   * query's column count.
   */
  sorted(query: string, length: number, last: SortKey | undefined): string {
    if (this.indexes.length === 0) return query;
    const row = (values: readonly string[]): string[] =>
      values.map((value, i) => (this.#kinds[i] === 'text' ? `convert_to(concat(${value}), 'UTF8')` : value));
    const columns = row(this.indexes.map((index) => `c${index}`));
    const key = this.#isHashed
      ? row([`encode(sha256(${columns.join(" || decode('00', 'hex') || ")}), 'hex')`])
      : columns;
    const names = Array.from({ length }, (_, index) => `c${index}`);
    const condition = last === undefined ? 'true' : `(${key}) > (${row(last.map(quoteLiteral))})`;
    return `select * from (${query}) sorted (${names}) where ${condition} order by ${key}`;
  }
}
