/**
 * Finds the mistakes that would keep any validator from loading a JSON Schema: unknown types, malformed keywords,
 * invalid patterns, and a `$ref` without a target. Unused definitions are not checked. A `$ref` to an absolute URI is
 * allowed to have no target, because remote documents are never downloaded.
 */
import { SchemaError } from '../schema.ts';
import { compilePattern } from './json-pattern.ts';
import { type JsonDocuments, JsonReferences, ROOT } from './json-references.ts';
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject, membersOf } from './json-text.ts';

const TYPES: readonly JsonNode[] = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object'];
/** Keywords whose value maps names to schemas. */
const MAPS = ['properties', 'patternProperties'];
const SCHEMA_LISTS = ['allOf', 'anyOf', 'oneOf', 'prefixItems'];
/** Keywords that hold a single schema. `items` may also hold a list. */
const SINGLES = ['items', 'additionalItems', 'additionalProperties', 'not'];
/**
 * Keywords that hold a single schema and do not exist in older drafts. An old schema may use these names for something
 * else, so values other than objects are ignored.
 */
const NEWER_SINGLES = ['contains', 'propertyNames', 'if', 'then', 'else', 'unevaluatedItems', 'unevaluatedProperties'];
const DEPENDENCIES = ['dependencies', 'dependentSchemas'];

/** @throws SchemaError */
export function checkKeywords(documents: JsonDocuments): void {
  const references = new JsonReferences();
  references.add(documents);
  // The loop also visits the subschemas that it adds to the set.
  const schemas = new Set([documents.root]);
  for (const schema of schemas) {
    if (typeof schema === 'boolean') continue;
    if (!isJsonObject(schema)) throw new SchemaError('A JSON Schema must be an object, true or false');
    const { target, uri: resolved = '', hasSiblings = true } = references.targetOf(schema) ?? {};
    const uri = schema.get('$ref');
    if (target !== undefined) schemas.add(target);
    else if (typeof uri === 'string' && (uri.startsWith('#/') || (!uri.startsWith('#') && resolved.startsWith(ROOT))))
      throw new SchemaError(`$ref ${uri} is not defined`);
    if (hasSiblings) for (const inner of checkedParts(schema)) schemas.add(inner);
  }
}

/** Checks the keywords of one schema and returns its subschemas. A keyword whose value is null counts as missing. */
function checkedParts(schema: JsonObject): JsonNode[] {
  for (const keyword of [...SCHEMA_LISTS, 'required', 'enum'])
    if (!isJsonArray(schema.get(keyword) ?? [])) throw new SchemaError(`${keyword} must be an array`);
  if (![schema.get('type') ?? []].flat().every((type) => TYPES.includes(type)))
    throw new SchemaError(`type must be one or several of ${TYPES.join(', ')}`);

  const named = MAPS.flatMap((keyword) => {
    const value = schema.get(keyword) ?? new Map();
    if (!isJsonObject(value)) throw new SchemaError(`${keyword} must be an object`);
    return [...value.values()];
  });
  for (const pattern of [schema.get('pattern'), ...membersOf(schema, 'patternProperties').keys()])
    if (typeof pattern === 'string') compilePattern(pattern);

  const optional = [
    ...NEWER_SINGLES.map((keyword) => schema.get(keyword)),
    ...DEPENDENCIES.flatMap((keyword) => [...membersOf(schema, keyword).values()]),
  ];
  return [
    ...named,
    ...[...SCHEMA_LISTS, ...SINGLES].flatMap((keyword) => schema.get(keyword) ?? []),
    ...optional.filter(isJsonObject),
  ];
}
