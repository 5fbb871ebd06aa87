/**
 * Compares the object properties and array elements of two JSON Schemas. Differences are reported under the names that
 * Confluent's Schema Registry uses.
 */

import { isJsonArray, isJsonObject, type JsonNode, type JsonObject, membersOf } from '../json/json-text.ts';
import type { Incompatibility, SideNames } from './incompatibility.ts';
import { type ContentRule, namesIn, ruleOfElement, rulesOfProperty, tupleLength } from './json-content.ts';
import { numberOf } from './json-limits.ts';
import { jsonReason } from './json-reason.ts';
import type { JsonWriter } from './json-writer.ts';
import { canBothMatch } from './property-pattern.ts';

interface Comparer {
  /** If true, a property is compared only if both sides have a schema for it. */
  readonly isLenient: boolean;
  readonly compare: (reader: JsonNode, writer: readonly JsonNode[], path: string) => readonly Incompatibility[];
  /**
   * Charges `steps` to the comparison's work limit.
   *
   * @throws TooComplexError if the limit is exceeded.
   */
  readonly search: (steps: number) => void;
}

export class JsonContentComparison {
  readonly #names: SideNames;
  readonly #writer: JsonWriter;
  readonly #isLenient: boolean;
  readonly #compare: Comparer['compare'];
  readonly #search: Comparer['search'];

  constructor(names: SideNames, writer: JsonWriter, { isLenient, compare, search }: Comparer) {
    this.#isLenient = isLenient;
    this.#names = names;
    this.#writer = writer;
    this.#compare = compare;
    this.#search = search;
  }

