/**
 * Finds the rules that a JSON Schema has for object properties and array elements.
 *
 * A content model is open if the schema allows undeclared members, and closed if it forbids them. It is partially open
 * if undeclared members must have a certain type.
 */
import { isJsonArray, type JsonNode, type JsonObject, membersOf } from '../json/json-text.ts';
import { matchesPattern } from './property-pattern.ts';

export interface ContentRule {
  readonly schema: JsonNode;
  /** The path of the rule, relative to the enclosing schema: `properties/id`. */
  readonly path: string;
  readonly isDeclared: boolean;
}

/**
 * Returns the rules that apply to a property. If a pattern is too costly to evaluate, its rule is included only if
 * `isStrict` is true.
 */
export function rulesOfProperty(schema: JsonObject, name: string, isStrict: boolean): readonly ContentRule[] {
  const rules: ContentRule[] = [];
  const declared = membersOf(schema, 'properties').get(name);
  if (declared !== undefined) rules.push({ schema: declared, path: `properties/${name}`, isDeclared: true });
  let isCovered = declared !== undefined;
  for (const [pattern, rule] of membersOf(schema, 'patternProperties')) {
    const isMatch = matchesPattern(pattern, name);
    if (isMatch ?? isStrict) rules.push({ schema: rule, path: `patternProperties/${pattern}`, isDeclared: true });
    isCovered ||= isMatch ?? !isStrict;
  }
  const rest = schema.get('additionalProperties');
  if (!isCovered && rest !== undefined) rules.push({ schema: rest, path: 'additionalProperties', isDeclared: false });
  return rules;
}

/**
 * Returns the rule for the element at `index`. Beyond the tuple, this is the rule for all remaining elements, if the
 * schema has one.
 */
export function ruleOfElement(schema: JsonObject, index: number): ContentRule | undefined {
  const { keyword, elements, restKeyword } = tupleOf(schema);
  const declared = elements[index];
  if (declared !== undefined) return { schema: declared, path: `${keyword}/${index}`, isDeclared: true };
  const keywordOfRest = schema.has(restKeyword) ? restKeyword : 'unevaluatedItems';
  const rest = schema.get(keywordOfRest);
  // If the schema has no tuple, every element counts as declared by `items`.
  return rest === undefined ? undefined : { schema: rest, path: keywordOfRest, isDeclared: elements.length === 0 };
}

export function tupleLength(schema: JsonObject): number {
  return tupleOf(schema).elements.length;
}

/**
 * Drafts up to 2019-09 describe a tuple with `items` and `additionalItems`. Draft 2020-12 uses `prefixItems` and
 * `items`.
 */
function tupleOf(schema: JsonObject): {
  readonly keyword: string;
  readonly elements: readonly JsonNode[];
  readonly restKeyword: string;
} {
  const prefix = schema.get('prefixItems');
  if (isJsonArray(prefix)) return { keyword: 'prefixItems', elements: prefix, restKeyword: 'items' };
  const items = schema.get('items');
  if (isJsonArray(items)) return { keyword: 'items', elements: items, restKeyword: 'additionalItems' };
  return { keyword: 'items', elements: [], restKeyword: 'items' };
}

/** Returns the strings of a list such as `required`. */
export function namesIn(list: JsonNode | undefined): readonly string[] {
  return isJsonArray(list) ? list.filter((name) => typeof name === 'string') : [];
}
