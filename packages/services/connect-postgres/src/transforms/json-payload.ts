/** Infers a Connect schema and value from the JSON payload of an outbox event. */
import { type JsonSyntax, parseJsonTree, toBigintOrDouble } from '@skarab/base/json';
import { type Data, type Field, type Schema, schemaOf } from '@skarab/connector';
import { type AdjustmentMode, adjustFieldName } from '../core/name-adjustment.ts';

export interface ExpansionOptions {
  /** Whether a null becomes a field of optional bytes. Otherwise it is left out. */
  readonly keepsNulls: boolean;
  /** Whether an empty array becomes an array of strings. Otherwise it is left out. */
  readonly keepsEmptyArrays: boolean;
  readonly names: AdjustmentMode;
}

const OPTIONAL = { optional: true } as const;
const SYNTAX: JsonSyntax = {
  error: (expected, position) => new SyntaxError(`expected ${expected} at character ${position}`),
};

/** Parses a JSON payload. Integers become bigints, so that `1` and `1.0` get different schemas. */
const parse = (text: string): unknown => parseJsonTree(text, SYNTAX, toBigintOrDouble);

const fieldsOf = (node: object, { names }: ExpansionOptions): [string, unknown][] =>
  Array.from(node as Map<string, unknown>, ([name, value]) => [adjustFieldName(name, names), value]);

function schemaFor(node: unknown, name: string | undefined, options: ExpansionOptions): Schema | undefined {
  if (node === null) return options.keepsNulls ? schemaOf.bytes(OPTIONAL) : undefined;
  if (typeof node === 'string') return schemaOf.string(OPTIONAL);
  if (typeof node === 'boolean') return schemaOf.boolean(OPTIONAL);
  if (typeof node === 'number') return schemaOf.float64(OPTIONAL);
  if (typeof node === 'bigint') {
    if (node !== BigInt.asIntN(64, node)) throw new TypeError('an integer does not fit 64 bits');
    return node === BigInt.asIntN(32, node) ? schemaOf.int32(OPTIONAL) : schemaOf.int64(OPTIONAL);
  }
  if (Array.isArray(node)) return arraySchemaFor(node, name, options);
  const fields = fieldsOf(node as object, options).flatMap(([field, value]) => {
    const schema = schemaFor(value, name ? `${name}.${field}` : field, options);
    return schema === undefined ? [] : { name: field, schema };
  });
  return schemaOf.struct(fields, { name, optional: true });
}

function arraySchemaFor(
  node: readonly unknown[],
  name: string | undefined,
  options: ExpansionOptions,
): Schema | undefined {
  if (node.length === 0)
    return options.keepsEmptyArrays ? schemaOf.array(schemaOf.string(OPTIONAL), OPTIONAL) : undefined;
  const schemas = node.flatMap((item) => schemaFor(item, Array.isArray(item) ? undefined : name, options) ?? []);
  if (schemas.length === 0) throw new TypeError('the elements of an array have no type');
  return schemaOf.array(schemas.reduce(merge), OPTIONAL);
}

/**
 * Merges the schemas of two array elements. A `bytes` schema represents a JSON null, so the other schema is used
 * instead.
 */
function merge(left: Schema, right: Schema): Schema {
  if (left.type === 'bytes' || right.type === 'bytes') return left.type === 'bytes' ? right : left;
  if (left.type === 'array' && right.type === 'array') return { ...left, items: merge(left.items, right.items) };
  if (left.type !== right.type) throw new TypeError(`an array mixes ${left.type} and ${right.type}`);
  if (left.type !== 'struct' || right.type !== 'struct') return left;
  const fields = new Map<string, Field>(left.fields.map((field) => [field.name, field]));
  for (const { name, schema } of right.fields)
    fields.set(name, { name, schema: merge(fields.get(name)?.schema ?? schema, schema) });
  return { ...left, fields: [...fields.values()] };
}

function valueFor(node: unknown, schema: Schema, options: ExpansionOptions): unknown {
  if (node == null) return null;
  if (schema.type === 'array') return (node as unknown[]).map((item) => valueFor(item, schema.items, options));
  if (schema.type !== 'struct') return schema.type === 'int32' ? Number(node) : node;
  const values = new Map(fieldsOf(node as object, options));
  return Object.fromEntries(
    schema.fields.map((field) => [field.name, valueFor(values.get(field.name), field.schema, options)]),
  );
}

/**
 * Converts a JSON object or array to a Connect value, with an inferred schema called `name`.
 *
 * @throws SyntaxError if the JSON is invalid.
 * @throws TypeError if no schema can be inferred.
 */
export function expandJson(text: string, name: string, options: ExpansionOptions): Data & { readonly schema: Schema } {
  const node = /^[{[]/.test(text) ? parse(text) : undefined;
  const schema = node === undefined ? undefined : schemaFor(node, name, options);
  if (schema === undefined) throw new TypeError('it is not a JSON object');
  return { schema, value: valueFor(node, schema, options) };
}
