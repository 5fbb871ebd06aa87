/**
 * Keywords of JSON Schema that limit a number or a length.
 */
import { isJsonArray, isJsonObject, type JsonNode, JsonNumber, type JsonObject } from '../json/json-text.ts';
import { type JsonType, valuesOf } from './json-values.ts';

interface Limit {
  readonly value: number;
  /** True if `value` itself is not allowed. */
  readonly isExclusive: boolean;
}

interface LimitKeyword {
  readonly keyword: string;
  readonly type: 'string' | 'array' | 'object' | 'number';
  readonly isUpper: boolean;
  /** The keyword for an exclusive limit. It holds a number, or in older drafts a boolean that modifies `keyword`. */
  readonly exclusive?: string;
}

const LIMITS: readonly LimitKeyword[] = [
  { keyword: 'maxLength', type: 'string', isUpper: true },
  { keyword: 'minLength', type: 'string', isUpper: false },
  { keyword: 'maxItems', type: 'array', isUpper: true },
  { keyword: 'minItems', type: 'array', isUpper: false },
  { keyword: 'maxProperties', type: 'object', isUpper: true },
  { keyword: 'minProperties', type: 'object', isUpper: false },
  { keyword: 'maximum', type: 'number', isUpper: true, exclusive: 'exclusiveMaximum' },
  { keyword: 'minimum', type: 'number', isUpper: false, exclusive: 'exclusiveMinimum' },
];

export interface StricterLimit {
  readonly type: string;
  readonly keyword: string;
}

/**
 * Reports each of the reader's limits that the writer's schemas do not guarantee. `types` are the JSON types that the
 * writer allows.
 */
export function compareLimits(
  reader: JsonObject,
  parts: readonly JsonObject[],
  types: ReadonlySet<JsonType>,
): readonly StricterLimit[] {
  const hasNumbers = types.has('integer') || types.has('fraction');
  const found: StricterLimit[] = hasNumbers ? [...compareMultiples(reader, parts, types)] : [];
  for (const limit of LIMITS) {
    if (!(limit.type === 'number' ? hasNumbers : types.has(limit.type))) continue;
    const round = (one: Limit): Limit => (types.has('fraction') ? one : nextInteger(one, limit.isUpper));
    const written = limitOf(parts, limit);
    for (const declared of declaredLimits(reader, limit))
      if (isTrivial(declared, limit)) continue;
      else if (written === undefined || !isWithin(round(written), round(declared), limit.isUpper))
        found.push(describe(limit, declared, written));
  }
  return found;
}

/** A lower limit of zero on a length restricts nothing. */
function isTrivial({ value }: Limit, { type, isUpper }: LimitKeyword): boolean {
  return value <= 0 && !isUpper && type !== 'number';
}

function describe({ keyword, exclusive, isUpper }: LimitKeyword, { isExclusive }: Limit, written?: Limit) {
  const name = (isExclusive ? 'EXCLUSIVE_' : '') + keyword.replace(/[A-Z]/, '_$&').toUpperCase();
  return {
    type: `${name}_${written === undefined ? 'ADDED' : isUpper ? 'DECREASED' : 'INCREASED'}`,
    keyword: isExclusive ? exclusive! : keyword,
  };
}

function compareMultiples(
  reader: JsonObject,
  parts: readonly JsonObject[],
  types: ReadonlySet<JsonType>,
): readonly StricterLimit[] {
  const factor = numberOf(reader.get('multipleOf'));
  if (factor === undefined) return [];
  const written = parts.map((part) => numberOf(part.get('multipleOf'))).filter((value) => value !== undefined);
  const values = parts.flatMap((part) => valuesOf(part) ?? []).map(numberOf);
  const listed = values.filter((value) => value !== undefined);
  const isMultiple = (value: number): boolean => Number.isInteger(Number((value / factor).toPrecision(15)));
  if (written.some(isMultiple) || (listed.length > 0 && listed.every(isMultiple))) return [];
  if (!types.has('fraction') && isMultiple(1)) return [];
  return [{ type: written.length === 0 ? 'MULTIPLE_OF_ADDED' : 'MULTIPLE_OF_CHANGED', keyword: 'multipleOf' }];
}

/** Converts a limit to the equivalent inclusive limit for integers. For example, `< 5` becomes `<= 4`. */
function nextInteger({ value, isExclusive }: Limit, isUpper: boolean): Limit {
  const rounded = isUpper ? Math.floor(value) : Math.ceil(value);
  const beyond = isExclusive && rounded === value ? (isUpper ? -1 : 1) : 0;
  return { value: rounded + beyond, isExclusive: false };
}

/** Returns the strictest limit among several schemas that all apply to the same value. */
function limitOf(schemas: readonly JsonObject[], limit: LimitKeyword): Limit | undefined {
  const limits = schemas.flatMap((schema) => [...declaredLimits(schema, limit), ...impliedLimits(schema, limit)]);
  return limits.reduce<Limit | undefined>(
    (strictest, next) => (strictest === undefined || isWithin(next, strictest, limit.isUpper) ? next : strictest),
    undefined,
  );
}

/** Returns whether the limit `inner` is at least as strict as the limit `outer`. */
function isWithin(inner: Limit, outer: Limit, isUpper: boolean): boolean {
  if (inner.value === outer.value) return inner.isExclusive || !outer.isExclusive;
  return isUpper ? inner.value < outer.value : inner.value > outer.value;
}

export function numberOf(node: JsonNode | undefined): number | undefined {
  return node instanceof JsonNumber ? Number(node.text) : undefined;
}

function declaredLimits(schema: JsonObject, { keyword, exclusive = '' }: LimitKeyword): readonly Limit[] {
  const limits: Limit[] = [];
  const value = numberOf(schema.get(keyword));
  if (value !== undefined) limits.push({ value, isExclusive: schema.get(exclusive) === true });
  const beyond = numberOf(schema.get(exclusive));
  if (beyond !== undefined) limits.push({ value: beyond, isExclusive: true });
  return limits;
}

/**
 * Returns the limits that follow from `enum` and `const`, from required properties, and from objects that forbid
 * additional properties.
 */
function impliedLimits(schema: JsonObject, { keyword, isUpper }: LimitKeyword): readonly Limit[] {
  const sizes = valuesOf(schema)
    ?.map((value) => measure(value, keyword))
    .filter((size) => size !== undefined);
  if (sizes !== undefined && sizes.length > 0)
    return [{ value: sizes.reduce((a, b) => (isUpper ? Math.max(a, b) : Math.min(a, b))), isExclusive: false }];
  const required = schema.get('required');
  if (keyword === 'minProperties' && isJsonArray(required))
    return [{ value: new Set(required).size, isExclusive: false }];
  const properties = schema.get('properties');
  if (keyword === 'maxProperties' && schema.get('additionalProperties') === false && !schema.has('patternProperties'))
    return [{ value: isJsonObject(properties) ? properties.size : 0, isExclusive: false }];
  return [];
}

function measure(value: JsonNode, keyword: string): number | undefined {
  if (typeof value === 'string' && keyword.endsWith('Length')) return [...value].length;
  if (isJsonArray(value) && keyword.endsWith('Items')) return value.length;
  if (isJsonObject(value) && keyword.endsWith('Properties')) return value.size;
  return keyword.endsWith('imum') ? numberOf(value) : undefined;
}
