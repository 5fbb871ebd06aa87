/**
 * The mapping from a PostgreSQL type to a Connect schema and value. Snapshots and the stream both deliver values in
 * text format, so they use the same mappings.
 */
import type { Schema, SchemaDetails } from '@skarab/connector';
import type { SourceSettings } from '../settings.ts';

/** A row of `pg_type`. */
export interface CatalogType {
  readonly name: string;
  /** For a domain, the base type and the type modifier that the domain declares. */
  readonly base?: { readonly type: CatalogType; readonly modifier: number } | undefined;
  /** For an array, the type of its elements. */
  readonly element?: CatalogType | undefined;
  /** The delimiter between array elements of this type. Default: a comma. */
  readonly delimiter?: string | undefined;
  /** For an enum, its values in their order. */
  readonly labels?: readonly string[] | undefined;
  /** For `money`, the number of fractional digits in the database's locale. */
  readonly scale?: number | undefined;
}

export interface ColumnType {
  /** The field schema for a NOT NULL column without a default. */
  readonly schema: Schema;
  /**
   * Converts a value from PostgreSQL's text format.
   *
   * @throws DataError if the schema cannot represent it.
   */
  readonly parse: (text: string) => unknown;
  /**
   * The type's zero value, in text format. As in Debezium, it is used when the old row of a delete omits a NOT NULL
   * column.
   */
  readonly zero: string;
  /** The field value to use when the old row of a delete omits this NOT NULL column. Default: `parse(zero)`. */
  readonly absent?: unknown;
  /**
   * Converts the configured placeholder bytes to the value that marks an unchanged TOAST column. If this function is
   * undefined, the type's zero value is used.
   */
  readonly placeholder?: ((bytes: Buffer) => unknown) | undefined;
}

/** Returns the mapping for a type with a given type modifier, which is -1 if the column has none. */
export type TypeMapper = (modifier: number, settings: SourceSettings, type: CatalogType) => ColumnType;

/** Returns the schema name and version for a Debezium logical type, such as `time.Date`. */
export function debezium(name: string, more?: SchemaDetails): SchemaDetails {
  return { name: `io.debezium.${name}`, version: 1, ...more };
}

export const OPTIONAL = { optional: true } as const;

/** Resolves a domain, recursively, to its base type and type modifier. */
export function resolveDomain(type: CatalogType, modifier: number): { type: CatalogType; modifier: number } {
  return type.base === undefined
    ? { type, modifier }
    : resolveDomain(type.base.type, modifier === -1 ? type.base.modifier : modifier);
}
