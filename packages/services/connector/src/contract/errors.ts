/**
 * The errors that a plugin throws to tell the worker how to react. Any other error fails the task. The restart policy
 * may then restart the task.
 */
import { KafkaError } from '@skarab/base';

/**
 * A value does not fit its schema, or cannot be converted. In a converter or a transform, `errors.tolerance` decides
 * what happens to the record.
 */
export class DataError extends KafkaError {
  /** Always `DataError`. */
  override readonly name = 'DataError';

  /** The message must not quote secrets, because it reaches the status topic and dead letter queues. */
  constructor(message: string, options: { cause?: unknown } = {}) {
    super('DATA', message, options);
  }
}

/**
 * The external system is unavailable or busy, so the worker retries after a backoff:
 *
 * - For a sink, it calls `put` again with the same records.
 * - For a source, it closes the task and restarts it from its stored offsets.
 * - For a converter or transform, it repeats the call for as long as `errors.retry.timeout` allows.
 */
export class RetriableError extends KafkaError {
  /** Always `RetriableError`. */
  override readonly name = 'RetriableError';

  /** The worker logs the message with each retry. */
  constructor(message: string, options: { cause?: unknown } = {}) {
    super('RETRIABLE', message, { ...options, retriable: true });
  }
}

/**
 * An operator must intervene, for example because the source has lost changes. The task fails regardless of
 * `errors.tolerance`, and is not restarted automatically.
 */
export class PermanentError extends KafkaError {
  /** Always `PermanentError`. */
  override readonly name = 'PermanentError';

  /** The message should say how to fix the problem. It appears in the task's status. */
  constructor(message: string, options: { cause?: unknown } = {}) {
    super('PERMANENT', message, options);
  }
}
