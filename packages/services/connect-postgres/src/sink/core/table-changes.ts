/**
 * Implements schema evolution: generates the DDL that creates or alters a table so that it has the columns of a
 * `TableShape`.
 */
import { DataError } from '@skarab/connector';
import { quoteIdentifier } from '../../connection/sql.ts';
import type { TableShape } from './changes.ts';
import { columnTypeOf } from './column-values.ts';
import type { SinkOptions } from './sink-options.ts';

/** A column of the target table, as PostgreSQL's catalog describes it. */
export interface Column {
  readonly name: string;
  /** The type as `format_type` prints it, such as `numeric(10,2)`. */
  readonly type: string;
  /** The name of the type in `pg_type`, or of its base type if it is a domain. */
  readonly typeName: string;
}

/** The allowed widenings of numeric types. Each type can hold all values of the types before it in its list. */
const WIDENING_ORDERS = [
  ['smallint', 'integer', 'bigint', 'numeric'],
  ['real', 'double precision'],
];

/**
 * Returns the DDL statements that the table needs. `columns` is undefined if the table does not exist.
 *
 * @throws DataError if schema evolution is disabled.
 */
export function tableChanges(
  shape: TableShape,
  columns: readonly Column[] | undefined,
  options: SinkOptions,
): string[] {
  const { table } = shape;
  const wanted = shape.columns.map(({ name, schema }) => ({
    name,
    quoted: quoteIdentifier(name),
    type: columnTypeOf(schema),
  }));

  if (columns === undefined) {
    if (!options.createsTables)
      throw new DataError(
        `The table ${table} does not exist. Create it, or set schema.evolution=basic (auto.create=true in Confluent's settings).`,
      );
    // Non-key columns are created as nullable, so that the table still accepts rows after the source drops a column.
    const parts = wanted.map(({ quoted, type }) => `${quoted} ${type}`);
    const key = wanted.slice(0, shape.keyCount).map(({ quoted }) => quoted);
    return [
      `create table ${table} (${[...parts, ...(key.length > 0 ? [`primary key (${key.join(', ')})`] : [])].join(', ')})`,
    ];
  }

  return wanted.flatMap(({ name, quoted, type }) => {
    const present = columns.find((column) => column.name === name)?.type;
    if (present === undefined && !options.evolvesTables)
      throw new DataError(
        `The table ${table} has no column ${quoted}. Add it, or set schema.evolution=basic (auto.evolve=true in Confluent's settings).`,
      );
    if (present === undefined) return `alter table ${table} add column ${quoted} ${type}`;
    const wider = options.evolvesTables ? widerType(present, type) : undefined;
    return wider === undefined ? [] : `alter table ${table} alter column ${quoted} type ${wider}`;
  });
}

/**
 * Returns a type that holds the values of both types, or undefined if no change is needed or possible. A `varchar(n)`
 * column is not widened for a string schema without a declared length.
 */
function widerType(present: string, needed: string): string | undefined {
  const [presentLength, neededLength] = [
    /^character varying\((\d+)\)$/.exec(present),
    /^varchar\((\d+)\)$/.exec(needed),
  ];
  if (presentLength && neededLength) return Number(neededLength[1]) > Number(presentLength[1]) ? needed : undefined;
  const [has, needs] = [digitsOf(present), digitsOf(needed)];
  if (has !== undefined && needs !== undefined) {
    const [whole, scale] = [Math.max(has.whole, needs.whole), Math.max(has.scale, needs.scale)];
    return whole === has.whole && scale === has.scale ? undefined : `numeric(${whole + scale},${scale})`;
  }
  if (has !== undefined) return needed === 'numeric' ? needed : undefined;
  const target = needs === undefined ? needed : 'numeric';
  const isHigher = (order: string[]): boolean =>
    order.includes(present) && order.indexOf(target) > order.indexOf(present);
  return WIDENING_ORDERS.some(isHigher) ? target : undefined;
}

function digitsOf(type: string): { whole: number; scale: number } | undefined {
  const match = /^numeric\((\d+),(\d+)\)$/.exec(type);
  return match === null ? undefined : { whole: Number(match[1]) - Number(match[2]), scale: Number(match[2]) };
}
