import { javaHashCode } from './hash-code.ts';

/** `hashCode` of a String, Long (as a bigint), Boolean or Integer. Returns 0 for any other value. */
export function valueHashCode(value: unknown): number {
  if (typeof value === 'string') return javaHashCode(value);
  if (typeof value === 'bigint') return Number(BigInt.asIntN(32, value ^ (value >> 32n)));
  if (typeof value === 'boolean') return value ? 1231 : 1237;
  return Number.isInteger(value) ? (value as number) | 0 : 0;
}
