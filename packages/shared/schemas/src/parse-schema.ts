import { AvroSchema } from './avro/avro-schema.ts';
import { JsonSchema } from './json/json-schema.ts';
import { ProtobufSchema } from './protobuf/protobuf-schema.ts';
import { type NamedSchema, SchemaError, type SchemaType } from './schema.ts';

const SCHEMAS = { AVRO: AvroSchema, JSON: JsonSchema, PROTOBUF: ProtobufSchema } as const satisfies Record<
  SchemaType,
  unknown
>;

/**
 * Parses the text of a schema. Each of `references` must come after the schemas that it uses, which is the order that
 * `collectReferences` returns.
 *
 * @throws SchemaError if a text cannot be parsed. Call `validate` on the result for the stricter checks that new
 * schemas must pass.
 * @example
 * const schema = parseSchema('AVRO', '{"type": "enum", "name": "acme.Color", "symbols": ["RED"]}');
 * schema.name; // 'acme.Color'
 */
export function parseSchema(
  type: SchemaType,
  text: string,
  references: readonly NamedSchema[] = [],
): AvroSchema | JsonSchema | ProtobufSchema {
  const Schema = SCHEMAS[type];
  try {
    return new Schema(text, references);
  } catch (error) {
    // A RangeError means that the stack overflowed, or that a call had too many arguments.
    if (error instanceof RangeError) throw new SchemaError('The schema is too complex', { cause: error });
    throw error;
  }
}
