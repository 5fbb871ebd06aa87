/** Formats the value `unscaled` × 10^-`scale` like Java's `BigDecimal.toString`. */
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
