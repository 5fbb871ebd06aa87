/** How the values of a PostgreSQL type become those of Connect. Snapshot and stream both deliver PostgreSQL's texts, and so they share all of this. */
import type { Schema, SchemaDetails } from '@skarab/connector';
import type { SourceSettings } from '../settings.ts';

/** A row of `pg_type`. */
export interface CatalogType {
  readonly name: string;
  /** For a domain, its base type with the modifier that the domain gives it. */
  readonly base?: { readonly type: CatalogType; readonly modifier: number } | undefined;
  /** For an array, the type of its elements. */
  readonly element?: CatalogType | undefined;
  /** What separates values of this type in an array. Default: a comma. */
  readonly delimiter?: string | undefined;
  /** For an enum, its values in their order. */
  readonly labels?: readonly string[] | undefined;
  /** For `money`, the digits after the point in the database's locale. */
  readonly scale?: number | undefined;
}

export interface ColumnType {
  /** The schema of a column that has no default and cannot be null. */
  readonly schema: Schema;
  /** Converts PostgreSQL's text. Errors: `DataError` if the schema cannot hold the value. */
  readonly parse: (text: string) => unknown;
  /** The text of the value that Debezium gives a column that cannot be null, if the old row of a delete lacks it. */
  readonly zero: string;
  /** That value, where it is not what `parse` makes of the zero. */
  readonly absent?: unknown;
  /** Returns the value that stands for an unchanged TOAST value. Default: the zero. */
  readonly placeholder?: ((bytes: Buffer) => unknown) | undefined;
}

/** Returns the mapping of a type with a modifier, which is -1 if the column has none. */
export type TypeMapper = (modifier: number, settings: SourceSettings, type: CatalogType) => ColumnType;

/** Names one of Debezium's logical types, such as `time.Date`. */
export function debezium(name: string, more?: SchemaDetails): SchemaDetails {
  return { name: `io.debezium.${name}`, version: 1, ...more };
}

export const OPTIONAL = { optional: true } as const;

/** Follows domains down to their base type. */
export function rootOf(type: CatalogType, modifier: number): { type: CatalogType; modifier: number } {
  return type.base === undefined
    ? { type, modifier }
    : rootOf(type.base.type, modifier === -1 ? type.base.modifier : modifier);
}
