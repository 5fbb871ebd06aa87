/** The errors by which a plugin tells the worker what to do. Any other error fails the task, which a restart policy may then restart. */
import { KafkaError } from '@skarab/base';

/** A value does not fit its schema, or cannot be converted. In a converter or a transform, `errors.tolerance` decides what happens to the record. */
export class DataError extends KafkaError {
  /** The name of the class, as traces print it. */
  override readonly name = 'DataError';

  /** The message must not quote secrets, because it reaches the status topic and dead letter queues. */
  constructor(message: string, options: { cause?: unknown } = {}) {
    super('DATA', message, options);
  }
}

/**
 * The other system is away or busy, and the worker retries after a back-off. It passes the same records to a sink's `put` again. It closes a source task and
 * starts it again from its stored offsets. It calls a converter or a transform again for as long as `errors.retry.timeout` allows.
 */
export class RetriableError extends KafkaError {
  /** The name of the class, as traces print it. */
  override readonly name = 'RetriableError';

  /** The worker logs the message with each retry. */
  constructor(message: string, options: { cause?: unknown } = {}) {
    super('RETRIABLE', message, { ...options, retriable: true });
  }
}

/** A person must act, for example because the source has lost changes. The task fails whatever `errors.tolerance` says, and no restart policy restarts it. */
export class PermanentError extends KafkaError {
  /** The name of the class, as traces print it. */
  override readonly name = 'PermanentError';

  /** The message says what to do. It appears in the task's status. */
  constructor(message: string, options: { cause?: unknown } = {}) {
    super('PERMANENT', message, options);
  }
}
