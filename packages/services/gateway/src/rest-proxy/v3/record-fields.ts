/**
 * The keys and values of v3 produce requests. Each has its data, and either a type or a schema. The schema is given by
 * its ID, its version or its definition.
 */

import { Buffer } from 'node:buffer';
import { COUNT, INTEGER, maybe, noted, object, type Shape, titled } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import type { WritePermission } from '../../requests/write-permission.ts';
import { NATURAL, TEXT, word } from '../lenient-fields.ts';
import { type Encode, FORMATS, type Format, hasSchema, type RecordFormats, SCHEMA_TYPES } from '../record-format.ts';
import { findSchema, type SchemaChoice } from '../schema-choice.ts';

export type NewField = { readonly data: unknown } & (
  | { readonly format: Format | 'string' }
  | { readonly choice: SchemaChoice }
);

export interface EncodedField {
  readonly bytes: string | Uint8Array | null;
  /** The description of the key or value in the response: its type, schema and size. */
  readonly view: Shape<typeof WRITTEN_FIELD>;
}

const TYPES = ['string', ...FORMATS] as const;
const SCHEMA_SOURCES = ['schema', 'schema_id', 'schema_version'] as const;
const SUBJECT_SOURCES = ['subject', 'subject_name_strategy'] as const;

export const NEW_FIELD = titled(
  'NewFieldV3',
  object({
    type: maybe(word(TYPES.map((type) => type.toUpperCase()))),
    data: v.unknown(),
    schema: maybe(TEXT),
    schema_id: maybe(NATURAL),
    schema_version: maybe(NATURAL),
    subject: maybe(TEXT),
    subject_name_strategy: maybe(v.picklist(['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'])),
  }),
);
type Fields = Shape<typeof NEW_FIELD>;

export const WRITTEN_FIELD = v.object({
  type: v.string(),
  size: noted('-1 for null', INTEGER),
  subject: v.optional(v.string()),
  schema_id: v.optional(COUNT),
  schema_version: v.nullish(COUNT),
});

/** @throws RestError 400 for fields that contradict each other. */
export function parseField(topic: string, name: 'key' | 'value', fields: Fields): NewField {
  const { data, type, schema, schema_id: id, schema_version: version } = fields;
  const format = type?.toLowerCase() as (typeof TYPES)[number] | undefined;
  const isGiven = (field: keyof Fields): boolean => fields[field] !== undefined;
  if (format === 'string' || (format !== undefined && !hasSchema(format))) {
    const given = SCHEMA_SOURCES.find(isGiven) ?? SUBJECT_SOURCES.find(isGiven);
    if (given !== undefined) throw badField(`${name}.${given} is not possible with ${type}`);
    return { data, format };
  }
  for (const names of [SCHEMA_SOURCES, SUBJECT_SOURCES])
    if (names.filter(isGiven).length > 1) throw badField(`${name} may have only one of ${names.join(', ')}`);
  if (schema !== undefined && format === undefined) throw badField(`${name}.schema requires ${name}.type`);
  const definition = schema === undefined ? undefined : { schema, schemaType: SCHEMA_TYPES[format!] };
  return { data, choice: { id, version, definition, subjectOf: subjectNamer(topic, name, fields) } };
}

/**
 * Serializes a key or value, and fetches or registers its schema if it has one.
 *
 * @throws RestError
 * @throws RegistryError
 */
export async function encodeField(
  formats: RecordFormats,
  field: NewField,
  permission: WritePermission,
): Promise<EncodedField> {
  if ('format' in field)
    return encode(field.data, field.format, field.format === 'string' ? asText : await formats.encoder(field.format));
  const { schema, subject } = await findSchema(formats.schemas, field.choice, permission);
  const format = FORMATS.find((one) => hasSchema(one) && SCHEMA_TYPES[one] === (schema.schemaType ?? 'AVRO'))!;
  const about = { subject, schema_id: schema.id, schema_version: schema.version ?? null };
  return encode(field.data, format, await formats.encoder(format, schema), about);
}

function encode(data: unknown, format: string, write: Encode, schema?: object): EncodedField {
  const bytes = data === null ? null : write(data);
  return {
    bytes,
    view: { type: format.toUpperCase(), ...schema, size: bytes === null ? -1 : Buffer.byteLength(bytes) },
  };
}

function asText(value: unknown): string {
  if (typeof value === 'string') return value;
  throw badField(`data=${JSON.stringify(value).slice(0, 100)} is not a string.`);
}

function subjectNamer(topic: string, name: string, fields: Fields): SchemaChoice['subjectOf'] {
  const { subject, subject_name_strategy: strategy } = fields;
  if (strategy === 'RECORD_NAME') return (recordName) => recordName();
  if (strategy === 'TOPIC_RECORD_NAME') return async (recordName) => `${topic}-${await recordName()}`;
  return () => subject ?? `${topic}-${name}`;
}

function badField(reason: string): RestError {
  return new RestError(400, `Bad Request: ${reason}`);
}
