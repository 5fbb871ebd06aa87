/**
 * In JSON Schema, a path lists the kind of each enclosing schema and the name of each property:
 * `object.lines.array.object.price`, `oneof.1.object.id`, `object.definitions.Line.object.price`. A `$ref` is not
 * followed.
 */
import { formatJson, isJsonArray, isJsonObject, type JsonNode, type JsonObject, parseJson } from '../json/json-text.ts';
import { type EntityType, type TaggedDocument, type TagPlace, tagsInJson } from './tag-place.ts';

/**
 * Removes steps such as `oneof.1` from a path. Confluent's registry numbers branches differently: it sorts them, and
 * adds some for a list of types.
 */
export const withoutBranches = (path: string): string => path.replaceAll(/(?<=^|\.)(?:all|any|one)of\.\d+\./g, '');

export function jsonDocument(text: string): TaggedDocument {
  const root = parseJson(text);
  const places: TagPlace[] = [];

  /**
   * Visits a schema and its subschemas. `prefix` is the schema's path, and `loose` is that path without branch steps
   * such as `oneof.1`. `isField` is true for the schema of a property, whose tags count as the tags of that field.
   */
  function visit(node: JsonNode | undefined, prefix: string, loose: string, isField = false): void {
    if (!isJsonObject(node)) return;

    const add = (type: EntityType, end: string, schema: JsonObject, isAlias: boolean): void => {
      places.push({ type, path: prefix + end, otherPath: loose + end, isAlias, list: tagsInJson(schema) });
    };

    const enter = (schema: JsonNode | undefined, step: string, isProperty = false): void =>
      visit(schema, `${prefix}${step}.`, `${loose}${step}.`, isProperty);
    if (isRecord(node)) add('sr_record', 'object', node, isField);
    for (const [name, schema] of membersOf(node, 'properties')) {
      add('sr_field', `object.${name}`, schema, false);
      enter(schema, `object.${name}`, true);
    }

    for (const keyword of ['definitions', '$defs'])
      for (const [name, schema] of membersOf(node, keyword)) {
        const step = `${isRecord(node) ? 'object.' : ''}${keyword}.${name}`;
        add('sr_field', step, schema, isRecord(schema));
        enter(schema, step);
      }

    enter(node.get('items'), 'array');
    enter(node.get('not'), 'not');
    for (const keyword of ['if', 'then', 'else']) enter(node.get(keyword), `conditional.${keyword}`);
    for (const keyword of ['allOf', 'anyOf', 'oneOf']) {
      const branches = node.get(keyword);
      for (const [index, branch] of isJsonArray(branches) ? branches.entries() : [])
        visit(branch, `${prefix}${keyword.toLowerCase()}.${index}.`, loose);
    }
  }

  visit(root, '', '');
  return { places, text: () => formatJson(root, { isExact: true }) };
}

const isRecord = (schema: JsonObject): boolean =>
  schema.has('properties') || [schema.get('type')].flat().includes('object');

function membersOf(schema: JsonObject, keyword: string): [string, JsonObject][] {
  const members = schema.get(keyword);
  return isJsonObject(members) ? [...members].filter((one): one is [string, JsonObject] => isJsonObject(one[1])) : [];
}
