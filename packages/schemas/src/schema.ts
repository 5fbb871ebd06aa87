/**
 * What the three schema languages have in common.
 */
import { KafkaError } from '@skarab/base';

/** As Confluent's Schema Registry names them. */
export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF';

/** Names a schema in a registry that another one uses: an Avro type, the URI in a `$ref`, or the path of an import. */
export interface SchemaReference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** The text of a schema that another one uses under this name. */
export interface NamedSchema {
  readonly name: string;
  readonly text: string;
}

export interface ParsedSchema {
  readonly type: SchemaType;
  /** The full name of the record or of the first message, or the title; undefined if there is none. Subjects may be named after it. */
  readonly name: string | undefined;
  /** The text without comments and insignificant space. Schemas with the same canonical text are the same schema. */
  canonicalText(): string;
  /** Like the canonical text, and independent of the order of attributes, of imports and of relative names. */
  normalizedText(): string;
  /** Checks what parsing lets pass, so that old schemas stay readable. Errors: SchemaError. */
  validate(): void;
}

/** Of the full name of a type. Its members repeat it, so a small schema with a long one could take gigabytes. */
const MAX_NAME_LENGTH = 500;

/** Returns the name. Errors: SchemaError if it is too long. */
export function boundedName(fullName: string): string {
  if (fullName.length <= MAX_NAME_LENGTH) return fullName;
  throw new SchemaError(`The name ${fullName.slice(0, 50)}… is longer than ${MAX_NAME_LENGTH} characters`);
}

/** The text is not a valid schema. */
export class SchemaError extends KafkaError {
  override readonly name = 'SchemaError';

  constructor(message: string, options: { cause?: unknown } = {}) {
    super('INVALID_SCHEMA', message, options);
  }
}
