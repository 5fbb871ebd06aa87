/**
 * The part of `ConfluentJsonRules` that concerns the properties of objects and the elements of arrays.
 */
import { isJsonArray, isJsonObject, type JsonNode, membersOf } from '../../json/json-text.ts';
import { namesIn } from '../json-content.ts';
import { matchesPattern } from '../property-pattern.ts';
import type { JsonShape, JsonShapes } from './json-shape.ts';

interface RuleEvaluator {
  /** True under the policy LENIENT, which allows adding and removing properties. */
  readonly isLenient: boolean;
  readonly knowsUnevaluated: boolean;
  readonly shapes: JsonShapes;
  readonly accepts: (reader: JsonShape, writer: JsonShape) => boolean;
  /**
   * Charges `steps` to the comparison's work limit.
   *
   * @throws TooComplexError if the limit is exceeded.
   */
  readonly search: (steps: number) => void;
}

/**
 * The schema for the members that an object or array schema does not declare. True allows all such members, and false
 * allows none.
 */
type Rest = JsonShape | boolean;

export class JsonContentRules {
  readonly #judge: RuleEvaluator;

  constructor(judge: RuleEvaluator) {
    this.#judge = judge;
  }

  acceptsObject(reader: JsonShape, writer: JsonShape): boolean {
    const properties = membersOf(reader.keywords, 'properties');
    const written = membersOf(writer.keywords, 'properties');
    const [required, wasRequired] = [reader, writer].map(({ keywords }) => new Set(namesIn(keywords.get('required'))));
    const { isLenient, accepts, search } = this.#judge;
    search(properties.size + written.size);

    const acceptsDeclared = ([name, schema]: [string, JsonNode]): boolean => {
      const own = this.#inner(reader, schema);
      const old = written.get(name);
      const needsValue = required!.has(name) && !this.#hasDefault(own);
      if (old !== undefined) return (!needsValue || wasRequired!.has(name)) && accepts(own, this.#inner(writer, old));
      const rest = this.#restOfObject(writer, name);
      if (rest === true) return own.kind === 'anything' || (isLenient && !needsValue);
      return !needsValue && (rest === false || accepts(own, rest));
    };

    const acceptsRemoved = ([name, schema]: [string, JsonNode]): boolean => {
      if (properties.has(name)) return true;
      const rest = this.#restOfObject(reader, name);
      return typeof rest === 'boolean'
        ? rest || isLenient || schema === false
        : accepts(rest, this.#inner(writer, schema));
    };

    return (
      properties.entries().every(acceptsDeclared) &&
      written.entries().every(acceptsRemoved) &&
      this.#acceptsDependencies(reader, writer) &&
      ['additionalProperties', 'unevaluatedProperties'].every((keyword) =>
        this.#acceptsRest(this.#rest(reader, keyword), this.#rest(writer, keyword), isLenient),
      )
    );
  }

  acceptsArray(reader: JsonShape, writer: JsonShape): boolean {
    const own = this.#elementsOf(reader);
    const old = this.#elementsOf(writer);
    if (reader.keywords.get('uniqueItems') === true && writer.keywords.get('uniqueItems') !== true) return false;
    const { accepts } = this.#judge;
    if (own.all !== undefined && (old.all === undefined || !accepts(own.all, old.all))) return false;

    const unevaluated = this.#rest(reader, 'unevaluatedItems');
    const oldUnevaluated = this.#rest(writer, 'unevaluatedItems');
    const beyond = own.rest === true ? unevaluated : own.rest;
    const oldBeyond = old.rest === true ? oldUnevaluated : old.rest;

    const acceptsAt = (index: number): boolean => {
      const element = own.tuple[index] ?? beyond;
      const written = old.tuple[index] ?? oldBeyond;
      if (element === true || written === false) return true;
      if (element === false) return written !== true && written.kind === 'nothing';
      return written === true ? element.kind === 'anything' : accepts(element, written);
    };

    const longer = own.tuple.length > old.tuple.length ? own.tuple : old.tuple;
    return (
      longer.keys().every(acceptsAt) &&
      this.#acceptsRest(own.rest, old.rest, false) &&
      this.#acceptsRest(unevaluated, oldUnevaluated, false)
    );
  }

  #acceptsRest(rest: Rest, written: Rest, mayNarrow: boolean): boolean {
    if (rest === true || written === false) return true;
    return rest === false || written === true ? mayNarrow : this.#judge.accepts(rest, written);
  }

  #acceptsDependencies(reader: JsonShape, writer: JsonShape): boolean {
    const dependenciesOf = ({ keywords, isModern }: JsonShape): [string, JsonNode][] =>
      (isModern ? ['dependentRequired', 'dependentSchemas'] : ['dependencies']).flatMap((keyword) =>
        [...membersOf(keywords, keyword)].map(([name, one]): [string, JsonNode] => [
          `${isJsonArray(one)} ${name}`,
          one,
        ]),
      );
    const written = new Map(dependenciesOf(writer));
    return dependenciesOf(reader).every(([key, dependency]) => {
      const old = written.get(key);
      if (isJsonArray(dependency)) return new Set(namesIn(dependency)).isSubsetOf(new Set(namesIn(old)));
      return old !== undefined && this.#judge.accepts(this.#inner(reader, dependency), this.#inner(writer, old));
    });
  }

  /**
   * Returns the schema for a property that an object schema does not declare. A schema with `patternProperties` counts
   * as closed for the names that none of its patterns matches.
   */
  #restOfObject(shape: JsonShape, name: string): Rest {
    const patterns = membersOf(shape.keywords, 'patternProperties');
    this.#judge.search(patterns.size);
    for (const [pattern, schema] of patterns) if (matchesPattern(pattern, name)) return this.#inner(shape, schema);
    const additional = this.#rest(shape, 'additionalProperties');
    const rest = additional === true ? this.#rest(shape, 'unevaluatedProperties') : additional;
    return rest === true ? patterns.size === 0 : rest;
  }

  #elementsOf(shape: JsonShape): { all: JsonShape | undefined; tuple: readonly JsonShape[]; rest: Rest } {
    const { keywords, isModern } = shape;
    const items = keywords.get('items');
    const list = isModern && keywords.has('prefixItems') ? keywords.get('prefixItems') : items;
    const tuple = isJsonArray(list) ? list.map((schema) => this.#inner(shape, schema)) : [];
    const isRest = isModern && !isJsonArray(items) && (tuple.length > 0 || typeof items === 'boolean');
    const all = isRest || items === undefined || isJsonArray(items) ? undefined : this.#inner(shape, items);
    return { all, tuple, rest: this.#rest(shape, isRest ? 'items' : 'additionalItems') };
  }

  #rest(shape: JsonShape, keyword: string): Rest {
    const isUnevaluated = keyword.startsWith('unevaluated');
    const schema =
      isUnevaluated && !(shape.isModern && this.#judge.knowsUnevaluated) ? undefined : shape.keywords.get(keyword);
    if (!isJsonObject(schema)) return schema !== false;
    const rest = this.#inner(shape, schema);
    return (isUnevaluated && rest.kind === 'anything') || rest;
  }

  #hasDefault(shape: JsonShape): boolean {
    return shape.keywords.has('default') || this.#judge.shapes.resolved(shape).keywords.has('default');
  }

  #inner({ isModern }: JsonShape, schema: JsonNode): JsonShape {
    return this.#judge.shapes.of(schema, isModern);
  }
}
