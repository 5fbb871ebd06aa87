import { KafkaError } from '@skarab/base';

/** A value does not fit its schema, or a record cannot be read. */
export class SerializationError extends KafkaError {
  override readonly name = 'SerializationError';

  constructor(what: string, cause: unknown) {
    super('SERIALIZATION', `${what}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}
