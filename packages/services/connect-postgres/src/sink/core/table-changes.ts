/**
 * Implements schema evolution: generates the DDL that creates or alters a table so that it has the columns of a
 * `TableShape`.
 */

import { BACKFILL, RECREATED } from '@skarab/connect-plugins/debezium';
import { DataError, type Field, PermanentError } from '@skarab/connector';
import { quoteIdentifier, quoteLiteral } from '../../connection/sql.ts';
import type { TableShape } from './changes.ts';
import { shortTypeName } from './column-fit.ts';
import { columnTypeOf, createFormatter } from './column-values.ts';
import type { SinkOptions } from './sink-options.ts';

/** A column of the target table, as PostgreSQL's catalog describes it. */
export interface Column {
  readonly name: string;
  /** The type as `format_type` prints it, such as `numeric(10,2)`. */
  readonly type: string;
  /** The name of the type in `pg_type`, or of its base type if it is a domain. */
  readonly typeName: string;
  /** The same as `type`, or the base type if that is a domain. */
  readonly baseType: string;
  /** Whether the column is `GENERATED ALWAYS AS IDENTITY`. */
  readonly isFixed?: boolean;
  readonly comment?: string | null;
}

export interface ExistingTable {
  readonly columns: readonly Column[];
  /** Whether the table has rows. It is needed only if a column is missing. */
  readonly hasRows: boolean;
}

/** The comments on the columns that the sink has created. It changes the type of no other column. */
export const CREATED = 'Created by Skarab Connect';
const DROPPED = `${CREATED}, and no longer in the records`;

/** The allowed widenings. Each type can hold all values of the types before it in its list. */
const WIDENING_ORDERS = [
  ['smallint', 'integer', 'bigint', 'numeric'],
  ['real', 'double precision'],
  ['date', 'timestamp', 'timestamptz'],
];

/**
 * Returns the DDL statements that the table needs. `existing` is undefined if the table does not exist.
 *
 * @throws DataError if schema evolution is disabled.
 * @throws PermanentError if the existing rows would get wrong values in a new column.
 */
export function tableChanges(shape: TableShape, existing: ExistingTable | undefined, options: SinkOptions): string[] {
  const { table } = shape;
  if (existing === undefined) {
    if (options.createsTables) return createTable(shape);
    throw new DataError(
      `The table ${table} does not exist. Create it, or set schema.evolution=basic (auto.create=true in Confluent's settings).`,
    );
  }

  const isInShape = ({ name }: Column): boolean => shape.columns.some((field) => field.name === name);
  const dropped = shape.isSourceRow
    ? existing.columns.filter((one) => one.comment?.startsWith(CREATED) && one.comment !== DROPPED && !isInShape(one))
    : [];
  const changes = shape.columns.flatMap((field) => {
    const quoted = quoteIdentifier(field.name);
    const present = existing.columns.find(({ name }) => name === field.name);
    if (present === undefined && !options.evolvesTables)
      throw new DataError(
        `The table ${table} has no column ${quoted}. Add it, or set schema.evolution=basic (auto.evolve=true in Confluent's settings).`,
      );
    if (present === undefined) return addColumn(table, field, existing.hasRows, dropped);
    if (!present.comment?.startsWith(CREATED)) return [];
    if (
      field.schema.parameters?.[RECREATED] !== undefined &&
      present.comment !== createdAs(field) &&
      options.evolvesTables
    )
      throw new PermanentError(
        `The source has dropped the column ${quoted} of ${table}, and added another with that name. Drop it in this table too, and restart the task.`,
      );
    const wider = widerType(shortTypeName(present.type), columnTypeOf(field.schema));
    return [
      ...(wider === undefined ? [] : [`alter table ${table} alter column ${quoted} type ${wider}`]),
      ...(present.comment === DROPPED ? [commentOn(table, field.name, CREATED)] : []),
    ];
  });

  return options.evolvesTables ? [...changes, ...dropped.map(({ name }) => commentOn(table, name, DROPPED))] : [];
}

