/**
 * Implements the setting `validateFields`. The metadata property `confluent:reserved` lists reserved names, and two
 * rules apply:
 *
 * - No top-level field may have a reserved name.
 * - A reserved name must stay reserved in the next version.
 */
import { AvroSchema, isJsonObject, ProtobufSchema } from '@skarab/schemas';
import type { SchemaContent } from './registry-record.ts';
import type { Schema } from './schema-parser.ts';

/** Returns a message for each violation. `latest` is the version that precedes the new schema. */
export function fieldConflicts(schema: Schema, content: SchemaContent, latest: SchemaContent | undefined): string[] {
  const reserved = reservedIn(content);
  const used = topLevelFields(schema).filter((name) => reserved.has(name));
  const removed = latest === undefined ? [] : [...reservedIn(latest).difference(reserved)];
  return [
    ...removed.map(
      (name) =>
        `The new schema has reserved field ${name} removed from its metadata which is present in the old schema's metadata.`,
    ),
    ...used.map((name) => `The new schema has field that conflicts with the reserved field ${name}.`),
  ];
}

function reservedIn({ metadata }: SchemaContent): Set<string> {
  const names = String(metadata?.properties?.['confluent:reserved'] ?? '').split(',');
  return new Set(names.map((name) => name.trim()).filter((name) => name !== ''));
}

/**
 * Returns the field names of the Avro record or of the first Protobuf message, or the property names of the JSON
 * Schema.
 */
function topLevelFields(schema: Schema): string[] {
  if (schema instanceof AvroSchema)
    return schema.root.type === 'record' ? schema.root.fields.map(({ name }) => name) : [];
  if (schema instanceof ProtobufSchema) return schema.file.messageType[0]?.field.map(({ name }) => name) ?? [];
  const properties = isJsonObject(schema.root) ? schema.root.get('properties') : undefined;
  return isJsonObject(properties) ? [...properties.keys()] : [];
}
