import { CorruptDataError } from '@skarab/base';

/** Returns the result of `read`, or `fallback` if it finds corrupt data. */
export function unlessCorrupt<Result>(read: () => Result, fallback: Result): Result {
  try {
    return read();
  } catch (error) {
    if (error instanceof CorruptDataError) return fallback;
    throw error;
  }
}

/** Runs `read`, and returns false if it finds corrupt data. */
export function isIntact(read: () => void): boolean {
  return unlessCorrupt(() => {
    read();
    return true;
  }, false);
}
