/** Formats lines in columns, separated by spaces. Longer values shift the rest of their line. */
export function columns(values: readonly (string | number | bigint)[], widths: readonly number[]): string {
  return values.map((value, at) => String(value).padEnd(widths[at] ?? 0)).join(' ');
}

/** Returns the width of a column: that of its longest value, but at least `minimum`. */
export function widthOf(values: Iterable<string>, minimum: number): number {
  let width = minimum;
  for (const { length } of values) width = Math.max(width, length);
  return width;
}
