/** Quotes SQL identifiers and string literals. */

/** Quotes an identifier, such as a column or table name. */
export function quoteIdentifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Returns the quoted, schema-qualified name of a table. */
export function quoteTable(table: { readonly schema: string; readonly name: string }): string {
  return `${quoteIdentifier(table.schema)}.${quoteIdentifier(table.name)}`;
}

/**
 * Quotes a string literal. Backslashes need no escaping, because every `Connection` enables
 * `standard_conforming_strings`.
 */
export function quoteLiteral(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** Returns a table for a FROM clause. It leaves out inheritance children, whose changes have their own topics. */
export function ownRowsOf(table: {
  readonly schema: string;
  readonly name: string;
  readonly hasPartitions?: boolean;
}): string {
  return `${table.hasPartitions ? '' : 'only '}${quoteTable(table)}`;
}
