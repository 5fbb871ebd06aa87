/**
 * Decides whether every document that is valid under a writer's JSON Schema is also valid under a reader's JSON Schema.
 *
 * A keyword of the reader is compatible if the writer's keywords imply it. Annotations such as `format` and `default`
 * are ignored on both sides. As in Confluent's Schema Registry, the reader's `oneOf` counts as `anyOf`: a document may
 * satisfy several of its schemas.
 *
 * In this directory, `parts` are the writer's schemas as `JsonWriter.flatten` returns them. A written value satisfies
 * all of them.
 */
import { JsonReferences } from '../json/json-references.ts';
import type { JsonSchema } from '../json/json-schema.ts';
import { isJsonArray, isJsonObject, isSameJson, type JsonNode, type JsonObject } from '../json/json-text.ts';
import { Comparisons } from './comparisons.ts';
import type { Incompatibility, SideNames } from './incompatibility.ts';
import { JsonContentComparison } from './json-content-comparison.ts';
import { JsonIdentity } from './json-identity.ts';
import { compareLimits } from './json-limits.ts';
import { jsonReason } from './json-reason.ts';
import { allowedTypes, declaredTypes, keyOfValue, valuesOf } from './json-values.ts';
import { JsonWriter, schemasIn } from './json-writer.ts';
import { matchesPattern } from './property-pattern.ts';

/**
 * The comparison splits a writer's alternatives, such as `anyOf` branches, into separate cases. To bound its running
 * time, it stops splitting after this many cases.
 */
const MAX_CASES = 10_000;

export class JsonCompatibility {
  readonly #names: SideNames;
  readonly #references = new JsonReferences();
  readonly #identity = new JsonIdentity(this.#references);
  readonly #comparisons = new Comparisons();
  readonly #writer = new JsonWriter(this.#references);
  readonly #content: JsonContentComparison;
  #cases = 0;

