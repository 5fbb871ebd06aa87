/**
 * Derives a field's default value from its column's SQL default. As in Debezium, a computed default such as `now()`
 * becomes the type's zero value.
 */
import { DataError, Decimal, stringifyJson } from '@skarab/connector';
import type { ColumnInfo } from './table-info.ts';
import type { ColumnType } from './types/column-type.ts';
import { precisionAndScale } from './types/numbers.ts';

const COMPUTED = /^\(?[\w.]+\(.*\)|^(current_(timestamp|time|date)|localtime(stamp)?)$/is;
const LITERAL = /'([^']*(?:''[^']*)*)'/;

/**
 * The groups of types that support defaults. Each group has a pattern for valid literals. It may also have a value that
 * stands in for a computed default; otherwise, the zero value is used.
 */
const KINDS: readonly (readonly [types: RegExp, literal: RegExp, computed?: string])[] = [
  [/^int[248]$/, /^-?\d+$/],
  [/^float[48]$/, /^(-?[\d.]+(e[+-]?\d+)?|NaN|-?Infinity)$/],
  [/^numeric$/, /^-?[\d.]+$/],
  [/^bool$/, /^(true|false)$/],
  [/^(bit|varbit)$/, /^[01]*$/],
  [/^(bpchar|varchar|text|xml|interval)$/, /^/],
  [/^jsonb?$/, /^/, '{}'],
  [/^uuid$/, /^[\da-f-]{36}$/, '00000000-0000-0000-0000-000000000000'],
  [/^(date|timestamp|timestamptz)$/, /^(\d{4,}-\d\d-\d\d|-?infinity)/],
  [/^time$/, /^\d\d:\d\d:\d\d/],
];

function textOf({ type, default: expression }: ColumnInfo, zero: string): string | undefined {
  if (expression == null || expression.startsWith('NULL::')) return undefined;
  const literal = LITERAL.exec(expression)?.[1]?.replaceAll("''", "'") ?? expression;
  if (type.labels !== undefined) return expression.startsWith("'") ? literal : undefined;
  const [, valid, computed = zero] = KINDS.find(([types]) => types.test(type.name)) ?? [];
  if (valid === undefined) return undefined;
  if (COMPUTED.test(expression)) return computed;
  if (!valid.test(literal)) return undefined;
  return type.name === 'bool' ? literal[0] : literal;
}

/** Returns the default value for a column's field, or undefined if it has none. */
export function parseColumnDefault(column: ColumnInfo, type: ColumnType): unknown {
  const text = textOf(column, type.zero);
  if (text === undefined || type.schema.type === 'struct') return undefined;
  try {
    const hasScale = column.type.name === 'numeric' && column.modifier !== -1;
    return type.parse(
      hasScale ? Decimal.parse(text).withScale(precisionAndScale(column.modifier)[1]).toPlainString() : text,
    );
  } catch (error) {
    if (error instanceof DataError) return undefined;
    throw error;
  }
}

/** What the catalog says about the rows that are older than a column. */
export interface AddedColumn extends Pick<ColumnInfo, 'default' | 'isRequired'> {
  /** The value that PostgreSQL supplies for them (`attmissingval`). Rewriting the table clears it. */
  readonly missingValue: string | null;
  readonly isIdentity: boolean;
}

/** Returns `ColumnInfo.backfill` for an added column, or undefined if its default says all that is known. */
export function backfillOf(column: AddedColumn, isTableRewritten: boolean): string | undefined {
  if (column.missingValue !== null) return `=${column.missingValue}`;
  if (!isTableRewritten) return 'null';
  if (column.isIdentity || COMPUTED.test(column.default ?? '')) return 'unknown';
  // A NOT NULL column was filled either with its default, or by updates that the stream has.
  return column.default == null || column.isRequired ? undefined : 'unknown';
}

/** Whether a consumer that gives the old rows the field's default gets the same as `backfill` says. */
export function isImpliedByDefault(backfill: string, type: ColumnType, defaultValue: unknown): boolean {
  if (!backfill.startsWith('=') || defaultValue === undefined) return backfill === 'null' && defaultValue === undefined;
  try {
    const value = type.parse(backfill.slice(1));
    return typeof value === 'object' && !(value instanceof Decimal)
      ? stringifyJson(value) === stringifyJson(defaultValue)
      : String(value) === String(defaultValue);
  } catch (error) {
    if (error instanceof DataError) return false;
    throw error;
  }
}
