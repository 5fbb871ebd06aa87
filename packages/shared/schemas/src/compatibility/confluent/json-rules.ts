/**
 * Decides whether Confluent's registry accepts a change to a JSON Schema. That registry compares keywords one by one
 * and skips several, so it accepts some changes that make existing records unreadable.
 *
 * Source: the behaviour of Confluent's Schema Registry 8.3.1.
 */
import { JsonReferences } from '../../json/json-references.ts';
import type { JsonSchema } from '../../json/json-schema.ts';
import { isJsonArray, type JsonNode } from '../../json/json-text.ts';
import { Comparisons } from '../comparisons.ts';
import type { Incompatibility } from '../incompatibility.ts';
import { JsonIdentity } from '../json-identity.ts';
import { numberOf } from '../json-limits.ts';
import { keyOfValue } from '../json-values.ts';
import { JsonContentRules } from './json-content-rules.ts';
import { type JsonShape, JsonShapes } from './json-shape.ts';

const REFUSED: readonly Incompatibility[] = [{ type: 'REFUSED', message: '', path: '' }];

/**
 * Maps each kind of schema to its upper-limit and lower-limit keywords. In a compatible change, an upper limit may only
 * be raised or removed, and a lower limit only lowered or removed.
 */
const LIMITS: Readonly<Record<string, readonly [upper: readonly string[], lower: readonly string[]]>> = {
  string: [['maxLength'], ['minLength']],
  number: [
    ['maximum', 'exclusiveMaximum'],
    ['minimum', 'exclusiveMinimum'],
  ],
  object: [['maxProperties'], ['minProperties']],
  array: [
    ['maxItems', 'maxContains'],
    ['minItems', 'minContains'],
  ],
};

export class ConfluentJsonRules {
  readonly #references = new JsonReferences();
  readonly #shapes = new JsonShapes(this.#references, new JsonIdentity(this.#references));
  readonly #comparisons = new Comparisons();
  readonly #content: JsonContentRules;
  /**
   * The writer's schemas that are being compared. Confluent's registry accepts a recursive use of such a schema without
   * comparing it again.
   */
  readonly #open = new Set<JsonShape>();