  constructor(names: SideNames, isLenient: boolean) {
    this.#names = names;
    this.#content = new JsonContentComparison(names, this.#writer, {
      isLenient,
      compare: this.#compare.bind(this),
      search: (steps) => this.#comparisons.search(steps),
    });
  }

  /** The paths in the result point to keywords in the reader's schema: `#/properties/id`. */
  compare(reader: JsonSchema, writer: JsonSchema): readonly Incompatibility[] {
    if (isSameDocuments(reader, writer)) return [];
    this.#references.add(reader);
    this.#references.add(writer);
    const found = this.#compare(reader.root, [writer.root], '#');
    return [...new Map(found.map((one) => [`${one.type} ${one.path}`, one])).values()];
  }

  /**
   * Compares the reader's schema with the intersection of the schemas in `writer`: every written value satisfies all of
   * them.
   */
  #compare(reader: JsonNode, writer: readonly JsonNode[], path: string): readonly Incompatibility[] {
    if (reader === true || writer.some((schema) => this.#identity.isSame(reader, schema))) return [];
    return this.#comparisons.compare([reader, ...new Set(writer)], () => {
      const parts = this.#writer.flatten(writer);
      if (parts === undefined) return [];
      this.#comparisons.search(parts.length);
      if (!isJsonObject(reader)) return [jsonReason('TYPE_CHANGED', path, this.#names)];
      // A single branch of the reader's `anyOf` or `oneOf` rarely covers everything that the writer allows, so split
      // the writer's schema into cases first.
      const isSum = reader.has('anyOf') || reader.has('oneOf');
      const found = isSum ? undefined : this.#compareKeywords(reader, parts, path);
      if (found?.length === 0) return found;
      return this.#compareCases(reader, parts, path) ?? found ?? this.#compareKeywords(reader, parts, path);
    });
  }

  /**
   * Splits the writer's schema into cases, such as its `anyOf` branches, and compares each with the reader. A different
   * part of the reader may accept each case. Returns undefined if no cases were compared.
   */
  #compareCases(
    reader: JsonObject,
    parts: readonly JsonObject[],
    path: string,
  ): readonly Incompatibility[] | undefined {
    const canListTypes = ['anyOf', 'oneOf', 'not', 'if'].some((keyword) => reader.has(keyword));
    let found: readonly Incompatibility[] | undefined;
    for (const cases of this.#writer.casesOf(parts, canListTypes)) {
      this.#cases += cases.length;
      this.#comparisons.search(cases.length * parts.length);
      if (this.#cases > MAX_CASES) return found;
      const remaining = cases.flatMap((one) => this.#compare(reader, one, path));
      if (remaining.length === 0) return remaining;
      found ??= remaining;
    }
    return found;
  }

  #compareKeywords(schema: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const reference = this.#references.targetOf(schema);
    const referenced: Incompatibility[] = [];
    if (reference?.target !== undefined) referenced.push(...this.#compare(reference.target, parts, path));
    else if (reference !== undefined && !parts.some((part) => this.#references.targetOf(part)?.uri === reference.uri)) {
      const message = `The ${this.#names.reader} schema refers at path '${path}' to ${reference.uri}, which is missing`;
      referenced.push({ type: 'REFERENCE_MISSING', path, message });
    }

    if (reference?.hasSiblings === false) return referenced;
    const reader = this.#writer.withEvaluated(schema, ['allOf']);
    const types = allowedTypes(parts);
    const unread = types.difference(new Set(declaredTypes(reader.get('type'))));
    if (unread.size > 0)
      return [jsonReason(unread.size === types.size ? 'TYPE_CHANGED' : 'TYPE_NARROWED', path, this.#names)];

    return [
      ...referenced,
      ...this.#compareValues(reader, parts, path),
      ...this.#comparePattern(reader, parts, path),
      ...compareLimits(reader, parts, types).map(({ type, keyword }) =>
        jsonReason(type, `${path}/${keyword}`, this.#names),
      ),
      ...(types.has('object') ? this.#content.compareProperties(reader, parts, path) : []),
      ...(types.has('array') ? this.#content.compareElements(reader, parts, path) : []),
      ...this.#compareCombined(reader, parts, path),
    ];
  }

  #compareValues(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const wanted = valuesOf(reader);
    if (wanted === undefined) return [];
    const keys = new Set(wanted.map(keyOfValue));
    const written = writtenValues(parts);
    if (written?.every((value) => keys.has(keyOfValue(value)))) return [];
    const place = `${path}/${reader.has('const') ? 'const' : 'enum'}`;
    return [jsonReason('ENUM_ARRAY_NARROWED', place, this.#names)];
  }

  #comparePattern(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const pattern = reader.get('pattern');
    if (typeof pattern !== 'string' || !allowedTypes(parts).has('string')) return [];
    if (parts.some((part) => part.get('pattern') === pattern)) return [];
    const texts = writtenValues(parts)?.filter((value) => typeof value === 'string');
    if (texts?.every((text) => matchesPattern(pattern, text))) return [];
    const type = parts.some((part) => part.has('pattern')) ? 'PATTERN_CHANGED' : 'PATTERN_ADDED';
    return [jsonReason(type, `${path}/pattern`, this.#names)];
  }

  #compareCombined(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const found = schemasIn(reader.get('allOf')).flatMap((schema, index) =>
      this.#compare(schema, parts, `${path}/allOf/${index}`),
    );
    for (const keyword of ['anyOf', 'oneOf'])
      if (reader.has(keyword)) found.push(...this.#compareSum(reader.get(keyword), parts, `${path}/${keyword}`));
    const excluded = reader.get('not');
    if (excluded !== undefined && !this.#isExcluded(excluded, parts)) {
      found.push(jsonReason('NOT_TYPE_EXTENDED', `${path}/not`, this.#names));
    }
    if (reader.has('if')) found.push(...this.#compareCondition(reader, parts, path));
    return found;
  }

  #compareSum(schemas: JsonNode | undefined, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const results: (readonly Incompatibility[])[] = [];
    // First look for a branch that is identical to the writer's schema. That avoids comparing the writer with every
    // branch.
    if (isJsonArray(schemas) && this.#identity.hasCommon(schemas, parts)) return [];
    for (const [index, schema] of schemasIn(schemas).entries()) {
      const found = this.#compare(schema, parts, `${path}/${index}`);
      if (found.length === 0) return found;
      results.push(found);
    }
    if (results.length === 1) return results[0]!;
    return [jsonReason('SUM_TYPE_NARROWED', path, this.#names)];
  }

  /** Returns true if it can prove that no written value is valid under `schema`. */
  #isExcluded(schema: JsonNode, parts: readonly JsonObject[]): boolean {
    if (this.#writer.flatten([...parts, schema]) === undefined) return true;
    const values = writtenValues(parts);
    const excluded = isJsonObject(schema) ? valuesOf(schema) : undefined;
    if (values !== undefined && excluded !== undefined)
      return new Set(values.map(keyOfValue)).isDisjointFrom(new Set(excluded.map(keyOfValue)));
    // The reader's `not` is safe if the writer has a `not` that excludes at least as much.
    return parts.some((part) => part.has('not') && this.#compare(part.get('not')!, [schema], '').length === 0);
  }

  #compareCondition(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const condition = reader.get('if')!;
    const canHold = !this.#isExcluded(condition, parts);
    const canFail = this.#compare(condition, parts, path).length > 0;
    const consequences = [
      ...(canHold ? this.#compare(reader.get('then') ?? true, [...parts, condition], `${path}/then`) : []),
      ...(canFail ? this.#compare(reader.get('else') ?? true, parts, `${path}/else`) : []),
    ];
    if (consequences.length === 0) return [];
    const same = parts.find((part) => part.has('if') && this.#identity.isSame(part.get('if')!, condition));
    if (same === undefined) return consequences;
    return (['then', 'else'] as const).flatMap((keyword) =>
      this.#compare(reader.get(keyword) ?? true, [...parts, same.get(keyword) ?? true], `${path}/${keyword}`),
    );
  }
}

/** Returns whether both schemas have equal documents, including all referenced documents. */
function isSameDocuments(one: JsonSchema, other: JsonSchema): boolean {
  return isSameJson(one.root, other.root) && isSameJson(one.references, other.references);
}

/**
 * Returns every value that the schemas allow. This is possible only if the schemas restrict the values to an `enum`, a
 * `const`, booleans or null; otherwise it returns undefined.
 */
function writtenValues(parts: readonly JsonObject[]): readonly JsonNode[] | undefined {
  const lists = parts.map(valuesOf).filter((values) => values !== undefined);
  if (lists.length > 0)
    return lists.reduce((common, list) => {
      const keys = new Set(list.map(keyOfValue));
      return common.filter((value) => keys.has(keyOfValue(value)));
    });
  const types = allowedTypes(parts);
  if ([...types].some((type) => type !== 'boolean' && type !== 'null')) return undefined;
  return [...(types.has('null') ? [null] : []), ...(types.has('boolean') ? [true, false] : [])];
}
