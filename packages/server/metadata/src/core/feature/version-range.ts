/** An inclusive range of feature levels that a node supports. */
export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/** The range of a feature that a node doesn't support. */
export const DISABLED_RANGE: VersionRange = { min: 0, max: 0 };

export function rangeContains(range: VersionRange, level: number): boolean {
  return level >= range.min && level <= range.max;
}

/** Formats the range like Kafka: `3`, or `0-1`. */
function formatRange(range: VersionRange): string {
  return range.min === range.max ? String(range.min) : `${range.min}-${range.max}`;
}

/** Returns Kafka's message if `who` doesn't support `level`, or null if it does. */
export function reasonNotSupported(level: number, who: string, range: VersionRange): string | null {
  if (rangeContains(range, level)) return null;
  return range.max === 0
    ? `${who} does not support this feature.`
    : `${who} only supports versions ${formatRange(range)}`;
}

/** Describes why `level` of a feature is outside the `supported` ranges of this software; null if it is inside. */
export function unsupportedLevel(
  supported: ReadonlyMap<string, VersionRange>,
  name: string,
  level: number,
): string | null {
  const range = supported.get(name);
  if (rangeContains(range ?? DISABLED_RANGE, level)) return null;
  return range === undefined
    ? `Unknown feature ${name} at level ${level}`
    : `Unsupported level ${level} of ${name} (supported: ${formatRange(range)})`;
}
