/** Java's `float`, which JavaScript lacks. */

const SMALLEST_NORMAL_FLOAT = 2 ** -126;

/** Rounds a number to `digits` significant digits. Unlike `toPrecision`, it rounds ties to the even digit. */
function rounded(value: number, digits: number): number {
  const longer = value.toExponential(digits);
  const isHalf = /[02468]5e/.test(longer) && Number(longer) === value;
  return Number(isHalf ? longer.replace('5e', 'e') : value.toPrecision(digits));
}

/**
 * Returns the number with the fewest digits that has the same single-precision value, such as 0.1 for
 * 0.10000000149011612.
 */
export function shortestFloat(value: number): number {
  const float = Math.fround(value);
  if (float === 0 || !Number.isFinite(float)) return float;
  for (let digits = Math.abs(float) < SMALLEST_NORMAL_FLOAT ? 2 : 6; ; digits++) {
    const short = rounded(float, digits);
    if (Math.fround(short) === float) return short;
  }
}
