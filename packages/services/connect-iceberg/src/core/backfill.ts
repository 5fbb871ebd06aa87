/**
 * The value that existing rows have in a column that the source has added.
 *
 * After `ADD COLUMN paid boolean DEFAULT false`, the source sends no change for its existing rows, and format version 2
 * has no column defaults. So the value goes into a table property, and compaction rewrites the files that lack the
 * column.
 */
import { Buffer } from 'node:buffer';
import { FORMATS, parseVersioned } from '@skarab/base';
import { BACKFILL } from '@skarab/connect-plugins/debezium';
import type { Properties, Schema } from '@skarab/connector';
import { scalarConverter } from './scalar-converters.ts';
import { decodeScalar, encodeScalar } from './scalars.ts';
import { baseOf, type Column, type Type } from './types.ts';

export interface Backfill {
  readonly value: unknown;
  /** The LSN of a record that had the column. A later record without it means that the source has dropped it. */
  readonly lsn: bigint | undefined;
}

const propertyOf = ({ id }: Column): string => `skarab.connect.backfill.${id}`;

/** Debezium's stand-ins for the computed default of a time or a UUID. */
const COMPUTED = /^(0|1970-01-01(T00:00:00(\.0+)?)?Z?|0{8}(-0{4}){3}-0{12})$/;

/** ProtobufConverter, which gives each field a tag, drops both the default and the source's statement about it. */
const statementOf = ({ parameters = {} }: Schema): string | undefined =>
  parameters[BACKFILL] ?? ('io.confluent.connect.protobuf.Tag' in parameters ? 'unknown' : undefined);

/** Whether the rows from before a column may have a value other than null in it. */
export function hasBackfill(schema: Schema): boolean {
  const stated = statementOf(schema);
  return stated === undefined ? schema.defaultValue !== undefined : stated !== 'null';
}

/** Returns the property for a new column, no property if the value is null, or undefined if the value is unknown. */
export function backfillProperty(column: Column, schema: Schema, lsn: bigint | undefined): Properties | undefined {
  const stated = statementOf(schema);
  if (!hasBackfill(schema)) return {};
  const hex = stated === 'unknown' ? undefined : encodeValue(column.type, schema, stated?.slice(1));
  const { version } = FORMATS['iceberg-backfill'];
  return hex === undefined
    ? undefined
    : { [propertyOf(column)]: JSON.stringify({ version, hex, lsn: lsn?.toString() }) };
}

/** `text` is in PostgreSQL's text format. Of the nested values, only the empty list is supported. */
function encodeValue(type: Type, schema: Schema, text: string | undefined): string | undefined {
  if (typeof type !== 'string') return baseOf(type) === 'list' && text === '{}' ? '' : undefined;
  if (type === 'binary' && text !== undefined) return /^\\x(\w*)$/.exec(text)?.[1];
  if (
    text === undefined &&
    /\.(time\.|Uuid|Date$|Time)/.test(schema.name ?? '') &&
    COMPUTED.test(String(schema.defaultValue))
  )
    return undefined;

  const value =
    text === undefined
      ? scalarConverter(type, schema)(schema.defaultValue)
      : scalarConverter(type, undefined)(type === 'boolean' ? text.startsWith('t') : text);
  return value === undefined ? undefined : encodeScalar(type, value).toString('hex');
}

/**
 * Returns the backfills by column ID.
 *
 * @throws NewerFormatError
 */
export function readBackfills(columns: readonly Column[], properties: Properties): Map<number, Backfill> {
  const backfills = new Map<number, Backfill>();
  for (const column of columns.filter((one) => propertyOf(one) in properties)) {
    const { id, type } = column;
    const name = propertyOf(column);
    const { hex, lsn } = parseVersioned<{ hex: string; lsn?: string }>(
      'iceberg-backfill',
      properties[name]!,
      `the table property ${name}`,
    );
    const value = typeof type === 'string' ? decodeScalar(type, Buffer.from(hex, 'hex')) : [];
    backfills.set(id, { value, lsn: lsn === undefined ? undefined : BigInt(lsn) });
  }
  return backfills;
}
