/**
 * Formats rows as columns that are separated by spaces. A value that is wider than its column pushes the rest of its
 * line to the right.
 */
export function columns(values: readonly (string | number | bigint)[], widths: readonly number[]): string {
  return values.map((value, at) => String(value).padEnd(widths[at] ?? 0)).join(' ');
}

/** Returns the width of a column: that of its longest value, but at least `minimum`. */
export function widthOf(values: Iterable<string>, minimum: number): number {
  let width = minimum;
  for (const { length } of values) width = Math.max(width, length);
  return width;
}

const MISSING = '-';

export interface Column<Row> {
  readonly title: string;
  /** Null and undefined are printed as `-`. */
  readonly cell: (row: Row) => string | number | boolean | null | undefined;
  /** The fixed width of the column. A wider value pushes the rest of its line to the right. */
  readonly width?: number;
  /** Instead of `width`: the column is as wide as its longest value, but at least this wide. */
  readonly minWidth?: number;
  /** Whether the column is printed. Default: true. */
  readonly isShown?: boolean;
}

/** Formats a line with the titles and a line for each row. Each line ends with `end`. */
export function tableText<Row>(rows: readonly Row[], all: readonly Column<Row>[], end = '\n'): string {
  const shown = all.filter(({ isShown = true }) => isShown);
  const lines = rows.map((row) => shown.map(({ cell }) => String(cell(row) ?? MISSING)));
  const textsAt = (at: number): string[] => lines.map((line) => line[at]!);
  const widths = shown.map(({ width = 0, minWidth }, at) => (minWidth ? widthOf(textsAt(at), minWidth) : width));
  return [shown.map(({ title }) => title), ...lines].map((line) => columns(line, widths) + end).join('');
}
