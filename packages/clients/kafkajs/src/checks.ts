/**
 * Validates arguments from plain JavaScript. The error messages are the same as in kafkajs, because applications match
 * on them.
 */
import { KafkaJSNonRetriableError } from './errors.ts';

/** @throws KafkaJSNonRetriableError with `message` unless the condition is true. */
export function ensure(condition: unknown, message: string | (() => string)): asserts condition {
  if (!condition) throw new KafkaJSNonRetriableError(typeof message === 'string' ? message : message());
}

/** Returns whether a value is a valid partition number or broker ID. */
export function isIndex(value: unknown): boolean {
  return Number.isInteger(value) && (value as number) >= 0;
}

/**
 * Converts an offset, given as a string or a number, to a number.
 *
 * @throws KafkaJSNonRetriableError
 */
export function offsetOf(offset: string): number {
  if (offset === null || offset === '' || !Number.isInteger(Number(offset)))
    throw new KafkaJSNonRetriableError(`Invalid offset, expected a long received ${offset}`);
  return Number(offset);
}
