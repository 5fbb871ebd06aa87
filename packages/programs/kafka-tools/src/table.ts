/** Prints tables in the style of Kafka's newer tools, in which a tab follows each column. */
import type { ToolContext } from './kafka-tool.ts';

export type Cell = string | number | bigint | null;

/** Prints a table, or with `--json` one object per row, whose fields are named after the headers. */
export function printTable<const Header extends string>(
  { args, stdout }: Pick<ToolContext, 'args' | 'stdout'>,
  headers: readonly Header[],
  rows: readonly Readonly<Record<Header, Cell>>[],
): void {
  if (args.has('json')) {
    for (const row of rows) {
      const fields = headers.map((name) => {
        const value: Cell = row[name];
        return [name[0]!.toLowerCase() + name.slice(1), typeof value === 'bigint' ? Number(value) : value];
      });
      stdout.write(`${JSON.stringify(Object.fromEntries(fields))}\n`);
    }
    return;
  }

  const lines = [headers, ...rows.map((row) => headers.map((name) => String(row[name] ?? 'None')))];
  const widths = headers.map((_, column) => Math.max(...lines.map((line) => line[column]!.length)));
  for (const line of lines)
    stdout.write(`${line.map((text, column) => `${text.padEnd(widths[column]!)}\t`).join('')}\n`);
}
