/**
 * Assertions that stay enabled in production.
 *
 * A failed assertion is always a bug in Skarab, never caused by user input or damaged files. The fault handler logs it
 * and stops the server; tests see the exception.
 */

/** Thrown when an invariant is violated. Catch it only to report it. */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/** Throws an `AssertionError` unless `condition` holds. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}
