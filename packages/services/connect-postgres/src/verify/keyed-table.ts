/** Reads a table by its key, with short queries that hold no snapshot and no lock for long. */
import { crypto } from '@skarab/base';
import type { Connection, TextRow } from '../connection/connection.ts';
import { quoteIdentifier } from '../connection/sql.ts';
import type { Key, Original, SourceRow } from './comparison.ts';

export interface KeyedQuery {
  /** A table, or a subquery in parentheses. */
  readonly from: string;
  readonly key: readonly { readonly name: string; readonly type: string }[];
  /** The expressions to select. They refer to the table as `t`. */
  readonly values: readonly string[];
}

// A chunk has at most this many rows, and about this many bytes.
const MAX_CHUNK_LENGTH = 1000;
const CHUNK_SIZE = 8 << 20;

/** Returns a short digest of a value. Short values stand for themselves, which saves the time of hashing. */
export const digestOf = (text: string | null): string =>
  text !== null && text.length > 40 ? crypto().hash('sha256', text, 'base64') : JSON.stringify(text);

export class KeyedTable implements Original {
  readonly #connection: Connection;
  readonly #query: KeyedQuery;
  readonly #names: readonly string[];

  constructor(connection: Connection, query: KeyedQuery) {
    this.#connection = connection;
    this.#query = query;
    this.#names = query.key.map(({ name }) => `t.${quoteIdentifier(name)}`);
  }

  async *scan(values = this.#query.values): AsyncGenerator<SourceRow[]> {
    const names = this.#names;
    let after: Key = [];
    let limit: number = 16;
    for (;;) {
      const range = after.length === 0 ? 'true' : `(${names}) > (${after.map((_, index) => `$${index + 1}`)})`;
      const rows = await this.#connection.query(
        `select ${[...names, ...values]} from ${this.#query.from} t where ${range} order by ${names} limit ${limit}`,
        after,
      );
      if (rows.length > 0) yield rows.map((row) => ({ key: this.#keyOf(row), tuple: row.slice(names.length) }));
      if (rows.length < limit) return;
      after = this.#keyOf(rows.at(-1)!);
      const size = rows.flat().reduce((sum, text) => sum + (text?.length ?? 0), 1);
      limit = Math.max(1, Math.min(MAX_CHUNK_LENGTH, 4 * limit, Math.floor((limit * CHUNK_SIZE) / size)));
    }
  }

  async read(keys: readonly Key[]): Promise<SourceRow[]> {
    const { from, key, values } = this.#query;
    const wanted = key.map(({ type }, index) => `k.c${index}::${type}`);
    const rows = await this.#connection.query(
      `select ${[...wanted, 'found.*']} from unnest(${key.map((_, index) => `$${index + 1}::text[]`)}) with ordinality k(${key.map((_, index) => `c${index}`)}, place)
      left join lateral (select ${['count(*) over ()', ...values]} from ${from} t where (${this.#names}) = (${wanted}) limit 1) found on true order by place`,
      key.map((_, index) => keys.map((one) => one[index])),
    );
    if (rows.some((row) => Number(row[key.length]) > 1))
      throw new RangeError(`${from} has several rows with the same key`);
    return rows.map((row) => ({
      key: this.#keyOf(row),
      tuple: row[key.length] === null ? undefined : row.slice(key.length + 1),
    }));
  }

  #keyOf(row: TextRow): Key {
    return row.slice(0, this.#names.length) as string[];
  }
}

/** Returns each column's type without a modifier, so that a cast to it rounds nothing. */
export async function typesOf(
  connection: Connection,
  table: string,
): Promise<Map<string, { type: string; isBuiltIn: boolean }>> {
  const rows = await connection.query(
    `select attname, format_type(atttypid, -1), atttypid < 10000 from pg_attribute where attrelid = to_regclass($1) and attnum > 0 and not attisdropped`,
    [table],
  );
  return new Map(rows.map(([name, type, isBuiltIn]) => [name!, { type: type!, isBuiltIn: isBuiltIn === 't' }]));
}
