/** The types and values of JSON, as JSON Schema distinguishes them. */
import {
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonNode,
  JsonNumber,
  type JsonObject,
} from '../json/json-text.ts';

/** The JSON types, with `number` split into `integer` and `fraction` (numbers that are not integers). */
export type JsonType = 'null' | 'boolean' | 'object' | 'array' | 'string' | 'integer' | 'fraction';

const ALL_TYPES: readonly JsonType[] = ['null', 'boolean', 'object', 'array', 'string', 'integer', 'fraction'];

/** Returns the types that all of the schemas allow. */
export function allowedTypes(schemas: readonly JsonObject[]): ReadonlySet<JsonType> {
  let types = new Set(ALL_TYPES);
  for (const schema of schemas) {
    types = types.intersection(new Set(declaredTypes(schema.get('type'))));
    const values = valuesOf(schema);
    if (values !== undefined) types = types.intersection(new Set(values.map(typeOfValue)));
    const excluded = schema.get('not');
    if (excluded === true || (isJsonObject(excluded) && excluded.size === 0)) return new Set();
    if (isJsonObject(excluded) && excluded.size === 1 && excluded.has('type'))
      types = types.difference(new Set(declaredTypes(excluded.get('type'))));
  }
  return types;
}

/**
 * Returns the values of the keyword `type` that cover `types`. `fraction` becomes `number`, which includes `integer`.
 */
export function typeNames(types: ReadonlySet<JsonType>): readonly string[] {
  if (!types.has('fraction')) return [...types];
  return [...types].filter((type) => type !== 'integer').map((type) => (type === 'fraction' ? 'number' : type));
}

/** Returns the values that `enum` and `const` allow; undefined if the schema has neither. */
export function valuesOf(schema: JsonObject): readonly JsonNode[] | undefined {
  const only = schema.get('const');
  const values = schema.get('enum');
  if (!isJsonArray(values)) return only === undefined ? undefined : [only];
  return only === undefined ? values : values.filter((value) => keyOfValue(value) === keyOfValue(only));
}

/** Returns a key that is the same for equal values. The numbers `1` and `1.0` have the same key. */
export function keyOfValue(value: JsonNode): string {
  return value instanceof JsonNumber ? String(Number(value.text)) : formatJson(value, { isSorted: true });
}

/** Returns the types that a `type` keyword names. */
export function declaredTypes(declared: JsonNode | undefined): readonly JsonType[] {
  if (declared === undefined) return ALL_TYPES;
  const names = isJsonArray(declared) ? declared : [declared];
  return ALL_TYPES.filter(
    (type) => names.includes(type) || (names.includes('number') && (type === 'integer' || type === 'fraction')),
  );
}

function typeOfValue(value: JsonNode): JsonType {
  if (value === null) return 'null';
  if (value instanceof JsonNumber) return Number.isInteger(Number(value.text)) ? 'integer' : 'fraction';
  if (isJsonArray(value)) return 'array';
  return typeof value === 'boolean' ? 'boolean' : typeof value === 'string' ? 'string' : 'object';
}
