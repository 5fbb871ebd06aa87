/** Failures of `skarab transactions`: what was attempted, and why it failed. */
import { KafkaError, StateError } from '@skarab/base';

/**
 * Awaits `result` and returns its value.
 *
 * @throws StateError if `result` rejects. The message begins with `attempt`.
 */
export async function explained<T>(attempt: string, result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    throw new StateError(`${attempt}: ${error.message}. Enable debug logging for additional detail.`);
  }
}
