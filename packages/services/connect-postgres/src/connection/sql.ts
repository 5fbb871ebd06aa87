/** Quotes names and texts for SQL. */

/** Quotes the name of a column, a table or another object. */
export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Quotes a table with its schema. */
export function quoteTable(table: { readonly schema: string; readonly name: string }): string {
  return `${quoteName(table.schema)}.${quoteName(table.name)}`;
}

/** Quotes a text. Every `Connection` has `standard_conforming_strings`, so a backslash needs no escape. */
export function quoteText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
