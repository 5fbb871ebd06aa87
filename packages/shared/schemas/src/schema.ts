/**
 * What the three schema languages have in common.
 */
import { KafkaError } from '@skarab/base';

/** The schema language, as Confluent's Schema Registry names it. */
export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF';

/**
 * A reference to another schema in a registry. `name` is how the referring schema names it: an Avro type, the URI in a
 * `$ref`, or the path of an import.
 */
export interface SchemaReference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** The text of a referenced schema, with the name of the reference. */
export interface NamedSchema {
  readonly name: string;
  readonly text: string;
}

/** The operations that parsed schemas of all three languages offer. */
export interface ParsedSchema {
  readonly type: SchemaType;
  /**
   * The full name of the Avro type or first Protobuf message, or the title of a JSON Schema, if there is one. Subjects
   * may be named after it.
   */
  readonly name: string | undefined;
  /**
   * Returns the text without comments and insignificant white space. Schemas with the same canonical text are the same
   * schema.
   */
  canonicalText(): string;
  /**
   * Like `canonicalText`, but the result also does not depend on the order of attributes and imports, or on whether
   * names are relative.
   */
  normalizedText(): string;
  /**
   * Applies the checks for new schemas. Parsing skips them, so that old schemas stay readable.
   *
   * @throws SchemaError
   */
  validate(): void;
}

/**
 * The longest allowed full name of a type. The full name of each member repeats the type's name, so without a limit, a
 * small schema with a long name could take gigabytes.
 */
const MAX_NAME_LENGTH = 500;

/**
 * Returns the name.
 *
 * @throws SchemaError if it is too long.
 */
export function boundedName(fullName: string): string {
  if (fullName.length <= MAX_NAME_LENGTH) return fullName;
  throw new SchemaError(`The name ${fullName.slice(0, 50)}… is longer than ${MAX_NAME_LENGTH} characters`);
}

/** The error for a schema that is invalid or exceeds a limit. Its Kafka error is INVALID_SCHEMA. */
export class SchemaError extends KafkaError {
  override readonly name = 'SchemaError';

  constructor(message: string, options: { cause?: unknown } = {}) {
    super('INVALID_SCHEMA', message, options);
  }
}
