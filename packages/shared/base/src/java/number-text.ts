/** Prints numbers as Java does. */

/** Formats a number like Java's Double.toString: `1.0`, `1.5E10`. */
export function doubleToText(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  const size = Math.abs(value);
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value);
  const [digits = '', exponent = ''] = value.toExponential().split('e');
  return `${digits.includes('.') ? digits : `${digits}.0`}E${exponent.replace('+', '')}`;
}

const SMALLEST_NORMAL_FLOAT = 2 ** -126;

/** Rounds a number to `digits` significant digits. Unlike `toPrecision`, it rounds a half to the even digit. */
function rounded(value: number, digits: number): number {
  const longer = value.toExponential(digits);
  const isHalf = /[02468]5e/.test(longer) && Number(longer) === value;
  return Number(isHalf ? longer.replace('5e', 'e') : value.toPrecision(digits));
}

/** Returns the number with the fewest digits that has the same single-precision value, such as 0.1 for 0.10000000149011612. */
export function shortestFloat(value: number): number {
  const float = Math.fround(value);
  if (float === 0 || !Number.isFinite(float)) return float;
  for (let digits = Math.abs(float) < SMALLEST_NORMAL_FLOAT ? 2 : 6; ; digits++) {
    const short = rounded(float, digits);
    if (Math.fround(short) === float) return short;
  }
}

/** `BigDecimal.toString` for the value `unscaled` × 10^-`scale`. */
export function bigDecimalToText(unscaled: bigint, scale: bigint): string {
  const [sign, digits] = unscaled < 0n ? ['-', String(-unscaled)] : ['', String(unscaled)];
  const exponent = BigInt(digits.length - 1) - scale;
  if (scale < 0n || exponent < -6n) {
    const mantissa = digits.length === 1 ? digits : `${digits[0]}.${digits.slice(1)}`;
    return `${sign}${mantissa}E${exponent > 0n ? '+' : ''}${exponent}`;
  }

  const places = Number(scale);
  const padded = digits.padStart(places + 1, '0');
  return places === 0 ? sign + digits : `${sign}${padded.slice(0, -places)}.${padded.slice(-places)}`;
}
