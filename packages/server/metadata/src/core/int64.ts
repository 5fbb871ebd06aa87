/**
 * Conversion of 64-bit message fields to numbers. Offsets, broker epochs, producer IDs and timestamps all fit in 53
 * bits.
 */
import { CorruptDataError } from '@skarab/base';

/** @throws CorruptDataError if the value is outside the range of safe integers. */
export function toNumber(value: bigint): number {
  const result = Number(value);
  if (!Number.isSafeInteger(result)) throw new CorruptDataError(`64-bit value ${value} is out of range`);
  return result;
}
