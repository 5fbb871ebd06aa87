import { KafkaError, messageOf } from '@skarab/base';

/** A value does not fit its schema, or a record cannot be read. */
export class SerializationError extends KafkaError {
  /** Identifies the class in logs. `code` is always SERIALIZATION. */
  override readonly name = 'SerializationError';

  /** Creates an error whose message is `what`, followed by the message of `cause`. */
  constructor(what: string, cause: unknown) {
    super('SERIALIZATION', `${what}: ${messageOf(cause)}`, { cause });
  }
}
