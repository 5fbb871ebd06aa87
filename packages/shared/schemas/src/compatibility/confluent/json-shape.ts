/**
 * A JSON Schema as Confluent's registry models it for comparisons. Each schema has exactly one kind. A schema with
 * keywords of several kinds becomes an `allOf` with one member for each kind.
 */
import { getOrInsert } from '@skarab/base';
import type { JsonReferences } from '../../json/json-references.ts';
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject } from '../../json/json-text.ts';
import type { JsonIdentity } from '../json-identity.ts';

export type Combination = 'allOf' | 'anyOf' | 'oneOf';

export interface JsonShape {
  /**
   * The kind of schema: a JSON type, a keyword such as `enum` or `oneOf`, or one of the special kinds `anything` and
   * `nothing`.
   */
  readonly kind: string;
  readonly keywords: JsonObject;
  /** The subschemas of an `allOf`, `anyOf` or `oneOf`. */
  readonly members?: readonly JsonShape[];
  /** True if the schema's draft is 2019-09 or later. */
  readonly isModern: boolean;
}

const COMBINATIONS: readonly Combination[] = ['allOf', 'anyOf', 'oneOf'];
const NO_KEYWORDS: JsonObject = new Map();

/** Maps each kind to the keywords that imply it when a schema has no `type`. */
const HINTS: Readonly<Record<string, readonly string[]>> = {
  array: ['items', 'additionalItems', 'minItems', 'maxItems', 'uniqueItems', 'contains'],
  object: [
    'properties',
    'required',
    'minProperties',
    'maxProperties',
    'dependencies',
    'patternProperties',
    'additionalProperties',
    'propertyNames',
  ],
  number: ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'],
  string: ['minLength', 'maxLength', 'pattern'],
  if: ['if', 'then', 'else'],
};
const OLDER_HINTS: Readonly<Record<string, readonly string[]>> = { string: ['format'] };
const MODERN_HINTS: Readonly<Record<string, readonly string[]>> = {
  array: ['prefixItems', 'unevaluatedItems'],
  object: ['dependentRequired', 'dependentSchemas', 'unevaluatedProperties'],
};

export class JsonShapes {
  readonly #references: JsonReferences;
  readonly #identity: JsonIdentity;
  readonly #known = new Map<JsonNode, JsonShape>();

  constructor(references: JsonReferences, identity: JsonIdentity) {
    this.#references = references;
    this.#identity = identity;
  }

  /** Returns the shape of a schema. Results are cached, so the same schema always gives the same object. */
  of(schema: JsonNode, isModern: boolean): JsonShape {
    if (!isJsonObject(schema))
      return { kind: schema === false ? 'nothing' : 'anything', keywords: NO_KEYWORDS, isModern };
    return getOrInsert(this.#known, schema, () => this.#make(schema, isModern));
  }

  /** Follows one `$ref`. */
  resolved(shape: JsonShape): JsonShape {
    const target = shape.kind === '$ref' ? this.#references.targetOf(shape.keywords)?.target : undefined;
    return target === undefined ? shape : this.of(target, shape.isModern);
  }

  #make(keywords: JsonObject, isModern: boolean): JsonShape {
    const plain = (kind: string): JsonShape => ({ kind, keywords, isModern });
    if (keywords.has('$ref') && !isModern) return plain('$ref');

    const parts = ['$ref', 'enum', 'const', 'not'].filter((keyword) => keywords.has(keyword)).map(plain);
    for (const kind of COMBINATIONS) {
      const list = keywords.get(kind);
      if (isJsonArray(list))
        parts.push({ ...plain(kind), members: this.#identity.distinct(list).map((one) => this.of(one, isModern)) });
    }

    const type = keywords.get('type') ?? [];
    const types = [type].flat().map(String);
    if (typeof type === 'string') parts.push(plain(type));
    else if (types.length > 0) parts.push({ ...plain('anyOf'), members: types.map(plain) });
    const covered = types.map((name) => (name === 'integer' ? 'number' : name));
    for (const [kind, hints] of Object.entries(HINTS)) {
      const all = [...hints, ...((isModern ? MODERN_HINTS : OLDER_HINTS)[kind] ?? [])];
      if (!covered.includes(kind) && all.some((keyword) => keywords.has(keyword))) parts.push(plain(kind));
    }

    return parts.length > 1 ? { ...plain('allOf'), members: parts } : (parts[0] ?? plain('anything'));
  }
}
