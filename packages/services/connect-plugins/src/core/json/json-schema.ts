/** Serializes and parses the `schema` part of JsonConverter's envelopes. */
import { DataError, type Field, type Schema, type SchemaDetails } from '@skarab/connector';
import { JsonCursor } from './json-cursor.ts';
import { type JsonReader, members } from './json-reader.ts';
import { type JsonWriter, quoted } from './json-writer.ts';

const PRIMITIVES = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'bytes'] as const;
/**
 * The limit on schema nesting. Each level re-parses the JSON of the levels below it, and the compiled readers recurse.
 */
const MAX_SCHEMA_DEPTH = 100;

const typeName = (type: Schema['type']): string =>
  type === 'float32' ? 'float' : type === 'float64' ? 'double' : type;

/**
 * Serializes a schema as JSON. `writer` serializes its default values.
 *
 * @throws DataError
 */
export function schemaText(schema: Schema, writer: JsonWriter, field?: string): string {
  const properties = [`"type":"${typeName(schema.type)}"`];
  if (schema.type === 'array') properties.push(`"items":${schemaText(schema.items, writer)}`);
  if (schema.type === 'map')
    properties.push(`"keys":${schemaText(schema.keys, writer)}`, `"values":${schemaText(schema.values, writer)}`);
  if (schema.type === 'struct')
    properties.push(`"fields":[${schema.fields.map((part) => schemaText(part.schema, writer, part.name)).join(',')}]`);
  properties.push(`"optional":${schema.optional ?? false}`);
  for (const name of ['name', 'version', 'doc', 'parameters'] as const)
    if (schema[name] !== undefined) properties.push(`"${name}":${writer.write({ value: schema[name] })}`);
  if (schema.defaultValue !== undefined)
    properties.push(`"default":${writer.write({ schema, value: schema.defaultValue })}`);
  if (field !== undefined) properties.push(`"field":${quoted(field)}`);
  return `{${properties.join(',')}}`;
}

/** The members of a JSON object, each as its unparsed JSON source. */
type JsonMembers = ReadonlyMap<string, string>;

function parseMembers(text: string | undefined): JsonMembers {
  const cursor = new JsonCursor(text ?? 'null');
  return new Map(cursor.peek() === 'OBJECT' ? members(cursor, () => cursor.skip()) : []) as JsonMembers;
}

const parseString = (text: string | undefined): string | undefined =>
  text?.startsWith('"') ? JSON.parse(text) : undefined;

/**
 * Parses a schema from JSON, and returns undefined for `null`. `reader` parses its default values.
 *
 * @throws DataError
 */
export function parseSchema(text: string, reader: JsonReader): Schema | undefined {
  return text === 'null' ? undefined : buildSchema(parseMembers(text), reader, 0);
}

function buildSchema(properties: JsonMembers, reader: JsonReader, depth: number): Schema {
  if (depth > MAX_SCHEMA_DEPTH) throw new DataError(`The schema is nested more than ${MAX_SCHEMA_DEPTH} levels deep`);
  const schema = {
    ...parseShape(properties, (inner) => buildSchema(inner, reader, depth + 1)),
    ...parseDetails(properties),
  };
  const text = properties.get('default');
  const defaultValue = text === undefined ? null : reader.read(schema, new JsonCursor(text));
  return defaultValue === null ? schema : { ...schema, defaultValue };
}

function parseShape(properties: JsonMembers, parse: (properties: JsonMembers) => Schema): Schema {
  const inner = (name: string, message: string): Schema => {
    if ((properties.get(name) ?? 'null') === 'null') throw new DataError(message);
    return parse(parseMembers(properties.get(name)));
  };
  const type = parseString(properties.get('type'));
  if (type === undefined) throw new DataError("Schema must contain 'type' field");
  if (type === 'struct') return { type, fields: parseFields(properties.get('fields'), parse) };
  if (type === 'array') return { type, items: inner('items', 'Array schema did not specify the element type') };
  if (type === 'map') {
    const keys = inner('keys', 'Map schema did not specify the key type');
    return { type, keys, values: inner('values', 'Map schema did not specify the value type') };
  }
  const primitive = PRIMITIVES.find((candidate) => typeName(candidate) === type);
  if (primitive === undefined) throw new DataError(`Unknown schema type: ${type.slice(0, 100)}`);
  return { type: primitive };
}

function parseFields(text: string | undefined, parse: (properties: JsonMembers) => Schema): Field[] {
  const cursor = new JsonCursor(text ?? 'null');
  if (cursor.peek() !== 'ARRAY') throw new DataError(`Struct schema's "fields" argument is not an array.`);
  const fields = new Map<string, Field>();
  for (let more = cursor.enter(']'); more; more = cursor.hasMore(']')) {
    const properties = parseMembers(cursor.skip());
    const name = parseString(properties.get('field'));
    if (!name) throw new DataError("Struct schema's field name not specified properly");
    if (fields.has(name)) throw new DataError(`Cannot create field because of field name duplication ${name}`);
    fields.set(name, { name, schema: parse(properties) });
  }
  return [...fields.values()];
}

function parseDetails(properties: JsonMembers): SchemaDetails {
  const parameters = [...parseMembers(properties.get('parameters'))].map(([name, text]) => [name, parseString(text)]);
  if (parameters.some(([, value]) => value === undefined))
    throw new DataError('Schema parameters must have string values.');
  const version = properties.get('version') ?? '';
  const details = {
    optional: properties.get('optional') === 'true' || undefined,
    name: parseString(properties.get('name')),
    version: /^-?\d+$/.test(version) ? Number(version) | 0 : undefined,
    doc: parseString(properties.get('doc')),
    parameters: parameters.length > 0 ? Object.fromEntries(parameters) : undefined,
  };
  return Object.fromEntries(Object.entries(details).filter(([, value]) => value !== undefined));
}
