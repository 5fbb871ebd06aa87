/** Schemas in the form that JsonConverter writes into its envelopes. */
import { DataError, type Field, type Schema, type SchemaDetails } from '@skarab/connector';
import { JsonCursor } from './json-cursor.ts';
import { type JsonReader, members } from './json-reader.ts';
import { type JsonWriter, quoted } from './json-writer.ts';

const PRIMITIVES = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'bytes'] as const;
/** The limit on schema nesting. Each level re-parses the JSON of the levels below it, and the compiled readers recurse. */
const MAX_SCHEMA_DEPTH = 100;

const typeName = (type: Schema['type']): string =>
  type === 'float32' ? 'float' : type === 'float64' ? 'double' : type;

/** Serializes a schema as JSON. `writer` serializes its default values. Errors: `DataError`. */
export function schemaText(schema: Schema, writer: JsonWriter, field?: string): string {
  const parts = [`"type":"${typeName(schema.type)}"`];
  if (schema.type === 'array') parts.push(`"items":${schemaText(schema.items, writer)}`);
  if (schema.type === 'map')
    parts.push(`"keys":${schemaText(schema.keys, writer)}`, `"values":${schemaText(schema.values, writer)}`);
  if (schema.type === 'struct')
    parts.push(`"fields":[${schema.fields.map((part) => schemaText(part.schema, writer, part.name)).join(',')}]`);
  parts.push(`"optional":${schema.optional ?? false}`);
  for (const name of ['name', 'version', 'doc', 'parameters'] as const)
    if (schema[name] !== undefined) parts.push(`"${name}":${writer.write({ value: schema[name] })}`);
  if (schema.defaultValue !== undefined)
    parts.push(`"default":${writer.write({ schema, value: schema.defaultValue })}`);
  if (field !== undefined) parts.push(`"field":${quoted(field)}`);
  return `{${parts.join(',')}}`;
}

/** The members of a JSON object, each as its unparsed JSON source. */
type Parts = ReadonlyMap<string, string>;

function partsOf(text: string | undefined): Parts {
  const cursor = new JsonCursor(text ?? 'null');
  return new Map(cursor.peek() === 'OBJECT' ? members(cursor, () => cursor.skip()) : []) as Parts;
}

const stringOf = (text: string | undefined): string | undefined =>
  text?.startsWith('"') ? JSON.parse(text) : undefined;

/** Parses a schema from JSON, and returns undefined for `null`. `reader` parses its default values. Errors: `DataError`. */
export function parseSchema(text: string, reader: JsonReader): Schema | undefined {
  return text === 'null' ? undefined : schemaFrom(partsOf(text), reader, 0);
}

function schemaFrom(parts: Parts, reader: JsonReader, depth: number): Schema {
  if (depth > MAX_SCHEMA_DEPTH) throw new DataError(`The schema is nested more than ${MAX_SCHEMA_DEPTH} levels deep`);
  const schema = { ...shapeOf(parts, (inner) => schemaFrom(inner, reader, depth + 1)), ...detailsOf(parts) };
  const text = parts.get('default');
  const defaultValue = text === undefined ? null : reader.read(schema, new JsonCursor(text));
  return defaultValue === null ? schema : { ...schema, defaultValue };
}

function shapeOf(parts: Parts, parse: (parts: Parts) => Schema): Schema {
  const inner = (name: string, message: string): Schema => {
    if ((parts.get(name) ?? 'null') === 'null') throw new DataError(message);
    return parse(partsOf(parts.get(name)));
  };
  const type = stringOf(parts.get('type'));
  if (type === undefined) throw new DataError("Schema must contain 'type' field");
  if (type === 'struct') return { type, fields: fieldsOf(parts.get('fields'), parse) };
  if (type === 'array') return { type, items: inner('items', 'Array schema did not specify the element type') };
  if (type === 'map') {
    const keys = inner('keys', 'Map schema did not specify the key type');
    return { type, keys, values: inner('values', 'Map schema did not specify the value type') };
  }
  const primitive = PRIMITIVES.find((candidate) => typeName(candidate) === type);
  if (primitive === undefined) throw new DataError(`Unknown schema type: ${type.slice(0, 100)}`);
  return { type: primitive };
}

function fieldsOf(text: string | undefined, parse: (parts: Parts) => Schema): Field[] {
  const cursor = new JsonCursor(text ?? 'null');
  if (cursor.peek() !== 'ARRAY') throw new DataError(`Struct schema's "fields" argument is not an array.`);
  const fields = new Map<string, Field>();
  for (let more = cursor.enter(']'); more; more = cursor.hasMore(']')) {
    const parts = partsOf(cursor.skip());
    const name = stringOf(parts.get('field'));
    if (!name) throw new DataError("Struct schema's field name not specified properly");
    if (fields.has(name)) throw new DataError(`Cannot create field because of field name duplication ${name}`);
    fields.set(name, { name, schema: parse(parts) });
  }
  return [...fields.values()];
}

function detailsOf(parts: Parts): SchemaDetails {
  const parameters = [...partsOf(parts.get('parameters'))].map(([name, text]) => [name, stringOf(text)]);
  if (parameters.some(([, value]) => value === undefined))
    throw new DataError('Schema parameters must have string values.');
  const version = parts.get('version') ?? '';
  const details = {
    optional: parts.get('optional') === 'true' || undefined,
    name: stringOf(parts.get('name')),
    version: /^-?\d+$/.test(version) ? Number(version) | 0 : undefined,
    doc: stringOf(parts.get('doc')),
    parameters: parameters.length > 0 ? Object.fromEntries(parameters) : undefined,
  };
  return Object.fromEntries(Object.entries(details).filter(([, value]) => value !== undefined));
}