  /**
   * Compares the reader's properties with those of the writer. The writer is the intersection of the schemas in
   * `parts`.
   */
  compareProperties(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const all = [reader, ...parts];
    const names = new Set(all.flatMap((schema) => [...membersOf(schema, 'properties').keys()]));
    // Count the steps of this search in advance: each name is looked up in each schema and matched with each pattern,
    // and each pattern is compared with the other patterns.
    const patterns = all.reduce((sum, schema) => sum + membersOf(schema, 'patternProperties').size, 0);
    this.#search(names.size * (all.length + patterns) + patterns * patterns);
    const required = requiredBy([reader]);

    return [
      ...[...names].flatMap((name) =>
        this.#compareMember('PROPERTY', {
          rules: rulesOfProperty(reader, name, true),
          given: parts.flatMap((part) => rulesOfProperty(part, name, false)),
          path,
          writerPath: `${path}/properties/${name}`,
          isRequired: required.has(name),
        }),
      ),
      ...this.#compareUndeclared(reader, parts, path),
      ...this.#compareRequired(reader, parts, path),
      ...this.#compareDependencies(reader, parts, path),
      ...this.#comparePropertyNames(reader, parts, path),
    ];
  }

  compareElements(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const length = Math.max(...[reader, ...parts].map(tupleLength));
    const found: Incompatibility[] = [];

    // The last iteration checks all the elements that come after the longest tuple.
    for (let index = 0; index <= length; index++) {
      if (parts.some((part) => isBeyondEnd(part, index))) break;
      const rule = ruleOfElement(reader, index);
      const given = parts.flatMap((part) => ruleOfElement(part, index) ?? []);
      const isRest = index === length && length > 0;
      if (rule === undefined) continue;
      if (!isRest)
        found.push(
          ...this.#compareMember('ITEM', { rules: [rule], given, path, writerPath: `${path}/items/${index}` }),
        );
      else found.push(...this.#compareRest('ADDITIONAL_ITEMS', rule.schema, schemasOf(given), `${path}/${rule.path}`));
    }

    if (
      reader.get('uniqueItems') === true &&
      !parts.some((part) => part.get('uniqueItems') === true || isBeyondEnd(part, 1))
    ) {
      found.push(jsonReason('UNIQUE_ITEMS_ADDED', `${path}/uniqueItems`, this.#names));
    }

    return [...found, ...this.#compareContains(reader, parts, path)];
  }

  #compareMember(
    what: 'PROPERTY' | 'ITEM',
    member: {
      readonly rules: readonly ContentRule[];
      readonly given: readonly ContentRule[];
      readonly path: string;
      /** The path to report if the reader does not declare the property or element. */
      readonly writerPath: string;
      readonly isRequired?: boolean;
    },
  ): readonly Incompatibility[] {
    const { rules, given, path, writerPath } = member;
    const isWritten = given.some(({ isDeclared }) => isDeclared);

    return rules.flatMap((rule) => {
      if (this.#isLenient && what === 'PROPERTY' && isOneSided(rule, given)) return [];
      const place = rule.isDeclared ? `${path}/${rule.path}` : writerPath;
      const found = this.#compare(rule.schema, schemasOf(given), place);
      if (found.length === 0 || (rule.isDeclared && isWritten)) return found;
      if (!rule.isDeclared && !isWritten) return [];
      if (!rule.isDeclared) {
        const isClosed = rule.schema === false;
        const type = `${what}_REMOVED_${isClosed ? 'FROM_CLOSED' : 'NOT_COVERED_BY_PARTIALLY_OPEN'}_CONTENT_MODEL`;
        return [jsonReason(type, place, this.#names)];
      }
      const isOpen = schemasOf(given).every(isAny);
      const presence = what === 'ITEM' ? '' : member.isRequired ? 'REQUIRED_' : 'OPTIONAL_';
      const type = isOpen
        ? `${presence}${what}_ADDED_TO_OPEN_CONTENT_MODEL`
        : `${what}_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`;
      return [jsonReason(type, place, this.#names)];
    });
  }

  /** Compares `additionalProperties` and `patternProperties`, which govern the properties that neither side names. */
  #compareUndeclared(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const rest = reader.get('additionalProperties') ?? true;
    const writtenRest = parts.flatMap((part) => part.get('additionalProperties') ?? []);
    const isIgnored = this.#isLenient && (rest === false || writtenRest.every(isAny));
    const found = isIgnored
      ? []
      : [...this.#compareRest('ADDITIONAL_PROPERTIES', rest, writtenRest, `${path}/additionalProperties`)];
    const readerPatterns = membersOf(reader, 'patternProperties');
    const written = new Map<string, readonly JsonNode[]>();

    for (const pattern of parts.flatMap((part) => [...membersOf(part, 'patternProperties').keys()]))
      written.set(
        pattern,
        parts.flatMap(
          (part) => membersOf(part, 'patternProperties').get(pattern) ?? part.get('additionalProperties') ?? [],
        ),
      );

    for (const [pattern, given] of written) {
      const schema = readerPatterns.get(pattern);
      const rule = { schema: schema ?? rest, path: `patternProperties/${pattern}`, isDeclared: schema !== undefined };
      const declared = given.map((one) => ({ schema: one, path: '', isDeclared: true }));
      const writerPath = `${path}/${rule.path}`;
      found.push(...this.#compareMember('PROPERTY', { rules: [rule], given: declared, path, writerPath }));
    }

    for (const [pattern, schema] of readerPatterns) {
      if (written.has(pattern)) continue;
      const rule = { schema, path: `patternProperties/${pattern}`, isDeclared: true };
      const others = [...written].filter(([other]) => canBothMatch(pattern, other)).map(([, given]) => given);
      for (const given of [writtenRest, ...others]) {
        const undeclared = given.map((one) => ({ schema: one, path: '', isDeclared: false }));
        found.push(...this.#compareMember('PROPERTY', { rules: [rule], given: undeclared, path, writerPath: path }));
      }
    }

    return found;
  }

  #compareRest(name: string, schema: JsonNode, given: readonly JsonNode[], path: string): readonly Incompatibility[] {
    if (this.#compare(schema, given, path).length === 0) return [];
    const type = `${name}_${schema === false ? 'REMOVED' : 'NARROWED'}`;
    return [jsonReason(type, path, this.#names)];
  }

  #compareRequired(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const required = requiredBy(parts);
    return namesIn(reader.get('required')).flatMap((name) => {
      if (required.has(name)) return [];
      const isWritten = parts.some((part) => membersOf(part, 'properties').has(name));
      const type = isWritten ? 'REQUIRED_ATTRIBUTE_ADDED' : 'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL';
      const place = `${path}/${isWritten ? 'required' : 'properties'}/${name}`;
      return [jsonReason(type, place, this.#names)];
    });
  }

  /** `dependencies` was split into `dependentRequired` and `dependentSchemas` in 2019-09. */
  #compareDependencies(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const required = requiredBy(parts);

    return DEPENDENCIES.flatMap((keyword) =>
      [...membersOf(reader, keyword)].flatMap(([trigger, dependency]) => {
        if (parts.some((part) => rulesOfProperty(part, trigger, false).some(({ schema }) => schema === false)))
          return [];
        const place = `${path}/${keyword}/${trigger}`;
        const given = parts
          .flatMap((part) => DEPENDENCIES.map((other) => membersOf(part, other).get(trigger)))
          .filter((one) => one !== undefined);
        if (!isJsonArray(dependency)) {
          const found = this.#compare(dependency, [...parts, ...given.filter((one) => !isJsonArray(one))], place);
          return found.length === 0 ? [] : [jsonReason('DEPENDENCY_SCHEMA_ADDED', place, this.#names)];
        }
        const written = new Set(given.filter(isJsonArray).flat());
        if (namesIn(dependency).every((name) => required.has(name) || written.has(name))) return [];
        return [jsonReason(`DEPENDENCY_ARRAY_${written.size === 0 ? 'ADDED' : 'EXTENDED'}`, place, this.#names)];
      }),
    );
  }

  #comparePropertyNames(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const schema = reader.get('propertyNames');
    if (schema === undefined) return [];
    const place = `${path}/propertyNames`;
    const given = [this.#writer.only('type', 'string'), ...parts.flatMap((part) => part.get('propertyNames') ?? [])];
    const closed = parts.find((part) => part.get('additionalProperties') === false && !part.has('patternProperties'));
    const names = closed && [...membersOf(closed, 'properties').keys()];
    const isImplied =
      this.#compare(schema, given, place).length === 0 ||
      names?.every((name) => this.#compare(schema, [this.#writer.only('const', name)], place).length === 0);
    if (isImplied) return [];
    return [jsonReason('PROPERTY_NAMES_NARROWED', place, this.#names)];
  }

  #compareContains(reader: JsonObject, parts: readonly JsonObject[], path: string): readonly Incompatibility[] {
    const schema = reader.get('contains');
    if (schema === undefined) return [];
    const place = `${path}/contains`;
    const [least, most] = containsLimits(reader);
    if (least === 0 && most === Number.POSITIVE_INFINITY) return [];
    const isImplied = parts.some((part) => {
      const written = part.get('contains');
      const [writtenLeast, writtenMost] = containsLimits(part);
      if (written === undefined || writtenLeast < least || writtenMost > most) return false;
      // If the reader has a `maxContains` limit, its `contains` schema must not match more elements than the writer's
      // does.
      const countsMore = most !== Number.POSITIVE_INFINITY && this.#compare(written, [schema], place).length > 0;
      return !countsMore && this.#compare(schema, [written], place).length === 0;
    });
    if (isImplied) return [];
    return [jsonReason('CONTAINS_ADDED', place, this.#names)];
  }
}

const DEPENDENCIES = ['dependencies', 'dependentRequired', 'dependentSchemas'];

function containsLimits(schema: JsonObject): [least: number, most: number] {
  return [numberOf(schema.get('minContains')) ?? 1, numberOf(schema.get('maxContains')) ?? Number.POSITIVE_INFINITY];
}

function schemasOf(rules: readonly ContentRule[]): readonly JsonNode[] {
  return rules.map(({ schema }) => schema);
}

const isAny = (schema: JsonNode): boolean => schema === true || (isJsonObject(schema) && schema.size === 0);

/**
 * Returns whether the reader's closed content model excludes the property, or the writer says nothing about it. Lenient
 * comparisons skip such properties.
 */
function isOneSided(rule: ContentRule, given: readonly ContentRule[]): boolean {
  const isUnread = !rule.isDeclared && rule.schema === false;
  return isUnread || given.every(({ isDeclared, schema }) => !isDeclared && isAny(schema));
}

function requiredBy(parts: readonly JsonObject[]): ReadonlySet<string> {
  return new Set(parts.flatMap((part) => namesIn(part.get('required'))));
}

/** Returns whether the schema forbids an element at `index`. */
function isBeyondEnd(schema: JsonObject, index: number): boolean {
  return (
    (numberOf(schema.get('maxItems')) ?? Number.POSITIVE_INFINITY) <= index ||
    ruleOfElement(schema, index)?.schema === false
  );
}
