/**
 * Keys and values in requests of version 3: data with a type, or with a schema that is named in one of several ways.
 */

import { Buffer } from 'node:buffer';
import type { WritePermission } from '../../requests/write-permission.ts';
import { countIn, type Fields, fieldsOf, textIn } from '../body.ts';
import { type Encode, FORMATS, type Format, hasSchema, type RecordFormats, SCHEMA_TYPES } from '../record-format.ts';
import { RestError } from '../../requests/rest-error.ts';
import { findSchema, type SchemaChoice } from '../schema-choice.ts';

export type NewField = { readonly data: unknown } & (
  | { readonly format: Format | 'string' }
  | { readonly choice: SchemaChoice }
);

export interface EncodedField {
  readonly bytes: string | Uint8Array | null;
  /** The description of the key or value in the response: its type, schema and size. */
  readonly view: object;
}

const TYPES = ['string', ...FORMATS] as const;
const SCHEMA_SOURCES = ['schema', 'schema_id', 'schema_version'];
const SUBJECT_SOURCES = ['subject', 'subject_name_strategy'];
const SCHEMA_FIELDS = [...SCHEMA_SOURCES, ...SUBJECT_SOURCES];
const NAMES = ['type', 'data', ...SCHEMA_FIELDS];

/** Returns undefined for a missing field. Errors: RestError 400, 422. */
export function fieldIn(topic: string, name: 'key' | 'value', field: unknown): NewField | undefined {
  if (field == null) return undefined;
  const fields = fieldsOf(name, field, NAMES);
  const { data } = fields;
  if (data === undefined) throw badField(`${name}.data is missing`);
  const type = textIn(`${name}.type`, fields['type'])?.toLowerCase();
  const format = TYPES.find((known) => known === type);
  if (type !== undefined && format === undefined)
    throw badField(`${name}.type must be one of ${TYPES.join(', ').toUpperCase()}`);
  const givenOf = (names: readonly string[]): string[] => names.filter((one) => fields[one] != null);
  if (format === 'string' || (format !== undefined && !hasSchema(format))) {
    const [given] = givenOf(SCHEMA_FIELDS);
    if (given !== undefined) throw badField(`${name}.${given} is not possible with ${format.toUpperCase()}`);
    return { data, format };
  }
  for (const names of [SCHEMA_SOURCES, SUBJECT_SOURCES])
    if (givenOf(names).length > 1) throw badField(`${name} may have only one of ${names.join(', ')}`);
  const schema = textIn(`${name}.schema`, fields['schema']);
  if (schema !== undefined && format === undefined) throw badField(`${name}.schema requires ${name}.type`);
  const choice = {
    id: countIn(`${name}.schema_id`, fields['schema_id']),
    version: countIn(`${name}.schema_version`, fields['schema_version']),
    definition: schema === undefined ? undefined : { schema, schemaType: SCHEMA_TYPES[format!] },
    subjectOf: subjectIn(topic, name, fields),
  };
  return { data, choice };
}

/** Errors: RestError; RegistryError. */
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

function subjectIn(topic: string, name: string, fields: Fields): SchemaChoice['subjectOf'] {
  const subject = textIn(`${name}.subject`, fields['subject']);
  const strategy = textIn(`${name}.subject_name_strategy`, fields['subject_name_strategy']) ?? 'TOPIC_NAME';
  if (strategy === 'TOPIC_NAME') return () => subject ?? `${topic}-${name}`;
  if (strategy === 'RECORD_NAME') return (recordName) => recordName();
  if (strategy === 'TOPIC_RECORD_NAME') return async (recordName) => `${topic}-${await recordName()}`;
  throw badField('subject_name_strategy must be TOPIC_NAME, RECORD_NAME or TOPIC_RECORD_NAME');
}

function badField(reason: string): RestError {
  return new RestError(400, `Bad Request: ${reason}`);
}
