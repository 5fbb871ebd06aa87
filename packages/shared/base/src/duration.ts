const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** A number of milliseconds, or a number with a unit: '500ms', '30s', '5m', '2h', '7d'. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`;

/**
 * Returns the duration in milliseconds.
 *
 * @throws TypeError if it is negative or is not a valid `Duration`.
 */
export function durationMs(duration: Duration): number {
  const [, amount, unit = 'ms'] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(String(duration)) ?? [];
  if (amount === undefined || (typeof duration === 'string' && !/[a-z]$/.test(duration)))
    throw new TypeError(
      `invalid duration '${duration}'; expected milliseconds, or a string such as '30s', '5m', '2h' or '7d'`,
    );
  return Number(amount) * UNITS[unit]!;
}
