/**
 * Rewrites a JSON Schema of any draft as a single draft 2020-12 document that contains only validation keywords.
 *
 * The validator thus never sees IDs, references to other documents, or keywords that it would mistake for its own
 * extensions, such as `$async` and `nullable`. References are resolved by the same code as in the schema registry.
 */
import {
  isJsonArray,
  isJsonObject,
  type JsonNode,
  JsonNumber,
  type JsonObject,
  JsonReferences,
  type JsonSchema,
  jsonValueOf,
  membersOf,
} from '@skarab/schemas';

type Keywords = Record<string, unknown>;
export type PlainSchema = Keywords | boolean;

/** The draft that introduced each keyword, for keywords newer than draft 4. Older drafts ignore the keyword. */
const FIRST_DRAFTS: Readonly<Record<string, number>> = {
  const: 6,
  contains: 6,
  propertyNames: 6,
  if: 7,
  dependentRequired: 2019,
  dependentSchemas: 2019,
  maxContains: 2019,
  minContains: 2019,
  prefixItems: 2019,
  unevaluatedItems: 2019,
  unevaluatedProperties: 2019,
};

const TYPES: readonly JsonNode[] = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object'];
const NUMBERS = [
  'maximum',
  'minimum',
  'exclusiveMaximum',
  'exclusiveMinimum',
  'multipleOf',
  'maxLength',
  'minLength',
  'maxItems',
  'minItems',
  'maxContains',
  'minContains',
  'maxProperties',
  'minProperties',
];
const SINGLES = [
  'not',
  'if',
  'then',
  'else',
  'contains',
  'propertyNames',
  'additionalProperties',
  'unevaluatedItems',
  'unevaluatedProperties',
];

/**
 * Rewrites a schema as described at the top of this file. A keyword is dropped if its value is malformed. A reference
 * to a document that is not in the registry accepts any value.
 */
export function plainJsonSchema(schema: JsonSchema): PlainSchema {
  return new Rewriter(schema).document();
}

class Rewriter {
  readonly #root: JsonNode;
  readonly #draft: number;
  readonly #references = new JsonReferences();
  /** Maps each referenced schema to its name in `$defs`. */
  readonly #targets = new Map<JsonNode, string>();

  constructor(schema: JsonSchema) {
    this.#root = schema.root;
    this.#draft = schema.draftNumber;
    this.#references.add(schema);
  }

