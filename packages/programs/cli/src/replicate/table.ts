/** Formats rows below their headings, in columns that are as wide as their longest cells. */
export function formatTable(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = headings.map(({ length }, column) =>
    rows.reduce((most, row) => Math.max(most, row[column]!.length), length),
  );
  const lineOf = (row: readonly string[]): string => row.map((cell, column) => cell.padEnd(widths[column]!)).join('  ');
  return [headings, ...rows].map((row) => `${lineOf(row).trimEnd()}\n`).join('');
}