const createdAs = ({ schema: { parameters } }: Field): string =>
  parameters?.[RECREATED] === undefined ? CREATED : `${CREATED} for the source's column ${parameters[RECREATED]}`;

const commentOn = (table: string, column: string, comment: string): string =>
  `comment on column ${table}.${quoteIdentifier(column)} is ${quoteLiteral(comment)}`;

function createTable({ table, columns, keyCount }: TableShape): string[] {
  // Non-key columns are created as nullable, so that the table still accepts rows after the source drops a column.
  const parts = columns.map(({ name, schema }) => `${quoteIdentifier(name)} ${columnTypeOf(schema)}`);
  const key = columns.slice(0, keyCount).map(({ name }) => quoteIdentifier(name));
  return [
    `create table ${table} (${[...parts, ...(key.length > 0 ? [`primary key (${key.join(', ')})`] : [])].join(', ')})`,
    ...columns.map((field) => commentOn(table, field.name, createdAs(field))),
  ];
}

/** `dropped` are the columns that the records have lost at the same time. One of them may have been renamed. */
function addColumn(table: string, field: Field, hasRows: boolean, dropped: readonly Column[]): string[] {
  const quoted = quoteIdentifier(field.name);
  const type = columnTypeOf(field.schema);
  const former = dropped.find((column) => shortTypeName(column.type) === type) ?? dropped[0];
  if (hasRows && former !== undefined)
    throw new PermanentError(
      `The records for ${table} have lost the column ${quoteIdentifier(former.name)} and gained ${quoted}. If the source has renamed the column, ` +
        'rename it in this table too. Otherwise drop the old column. Then restart the task.',
    );

  const value = hasRows ? backfillOf(field) : null;
  if (value === undefined)
    throw new PermanentError(
      `The records for ${table} have the new column ${quoted}, whose values in the existing rows are unknown. ` +
        'Add the column to this table, take an incremental snapshot at the source, and restart the task.',
    );

  // The default stays, because another partition may still deliver rows from before the column existed.
  const fill = value === null ? '' : ` default ${quoteLiteral(value)}`;
  return [`alter table ${table} add column ${quoted} ${type}${fill}`, commentOn(table, field.name, createdAs(field))];
}

/** Debezium's stand-ins for a computed default of a time or a UUID, in text format. */
const COMPUTED = /^(1970-01-01([ T]00:00:00(\.0+)?Z?|Z)?|0{8}(-0{4}){3}-0{12})$/;

/**
 * Returns the text of the value that the source's existing rows have in a new column, or undefined if it is unknown.
 */
function backfillOf({ schema }: Field): string | null | undefined {
  const stated = schema.parameters?.[BACKFILL];
  if (stated !== undefined) return stated.startsWith('=') ? stated.slice(1) : stated === 'null' ? null : undefined;
  if (schema.defaultValue === undefined) return null;
  const text = createFormatter(schema, undefined)(schema.defaultValue as never);
  return schema.name?.startsWith('io.debezium.') && COMPUTED.test(text) ? undefined : text;
}

/**
 * Returns a type that holds the values of both types, or undefined if no change is needed or possible. A `varchar(n)`
 * column is not widened for a string schema without a declared length.
 */
function widerType(present: string, needed: string): string | undefined {
  const presentLength = /^varchar\((\d+)\)$/.exec(present);
  const neededLength = /^varchar\((\d+)\)$/.exec(needed);
  if (presentLength && neededLength) return Number(neededLength[1]) > Number(presentLength[1]) ? needed : undefined;
  if (needed === 'text' && WIDENING_ORDERS.flat().includes(present.replace(/\(.*/, ''))) return needed;
  const has = digitsOf(present);
  const needs = digitsOf(needed);
  if (has !== undefined && needs !== undefined) {
    const whole = Math.max(has.whole, needs.whole);
    const scale = Math.max(has.scale, needs.scale);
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