  document(): PlainSchema {
    const root = this.#rewrite(this.#root);
    const $defs: Keywords = {};
    // Rewriting a target may add more targets, which this loop also visits.
    for (const [target, name] of this.#targets) $defs[name] = this.#rewrite(target);
    return typeof root === 'boolean' ? root : { ...root, $defs };
  }

  #rewrite(node: JsonNode | undefined): PlainSchema {
    if (!isJsonObject(node)) return node !== false;
    const reference = this.#references.targetOf(node);
    const linked = reference?.target === undefined ? {} : this.#linkTo(reference.target);
    if (reference?.hasSiblings === false) return linked;
    const schema = new Map([...node].filter(([keyword]) => this.#knows(keyword)));
    const plain = {
      ...linked,
      ...assertionsOf(schema),
      ...this.#applicators(schema),
      ...this.#elements(schema),
      ...this.#dependencies(schema),
    };
    const dynamic = this.#draft < 2019 ? undefined : this.#dynamicTarget(node);
    if (dynamic !== undefined) plain['allOf'] = [...((plain['allOf'] as unknown[]) ?? []), this.#linkTo(dynamic)];
    return plain;
  }

  #knows(keyword: string): boolean {
    return !Object.hasOwn(FIRST_DRAFTS, keyword) || this.#draft >= FIRST_DRAFTS[keyword]!;
  }

  #linkTo(target: JsonNode): Keywords {
    const name = this.#targets.get(target) ?? `n${this.#targets.size}`;
    this.#targets.set(target, name);
    return { $ref: `#/$defs/${name}` };
  }

  /**
   * Resolves a dynamic reference. Only the root schema and its definitions are considered as replacements for its
   * target.
   */
  #dynamicTarget(schema: JsonObject): JsonNode | undefined {
    const isRecursive = schema.has('$recursiveRef');
    const target = this.#references.targetOf(schema, isRecursive ? '$recursiveRef' : '$dynamicRef')?.target;
    const keyword = isRecursive ? '$recursiveAnchor' : '$dynamicAnchor';
    const anchor = isRecursive || String(schema.get('$dynamicRef')).split('#')[1];
    const hasAnchor = (node: JsonNode | undefined): boolean =>
      isJsonObject(node) && anchor !== undefined && node.get(keyword) === anchor;
    if (!hasAnchor(target) || !isJsonObject(this.#root)) return target;
    const definitions = [...membersOf(this.#root, '$defs').values()].filter(
      (one) => isJsonObject(one) && !one.has('$id'),
    );
    return [this.#root, ...definitions].find(hasAnchor) ?? target;
  }

  #applicators(schema: JsonObject): Keywords {
    const plain: Keywords = {};
    for (const keyword of SINGLES) {
      const inner = schema.get(keyword);
      if (isSchema(inner)) plain[keyword] = this.#rewrite(inner);
    }
    for (const keyword of ['allOf', 'anyOf', 'oneOf']) {
      const list = schema.get(keyword);
      if (isJsonArray(list) && list.length > 0) plain[keyword] = list.map((inner) => this.#rewrite(inner));
    }
    for (const keyword of ['properties', 'patternProperties'])
      if (schema.has(keyword)) plain[keyword] = this.#byName([...membersOf(schema, keyword)]);
    return plain;
  }

  /**
   * Rewrites the array keywords. Before 2020-12, `items` could be a tuple, and `additionalItems` described the
   * remaining elements.
   */
  #elements(schema: JsonObject): Keywords {
    const items = schema.get('items');
    const [tuple, rest] = isJsonArray(items)
      ? [items, schema.get('additionalItems')]
      : [schema.get('prefixItems'), items];
    return {
      ...(isJsonArray(tuple) && tuple.length > 0 && { prefixItems: tuple.map((inner) => this.#rewrite(inner)) }),
      ...(isSchema(rest) && { items: this.#rewrite(rest) }),
    };
  }

  #dependencies(schema: JsonObject): Keywords {
    const keywords = this.#draft < 2019 ? ['dependencies'] : ['dependentRequired', 'dependentSchemas'];
    const all = keywords.flatMap((keyword) => [...membersOf(schema, keyword)]);
    if (all.length === 0) return {};
    const lists = all.filter(([, one]) => isJsonArray(one)).map(([name, list]) => [name, textsIn(list)]);
    return {
      dependentRequired: Object.fromEntries(lists),
      dependentSchemas: this.#byName(all.filter(([, one]) => isSchema(one))),
    };
  }

  #byName(members: readonly (readonly [string, JsonNode])[]): Keywords {
    return Object.fromEntries(members.map(([name, inner]) => [name, this.#rewrite(inner)]));
  }
}

/** Returns the keywords that contain no schemas. */
function assertionsOf(schema: JsonObject): Keywords {
  const plain: Keywords = {};
  for (const keyword of NUMBERS) {
    const number = schema.get(keyword);
    if (number instanceof JsonNumber) plain[keyword] = Number(number.text);
  }
  // In draft 4, `exclusiveMaximum` and `exclusiveMinimum` are booleans that modify `maximum` and `minimum`.
  if (schema.get('exclusiveMaximum') === true) plain['exclusiveMaximum'] = plain['maximum'];
  if (schema.get('exclusiveMinimum') === true) plain['exclusiveMinimum'] = plain['minimum'];
  const types = [schema.get('type') ?? []].flat().filter((type) => TYPES.includes(type));
  if (types.length > 0) plain['type'] = [...new Set(types)];
  if (typeof schema.get('pattern') === 'string') plain['pattern'] = schema.get('pattern');
  if (schema.get('uniqueItems') === true) plain['uniqueItems'] = true;
  if (schema.has('required')) plain['required'] = textsIn(schema.get('required'));
  if (schema.has('const')) plain['const'] = jsonValueOf(schema.get('const')!);
  const values = schema.get('enum');
  if (isJsonArray(values)) plain['enum'] = jsonValueOf(values);
  return plain;
}

function isSchema(node: JsonNode | undefined): boolean {
  return typeof node === 'boolean' || isJsonObject(node);
}

function textsIn(list: JsonNode | undefined): string[] {
  return isJsonArray(list) ? [...new Set(list.filter((text) => typeof text === 'string'))] : [];
}