  /**
   * `knowsUnevaluated` says whether to honour `unevaluatedProperties` and `unevaluatedItems`. Whether Confluent's
   * registry honours them depends on the version of its JSON Schema library.
   */
  constructor(isLenient: boolean, knowsUnevaluated: boolean) {
    this.#content = new JsonContentRules({
      isLenient,
      knowsUnevaluated,
      shapes: this.#shapes,
      accepts: (reader, writer) => this.#accepts(reader, writer),
      search: (steps) => this.#comparisons.search(steps),
    });
  }

  /** @throws TooComplexError */
  accepts(reader: JsonSchema, writer: JsonSchema): boolean {
    this.#references.add(reader);
    this.#references.add(writer);
    const shapeOf = ({ root, draftNumber }: JsonSchema): JsonShape => this.#shapes.of(root, draftNumber >= 2019);
    return this.#accepts(shapeOf(reader), shapeOf(writer));
  }

  #accepts(givenReader: JsonShape, givenWriter: JsonShape): boolean {
    const reader = this.#shapes.resolved(givenReader);
    const writer = this.#shapes.resolved(givenWriter);
    if (reader.kind === 'anything' || writer.kind === 'nothing') return true;
    const isSameKind = kindOf(reader) === kindOf(writer);
    if (isSameKind && this.#open.has(writer)) return true;
    const compare = (): readonly Incompatibility[] =>
      (isSameKind ? this.#enter(reader, writer) : this.#acceptsOtherKind(reader, writer)) ? [] : REFUSED;
    return this.#comparisons.compare([reader, writer], compare).length === 0;
  }

  #acceptsOtherKind(reader: JsonShape, writer: JsonShape): boolean {
    const choices = reader.kind !== 'allOf' || reader.members?.length === 1 ? reader.members : undefined;
    if (choices?.some((choice) => this.#accepts(choice, writer))) return true;
    const demands = writer.kind === 'allOf' || writer.members?.length === 1 ? writer.members : undefined;
    if (demands?.some((demand) => this.#accepts(reader, demand))) return true;
    // Accept a type change between two Kafka Connect decimals, because different Connect versions write decimals with
    // different JSON types.
    return [reader, writer].every(({ keywords }) => keywords.get('connect.type') === 'bytes');
  }

  #enter(reader: JsonShape, writer: JsonShape): boolean {
    this.#open.add(writer);
    try {
      return keepsLimits(reader, writer) && this.#acceptsSameKind(reader, writer);
    } finally {
      this.#open.delete(writer);
    }
  }

  #acceptsSameKind(reader: JsonShape, writer: JsonShape): boolean {
    const both = (keyword: string) => [reader.keywords.get(keyword), writer.keywords.get(keyword)] as const;

    switch (kindOf(reader)) {
      case 'combination':
        return this.#acceptsCombination(reader, writer);
      case 'object':
        return this.#content.acceptsObject(reader, writer);
      case 'array':
        return this.#content.acceptsArray(reader, writer);
      case 'string': {
        const [pattern, written] = both('pattern');
        return pattern === undefined || pattern === written;
      }
      case 'number':
        return (reader.kind === 'number' || writer.kind === 'integer') && keepsFactor(...both('multipleOf'));
      case 'const':
        return new Set(both('const').map((value) => keyOfValue(value!))).size === 1;
      case 'enum': {
        const [values, written] = both('enum').map((list) => new Set(isJsonArray(list) ? list.map(keyOfValue) : []));
        return written!.isSubsetOf(values!);
      }
      case 'not': {
        const [excluded, written] = both('not');
        return this.#accepts(this.#shapes.of(written!, writer.isModern), this.#shapes.of(excluded!, reader.isModern));
      }
      default:
        return true;
    }
  }

  #acceptsCombination(reader: JsonShape, writer: JsonShape): boolean {
    const members = reader.members!;
    const written = writer.members!;
    const isWider =
      reader.kind === writer.kind ||
      reader.kind === 'anyOf' ||
      (written.length === 1 && (members.length === 1 || reader.kind === 'oneOf')) ||
      (members.length === 1 && writer.kind === 'allOf');
    if (!isWider) return false;
    if (members.length > written.length && reader.kind === 'allOf') return false;
    if (members.length < written.length && writer.kind !== 'allOf') return false;
    return this.#countPairs(members, written) === Math.min(members.length, written.length);
  }

  /**
   * Pairs each of the writer's members with a reader's member that accepts it, and uses each reader's member at most
   * once. Returns the largest possible number of pairs, which is the size of a maximum matching.
   */
  #countPairs(members: readonly JsonShape[], written: readonly JsonShape[]): number {
    const partners = new Map<number, number>();
    const pair = (index: number, tried: Set<number>): boolean => {
      // Most members keep their position in the list, so the search starts at the same position.
      for (let step = 0; step < members.length; step++) {
        const candidate = (index + step) % members.length;
        this.#comparisons.search(1);
        if (tried.has(candidate) || !this.#accepts(members[candidate]!, written[index]!)) continue;
        tried.add(candidate);
        const rival = partners.get(candidate);
        if (rival !== undefined && !pair(rival, tried)) continue;
        partners.set(candidate, index);
        return true;
      }
      return false;
    };
    return written.filter((_, index) => pair(index, new Set())).length;
  }
}

function kindOf({ kind, members }: JsonShape): string {
  if (members !== undefined) return 'combination';
  return kind === 'integer' ? 'number' : kind;
}

function keepsLimits(reader: JsonShape, writer: JsonShape): boolean {
  const kind = kindOf(reader);
  const [upper, lower] = Object.hasOwn(LIMITS, kind) ? LIMITS[kind]! : [[], []];
  const keeps = (keyword: string, sign: number): boolean => {
    const limit = limitOf(reader, keyword);
    const written = limitOf(writer, keyword);
    return limit === undefined || (written !== undefined && sign * limit >= sign * written);
  };
  return upper.every((keyword) => keeps(keyword, 1)) && lower.every((keyword) => keeps(keyword, -1));
}

function limitOf({ keywords, isModern }: JsonShape, keyword: string): number | undefined {
  const limit = numberOf(keywords.get(keyword));
  if (!isModern || !keyword.endsWith('Contains')) return limit;
  if (!keywords.has('contains')) return undefined;
  return keyword === 'minContains' ? (limit ?? 1) : limit;
}

/** Compares `multipleOf` as Confluent's registry does: if the factors differ, it looks only at their integer parts. */
function keepsFactor(readerFactor: JsonNode | undefined, writerFactor: JsonNode | undefined): boolean {
  const factor = numberOf(readerFactor);
  const written = numberOf(writerFactor);
  if (factor === undefined || factor === written) return true;
  if (written === undefined) return false;
  const whole = Math.trunc(factor);
  const writtenWhole = Math.trunc(written);
  return whole !== writtenWhole && writtenWhole !== 0 && writtenWhole % whole === 0;
}
