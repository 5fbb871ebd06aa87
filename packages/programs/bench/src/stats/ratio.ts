/**
 * Compares two systems by paired runs. Both runs of a round see nearly the same machine, so their ratio is steadier
 * than either result. The estimate is the geometric mean of these ratios, with Student's t interval of their
 * logarithms.
 */

/** With fewer pairs, a ratio has no confidence interval. */
export const MIN_ROUNDS = 4;

/** The 97.5th percentiles of Student's t distribution for 1 to 15 degrees of freedom. */
const T_975 = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.16, 2.145, 2.131];

export interface Ratio {
  readonly value: number;
  /** The 95 % confidence interval. */
  readonly interval?: readonly [low: number, high: number];
}

export type Verdict = 'win' | 'loss' | 'undecided';

const mean = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0) / values.length;

export const geometricMean = (values: readonly number[]): number => Math.exp(mean(values.map(Math.log)));

/** Returns undefined if there is no pair, or if a value is not positive. */
export function pairedRatio(pairs: readonly (readonly [ours: number, theirs: number])[]): Ratio | undefined {
  if (pairs.length === 0 || !pairs.flat().every((value) => value > 0)) return undefined;
  const logs = pairs.map(([ours, theirs]) => Math.log(ours / theirs));
  const centre = mean(logs);
  if (logs.length < MIN_ROUNDS) return { value: Math.exp(centre) };

  const freedom = logs.length - 1;
  const standardError = Math.sqrt(mean(logs.map((log) => (log - centre) ** 2)) / freedom);
  const margin = (T_975[freedom - 1] ?? 1.96 + 2.56 / freedom) * standardError;
  return { value: Math.exp(centre), interval: [Math.exp(centre - margin), Math.exp(centre + margin)] };
}

/** A ratio is a win or a loss only if its whole interval is on one side of 1. */
export function verdictOf({ interval }: Ratio, better: 'higher' | 'lower' | 'neither'): Verdict {
  if (interval === undefined || better === 'neither' || (interval[0] <= 1 && interval[1] >= 1)) return 'undecided';
  return interval[0] > 1 === (better === 'higher') ? 'win' : 'loss';
}
