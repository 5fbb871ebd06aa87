/**
 * Works out what a writer's JSON Schema guarantees. It flattens the schema into parts that all apply, and splits
 * alternatives into cases.
 */
import { getOrInsert } from '@skarab/base';
import type { JsonReferences } from '../json/json-references.ts';
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject, membersOf } from '../json/json-text.ts';
import { allowedTypes, keyOfValue, typeNames, valuesOf } from './json-values.ts';

const MAX_VALUES = 100;

/** Keywords whose subschemas apply to the value itself, not to its properties or elements. */
const APPLICATORS = ['allOf', 'anyOf', 'oneOf', 'if', 'then', 'else', 'dependentSchemas'];

/** Keywords that apply to properties without listing their names. */
const OPENING = ['additionalProperties', 'unevaluatedProperties', 'patternProperties'];

/**
 * If the keywords in `SUMS` give more combinations than this, `casesOf` splits by each keyword alone instead of
 * combining them.
 */
const MAX_COMBINATIONS = 64;

/** Keywords that offer alternatives, of which at least one applies to each value. */
const SUMS = ['anyOf', 'oneOf', 'if'];

type Cases = readonly (readonly JsonNode[])[];

export class JsonWriter {
  readonly #references: JsonReferences;
  /**
   * Caches the schemas derived from other schemas. `Comparisons` recognizes schemas by identity, so the same derivation
   * must return the same object.
   */
  readonly #made = new Map<JsonObject, Map<string, JsonObject>>();
  readonly #single = new Map<string, JsonObject>();

  constructor(references: JsonReferences) {
    this.#references = references;
  }

