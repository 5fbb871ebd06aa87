import { AvroSchema } from '../avro/avro-schema.ts';
import { JsonSchema } from '../json/json-schema.ts';
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts';
import type { ParsedSchema } from '../schema.ts';
import { AvroCompatibility } from './avro-compatibility.ts';
import { isTooComplex } from './comparisons.ts';
import type { Incompatibility, SideNames } from './incompatibility.ts';
import { JsonCompatibility } from './json-compatibility.ts';
import { ProtobufCompatibility } from './protobuf-compatibility.ts';

/**
 * Returns the reasons why a reader with the schema `reader` may fail to read data written with the schema `writer`. An
 * empty list means compatible. `isLenient` affects only JSON Schema: it assumes that writers write only the properties
 * that they describe, and that readers ignore unknown properties.
 *
 * @throws SchemaError if a Protobuf schema uses an undefined type.
 * @example
 * const isBackwardCompatible = incompatibilities(newer, older).length === 0;
 */
export function incompatibilities(
  reader: ParsedSchema,
  writer: ParsedSchema,
  names: SideNames = { reader: 'reader', writer: 'writer' },
  { isLenient = false } = {},
): readonly Incompatibility[] {
  if (reader.type !== writer.type) {
    const message = `The ${names.reader} schema has type ${reader.type} and the ${names.writer} schema has type ${writer.type}`;
    return [{ type: 'SCHEMA_TYPE_CHANGED', message, path: '/' }];
  }

  return unlessTooComplex(() => {
    if (reader instanceof AvroSchema && writer instanceof AvroSchema)
      return new AvroCompatibility(names).compare(reader.root, writer.root);
    if (reader instanceof ProtobufSchema && writer instanceof ProtobufSchema)
      return new ProtobufCompatibility(names).compare(reader, writer);
    if (reader instanceof JsonSchema && writer instanceof JsonSchema)
      return new JsonCompatibility(names, isLenient).compare(reader, writer);
    throw new TypeError(`Unknown schema type: ${reader.type}`);
  });
}

/** Returns the result of a comparison, or TOO_COMPLEX if it gives up. */
export function unlessTooComplex(compare: () => readonly Incompatibility[]): readonly Incompatibility[] {
  try {
    return compare();
  } catch (error) {
    if (!isTooComplex(error)) throw error;
    const message = 'The schemas have too many combinations to be compared';
    return [{ type: 'TOO_COMPLEX', message, path: '/' }];
  }
}
