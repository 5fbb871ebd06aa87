/**
 * Limits the memory that a value may take while it is decoded with a schema.
 *
 * The author of a record often chooses its schema too. One encoded byte can then stand for thousands of fields, or for
 * a name of any length. Decoders therefore charge the size of each field or name to a budget before they create it.
 * Decoders are synchronous, so one global budget serves them all.
 */
import { CorruptDataError } from './errors.ts';

const MIN_BUDGET = 8 << 20;
const MAX_BUDGET = 128 << 20;
const BUDGET_PER_BYTE = 32;
/** Estimates of the memory that V8 needs, in bytes. */
const OBJECT_SIZE = 32;
const FIELD_SIZE = 8;
const MAX_JSON_VALUES = 2_000_000;
const QUOTE = 0x22;
const COMMA = 0x2c;
const OPEN_ARRAY = 0x5b;
const BACKSLASH = 0x5c;
const OPEN_OBJECT = 0x7b;

/** The remaining budget, or undefined while no value is being decoded. */
let leftBytes: number | undefined;

/**
 * Calls `decode` with a memory budget for a value of `encodedSize` bytes. A nested call shares the budget of the outer
 * call.
 */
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

/**
 * Charges `count` list items to the memory budget. An item can take far more memory than its one encoded byte.
 *
 * @throws CorruptDataError if the budget is used up.
 */
export const addDecodedItems = (count: number): void => addDecodedSize(count * FIELD_SIZE);

/**
 * Returns `text` unchanged after checking that parsing it cannot exhaust memory. The check is needed because a small
 * compressed batch can hold JSON with a hundred million empty arrays.
 *
 * @throws CorruptDataError if the JSON has more than two million values.
 */
export function boundedJson(text: string): string {
  if (text.length <= MAX_JSON_VALUES) return text;
  let values = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) isInString = !isInString;
    else if (isInString) at += code === BACKSLASH ? 1 : 0;
    else if (code === COMMA) values++;
    // Also count the first value of a non-empty array or object, because no comma precedes that value. In ASCII, the
    // code of a closing bracket is the code of the opening bracket plus 2.
    else if ((code === OPEN_ARRAY || code === OPEN_OBJECT) && text.charCodeAt(at + 1) !== code + 2) values++;
    if (values > MAX_JSON_VALUES) throw new CorruptDataError(`The JSON has more than ${MAX_JSON_VALUES} values`);
  }
  return text;
}

/**
 * Returns the size in bytes to charge for an object with these fields. Field names count, because JSON repeats them in
 * each object.
 */
export const decodedSizeOf = (fields: readonly { readonly name: string }[]): number =>
  fields.reduce((sum, { name }) => sum + FIELD_SIZE + name.length, OBJECT_SIZE);
