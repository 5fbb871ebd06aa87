/**
 * The building blocks that other packages in this repository use to implement their own serdes. This entry point is not
 * published.
 */
import type { AvroType, JsonNode } from '@skarab/schemas';
import { defaultValue } from './core/avro/avro-defaults.ts';
import { avroWriter } from './core/avro/avro-writer.ts';

export { AvroInput } from './core/avro/avro-input.ts';
export { AvroOutput } from './core/avro/avro-output.ts';
export { avroValueReader } from './core/avro/avro-reader.ts';
export { SUBJECT_NAMES } from './core/subject-name.ts';
export { schemaHeader } from './core/wire-format.ts';
export { jsonValidator } from './json-validator.ts';
export { RegistryError } from './registry/registry-error.ts';
export { SchemaRegistry } from './registry/schema-registry.ts';
export type { PayloadReader, PayloadWriter, SchemaFormat } from './schema-format.ts';
export { SchemaSerde, type SerdeOptions } from './schema-serde.ts';
export { avroWriter };

/** Returns the default of an Avro field in the binary encoding. Throws if the default does not fit the type. */
export function encodedDefault(type: AvroType, node: JsonNode): Uint8Array {
  return avroWriter(type, {})(defaultValue(type, node, {}), new Uint8Array(0));
}
