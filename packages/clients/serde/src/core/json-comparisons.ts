/**
 * The JSON Schema checks that compare values. They replace Ajv's own checks, which have two faults. Ajv divides in
 * binary floating point. It also calls `valueOf` on objects, although the data may have its own property of that name.
 */

/**
 * Returns whether `value` is a multiple of `factor`. It calculates with decimal digits instead of binary floating
 * point, so 19.99 is a multiple of 0.01.
 */
export function isMultiple(value: number, factor: number): boolean {
  if (factor <= 0 || !Number.isFinite(factor)) return true;
  if (Number.isSafeInteger(value) && Number.isSafeInteger(factor)) return value % factor === 0;
  const [digits, exponent] = decimalOf(value);
  const [factorDigits, factorExponent] = decimalOf(factor);
  const shift = 10n ** BigInt(Math.abs(exponent - factorExponent));
  return (exponent > factorExponent ? (digits * shift) % factorDigits : digits % (factorDigits * shift)) === 0n;
}

/** Returns the number as `digits × 10^exponent`. */
function decimalOf(value: number): [digits: bigint, exponent: number] {
  const [mantissa = '', exponent] = value.toExponential().split('e');
  const [whole, fraction = ''] = mantissa.split('.');
  return [BigInt(whole + fraction), Number(exponent) - fraction.length];
}

/** Returns a function that tests whether a value equals one of `values`. */
export function memberOf(values: readonly unknown[]): (value: unknown) => boolean {
  const scalars = new Set(values.filter((value) => !isComposite(value)));
  const texts = new Set(values.filter(isComposite).map(sortedText));
  return (value) => (isComposite(value) ? texts.size > 0 && texts.has(sortedText(value)) : scalars.has(value));
}

export function hasNoDuplicates(items: readonly unknown[]): boolean {
  return new Set(items.map(sortedText)).size === items.length;
}

function isComposite(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Serializes a value with sorted properties, so that equal values give the same string. */
function sortedText(value: unknown): string {
  if (!isComposite(value)) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(sortedText)}]`;
  return `{${Object.entries(value)
    .map(([name, part]) => `${JSON.stringify(name)}:${sortedText(part)}`)
    .sort()}}`;
}