  /**
   * Expands `$ref` and `allOf` into a list of schemas that all apply. Returns undefined if the schemas allow no value.
   */
  flatten(schemas: readonly JsonNode[]): readonly JsonObject[] | undefined {
    const parts = new Set<JsonObject>();
    const seen = new Set<JsonNode>();
    const pending = [...schemas];

    for (let schema = pending.pop(); schema !== undefined; schema = pending.pop()) {
      if (schema === false) return undefined;
      if (!isJsonObject(schema) || seen.has(schema)) continue;
      seen.add(schema);

      const reference = this.#references.targetOf(schema);
      if (reference?.target !== undefined) pending.push(reference.target);
      if (reference !== undefined && !reference.hasSiblings) {
        // Keep a `$ref` whose target is missing: it can still match a reader's `$ref` to the same URI.
        if (reference.target === undefined) parts.add(schema);
        continue;
      }

      const own = this.#without(this.withEvaluated(schema, APPLICATORS), 'allOf');
      // `unevaluatedItems` guarantees nothing if other keywords may evaluate the elements, so it is dropped then.
      const canEvaluate = [...APPLICATORS, '$ref', 'contains'].some((keyword) => schema.has(keyword));
      const known = canEvaluate ? this.#without(own, 'unevaluatedItems') : own;
      parts.add(reference?.target === undefined ? known : this.#without(known, '$ref'));
      pending.push(...schemasIn(schema.get('allOf')));
    }

    return allowedTypes([...parts]).size === 0 ? undefined : [...parts];
  }

  /**
   * Returns the ways to split the allowed values into cases. Each way is a list of cases that together cover every
   * value. Each case is a list of schemas that all apply. With `canListTypes`, schemas without alternatives are split
   * by value or by type.
   */
  casesOf(parts: readonly JsonObject[], canListTypes: boolean): readonly Cases[] {
    const sums = parts.flatMap((part) =>
      SUMS.filter((keyword) => part.has(keyword)).map((keyword) => ({ part, keyword })),
    );
    const combinations = sums.reduce((count, { part, keyword }) => count * this.#branchesOf(part, keyword).length, 1);
    const bases = parts.map((part) => SUMS.reduce((base, keyword) => this.#without(base, keyword), part));
    if (sums.length > 0 && combinations > MAX_COMBINATIONS)
      return sums.map(({ part, keyword }) => this.#branchesOf(part, keyword).map((branch) => [...bases, ...branch]));

    const [first] = sums;
    if (first !== undefined) {
      const { part, keyword } = first;
      const rest = parts.map((other) => (other === part ? this.#without(part, keyword) : other));
      return [this.#branchesOf(part, keyword).map((branch) => [...rest, ...branch])];
    }
    if (!canListTypes) return [];

    const values = parts.map(valuesOf).find((listed) => listed !== undefined && listed.length <= MAX_VALUES);
    if (values !== undefined && values.length > 1)
      return [values.map((value) => [...parts, this.only('const', value)])];

    const types = values === undefined ? typeNames(allowedTypes(parts)) : [];
    return types.length > 1 ? [types.map((type) => [...parts, this.only('type', type)])] : [];
  }

  /** Returns a schema with a single keyword. */
  only(keyword: 'const' | 'type', value: JsonNode): JsonObject {
    return getOrInsert(this.#single, `${keyword} ${keyOfValue(value)}`, () => new Map([[keyword, value]]));
  }

  /**
   * Rewrites `unevaluatedProperties` as `additionalProperties`. The two keywords differ in one way: the first also
   * exempts properties that subschemas evaluate. So the result declares those properties itself. They come from the
   * target of the `$ref`, and from the subschemas under `applicators`.
   */
  withEvaluated(schema: JsonObject, applicators: readonly string[]): JsonObject {
    const rest = schema.get('unevaluatedProperties');
    if (rest === undefined || schema.has('additionalProperties')) return schema;
    return this.#make(schema, `evaluated by ${applicators.join()}`, () => {
      const { names, isOpen } = this.#evaluatedBy(schema, applicators);
      const properties = new Map<string, JsonNode>([...names].map((name) => [name, true]));
      for (const [name, property] of membersOf(schema, 'properties')) properties.set(name, property);
      return new Map([...schema, ['properties', properties], ['additionalProperties', isOpen || rest]]);
    });
  }

  /**
   * Returns the properties that count as evaluated for `unevaluatedProperties`: their names, and whether all other
   * properties count as evaluated too.
   */
  #evaluatedBy(
    schema: JsonObject,
    applicators: readonly string[],
  ): { readonly names: ReadonlySet<string>; readonly isOpen: boolean } {
    const names = new Set<string>();
    const applied = new Set<JsonNode | undefined>([schema]);
    let isOpen = false;
    // The loop also visits the subschemas that it adds to the set.
    for (const part of applied) {
      if (!isJsonObject(part)) continue;
      for (const name of membersOf(part, 'properties').keys()) names.add(name);
      isOpen ||= part !== schema && OPENING.some((keyword) => part.has(keyword));
      applied.add(this.#references.targetOf(part)?.target);
      for (const inner of applicators.flatMap((keyword) => appliedBy(part, keyword))) applied.add(inner);
    }
    return { names, isOpen };
  }

  #branchesOf(schema: JsonObject, keyword: string): Cases {
    if (keyword !== 'if') return schemasIn(schema.get(keyword)).map((branch) => [branch]);
    const condition = schema.get('if')!;
    const otherwise = this.#make(schema, 'otherwise', () => new Map([['not', condition]]));
    return [
      [condition, schema.get('then') ?? true],
      [otherwise, schema.get('else') ?? true],
    ];
  }

  #without(schema: JsonObject, keyword: string): JsonObject {
    if (!schema.has(keyword)) return schema;
    return this.#make(schema, `without ${keyword}`, () => new Map([...schema].filter(([name]) => name !== keyword)));
  }

  #make(schema: JsonObject, key: string, make: () => JsonObject): JsonObject {
    const made = getOrInsert(this.#made, schema, () => new Map());
    return getOrInsert(made, key, make);
  }
}

function appliedBy(schema: JsonObject, keyword: string): readonly JsonNode[] {
  return keyword === 'dependentSchemas' ? [...membersOf(schema, keyword).values()] : schemasIn(schema.get(keyword));
}

/** Returns the value of a keyword as a list, whether it holds several schemas (`allOf`), one (`then`) or none. */
export function schemasIn(node: JsonNode | undefined): readonly JsonNode[] {
  if (isJsonArray(node)) return node;
  return node === undefined ? [] : [node];
}
