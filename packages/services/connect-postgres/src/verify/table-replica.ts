/**
 * A copy of a table in PostgreSQL. Values are compared in the text format of the source's types, so that the comparison
 * shares no conversion with the connectors that it checks.
 */
import type { Connection } from '../connection/connection.ts';
import { quoteIdentifier } from '../connection/sql.ts';
import type { Tuple } from '../core/pgoutput.ts';
import type { Table } from '../core/table.ts';
import type { SinkOptions } from '../sink/core/sink-options.ts';
import { type Digests, type Key, MissingReplicaError, type Replica } from './comparison.ts';
import { digestOf, KeyedTable, typesOf } from './keyed-table.ts';

/** Debezium's records do not keep the trailing zeros of a `numeric` without a scale. */
const withoutTrailingZeros = (text: string): string => text.replace(/(\.\d*?[1-9])0+\b|\.0+\b/g, '$1');

export interface ComparedColumn {
  /** The index in a tuple. */
  readonly index: number;
  readonly name: string;
  /** The name of the field in the records. */
  readonly field: string;
  readonly type: string;
  readonly isBuiltIn: boolean;
}

/** @throws RangeError if the copy lacks the table or a column. */
export async function openTableReplica(
  connection: Connection,
  options: SinkOptions,
  table: Table,
  key: readonly ComparedColumn[],
  columns: readonly ComparedColumn[],
): Promise<Replica & { readonly name: string }> {
  const parts: Record<string, string> = {
    topic: options.replacesDots ? table.topic.replaceAll('.', '_') : table.topic,
    'source.table': table.info.name,
    'source.schema': table.info.schema,
  };
  const exact = options.tableFormat.replace(/\$\{([\w.]+)\}/g, (all, name: string) => parts[name] ?? all);
  const fold = (name: string): string =>
    options.keepsCase ? name : name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  const quoted = (name: string): string => name.split('.').map(quoteIdentifier).join('.');
  const folded = await typesOf(connection, quoted(fold(exact)));
  const [name, types] = folded.size > 0 ? [fold(exact), folded] : [exact, await typesOf(connection, quoted(exact))];
  if (types.size === 0) throw new MissingReplicaError(`the copy has no table ${exact}`);

  const locate = ({ field }: ComparedColumn): { name: string; type: string } => {
    const own = types.has(fold(field)) ? fold(field) : field;
    if (!types.has(own))
      throw new RangeError(`${name} has no column ${field}; the sink adds one with the table's next change`);
    return { name: own, type: types.get(own)!.type };
  };
  const select = (column: ComparedColumn): string => {
    const { name: own, type } = locate(column);
    // Casting a timestamp to a date would hide its time.
    const isCast = type !== column.type && column.isBuiltIn && column.type !== 'date';
    return `t.${quoteIdentifier(own)}${isCast ? `::text::${column.type}` : ''}`;
  };

  const copy = new KeyedTable(connection, { from: quoted(name), key: key.map(locate), values: columns.map(select) });
  const digest = (text: string | null | undefined, { type }: ComparedColumn): string =>
    digestOf(text != null && type.startsWith('numeric') ? withoutTrailingZeros(text) : (text ?? null));

  return {
    name,
    columns: columns.map((column) => column.name),
    digest: (tuple: Tuple) => columns.map((column) => digest(tuple[column.index], column)),
    read: async (keys: readonly Key[]): Promise<Digests[]> =>
      (await copy.read(keys)).map(({ tuple }) => tuple && columns.map((column, index) => digest(tuple[index], column))),
    async *keys() {
      for await (const rows of copy.scan([])) yield rows.map((row) => row.key);
    },
  };
}
