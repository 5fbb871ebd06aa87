/**
 * Bounds what a schema adds to a value while it is decoded.
 *
 * The author of a record often chooses its schema too. One byte can then stand for thousands of fields, or for a name of
 * any length. Decoders report each such part before they create it. They are synchronous, so one budget serves them all.
 */
import { CorruptDataError } from './errors.ts';

const MIN_BUDGET = 8 << 20;
const MAX_BUDGET = 128 << 20;
const BUDGET_PER_BYTE = 32;
/** Estimates of the memory that V8 needs, in bytes. */
const OBJECT_SIZE = 32;
const FIELD_SIZE = 8;

/** Undefined while nothing is decoded. */
let leftBytes: number | undefined;

/** Calls `decode` with a budget for a value of `encodedSize` bytes. A call within another one shares its budget. */
export function withDecodingBudget<Result>(encodedSize: number, decode: () => Result): Result {
  if (leftBytes !== undefined) return decode();
  leftBytes = Math.min(MAX_BUDGET, MIN_BUDGET + BUDGET_PER_BYTE * encodedSize);
  try {
    return decode();
  } finally {
    leftBytes = undefined;
  }
}

/** @throws CorruptDataError if the budget of the current value is used up. */
export function addDecodedSize(bytes: number): void {
  if (leftBytes === undefined) return;
  leftBytes -= bytes;
  if (leftBytes < 0) throw new CorruptDataError('The value would be far larger when decoded than its bytes allow');
}

/** Returns the size to report for an object with these fields, in bytes. Names count, because JSON repeats them. */
export const decodedSizeOf = (fields: readonly { readonly name: string }[]): number =>
  fields.reduce((sum, { name }) => sum + FIELD_SIZE + name.length, OBJECT_SIZE);
