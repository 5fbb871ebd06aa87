/**
 * JavaScript values of Avro types.
 *
 * | Avro | JavaScript |
 * | --- | --- |
 * | int, float, double | number |
 * | long | number, or bigint beyond 2^53 |
 * | bytes, fixed | Buffer; any Uint8Array can be written |
 * | record, map | object |
 * | union | the value of its branch; if several branches are records or maps, the values of those branches are wrapped: `{ 'com.acme.Card': { … } }`. A writer may name any branch in this way |
 */
import { Buffer } from 'node:buffer';
import { type AvroSchema, type AvroType, type AvroUnion, avroTypeName } from '@skarab/schemas';
import { type LogicalTypes, logicalTypeOf } from './logical-types.ts';

export type Fields = Readonly<Record<string, unknown>>;

const MIN_LONG = -(2n ** 63n);
const MAX_LONG = 2n ** 63n - 1n;

/**
 * Whether a value can be written as a record or map. Arrays, Maps and Dates cannot: their content is not in their
 * properties, so they would be written as empty.
 */
export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !(Symbol.iterator in value) && !(value instanceof Date);
}

/** Whether the schema is plain `bytes`. Such values are written without their length, as all other clients do. */
export function isBytes({ root }: AvroSchema): boolean {
  return root.type === 'bytes' && !root.properties.has('logicalType');
}

/**
 * Returns whether record and map values in this union must be wrapped in an object that names their branch. This is the
 * case if the union has several record or map branches.
 */
export function isWrapped({ branches }: AvroUnion): boolean {
  return branches.filter(isObject).length > 1;
}

export function isObject({ type }: AvroType): boolean {
  return type === 'record' || type === 'map';
}

/** Whether a value is a string that UTF-8 can encode, which excludes strings with an unpaired surrogate. */
export function isText(value: unknown): boolean {
  return typeof value === 'string' && value.isWellFormed();
}

export function isInt(value: unknown): boolean {
  return typeof value === 'number' && (value | 0) === value;
}

export function isLong(value: unknown): boolean {
  if (typeof value === 'bigint') return value >= MIN_LONG && value <= MAX_LONG;
  return typeof value === 'number' && Number.isSafeInteger(value);
}

/** Whether a value is a number that does not overflow to infinity as a 32-bit float. */
export function isFloat(value: unknown): boolean {
  return typeof value === 'number' && Number.isFinite(value) === Number.isFinite(Math.fround(value));
}

export function setField(fields: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== '__proto__') fields[name] = value;
  else Object.defineProperty(fields, name, { value, enumerable: true, configurable: true, writable: true });
}

/** Returns a field of a record. Properties that all objects inherit, such as `constructor`, don't count as fields. */
export function fieldOf(record: Fields, name: string): unknown {
  return name in Object.prototype && !Object.hasOwn(record, name) ? undefined : record[name];
}

/**
 * Returns the index of the union branch that a wrapped value such as `{ float: 1.5 }` names. Returns -1 if the value
 * does not name a branch.
 */
export function namedBranchOf(union: AvroUnion, value: unknown): number {
  const [name, other] = isFields(value) ? Object.keys(value) : [];
  if (name === undefined || other !== undefined) return -1;
  // If the union has only one record or map, the values of that branch are not wrapped. So the name may be a field of
  // the record or a key of the map, and not a branch name.
  const hasKey = (branch: AvroType): boolean =>
    branch.type === 'map' || (branch.type === 'record' && branch.fields.some((field) => field.name === name));
  if (!isWrapped(union) && union.branches.some(hasKey)) return -1;
  return union.branches.findIndex((branch) => avroTypeName(branch) === name);
}

/**
 * Chooses the union branch for a value that does not name its branch. The first branch that preserves the value is
 * preferred. If there is none, the branch that loses the least precision is chosen. Returns -1 if no branch accepts the
 * value.
 */
export function branchOf(union: AvroUnion, value: unknown, logicalTypes: LogicalTypes): number {
  const wrapped = isWrapped(union);
  let best = -1;
  for (const [index, branch] of union.branches.entries()) {
    if ((wrapped && isObject(branch)) || mismatch(branch, value, logicalTypes) !== undefined) continue;
    if (isKeptBy(branch, value, logicalTypes)) return index;
    // Prefer any other branch to a float, which would round the value.
    if (best < 0 || union.branches[best]!.type === 'float') best = index;
  }
  return best;
}

/** Returns whether a value that the type accepts would be read back unchanged. */
function isKeptBy(type: AvroType, value: unknown, logicalTypes: LogicalTypes): boolean {
  const logical = logicalTypeOf(type, logicalTypes);
  if (logical === undefined) return type.type !== 'float' || Object.is(Math.fround(value as number), value);
  const raw = logical.toAvro(value, type);
  const read = logical.fromAvro(raw instanceof Uint8Array ? Buffer.from(raw) : raw, type);
  return typeof read === 'object' ? raw !== value && JSON.stringify(read) === JSON.stringify(value) : read === value;
}

/**
 * Checks a value against a type. Returns the path and the reason of the mismatch, or undefined if the value is valid.
 */
export function mismatch(
  type: AvroType,
  value: unknown,
  logicalTypes: LogicalTypes,
  path = 'the value',
): string | undefined {
  const logical = logicalTypeOf(type, logicalTypes);
  const plain = logical === undefined ? value : logical.toAvro(value, type);
  const isValid = (ok: boolean): string | undefined =>
    ok ? undefined : `${path} is not ${nameOf(type)}: ${show(value)}${adviceFor(type, value)}`;

  switch (type.type) {
    case 'null':
      return isValid(plain == null);
    case 'boolean':
      return isValid(typeof plain === 'boolean');
    case 'string':
      return isValid(isText(plain));
    case 'int':
      return isValid(isInt(plain));
    case 'long':
      return isValid(isLong(plain));
    case 'float':
      return isValid(isFloat(plain));
    case 'double':
      return isValid(typeof plain === 'number');
    case 'bytes':
      return isValid(plain instanceof Uint8Array);
    case 'fixed':
      return isValid(plain instanceof Uint8Array && plain.length === type.size);
    case 'enum':
      return isValid(typeof plain === 'string' && type.symbols.includes(plain));
    case 'array':
      if (!Array.isArray(plain)) return isValid(false);
      return first(plain.entries(), ([i, item]) => mismatch(type.items, item, logicalTypes, `${path}[${i}]`));
    case 'map':
      if (!isFields(plain)) return isValid(false);
      return first(Object.entries(plain), ([key, item]) => mismatch(type.values, item, logicalTypes, `${path}.${key}`));
    case 'record':
      if (!isFields(plain)) return isValid(false);
      return first(type.fields, ({ name, type: fieldType, default: fallback }) =>
        fieldOf(plain, name) === undefined && fallback !== undefined
          ? undefined
          : mismatch(fieldType, fieldOf(plain, name), logicalTypes, `${path}.${name}`),
      );
    case 'union':
      return unionMismatch(type, plain, logicalTypes, path);
  }
}

function unionMismatch(type: AvroUnion, value: unknown, logicalTypes: LogicalTypes, path: string): string | undefined {
  const named = type.branches[namedBranchOf(type, value)];
  if (named !== undefined) {
    const name = avroTypeName(named);
    return mismatch(named, (value as Fields)[name], logicalTypes, `${path}.${name}`);
  }
  if (branchOf(type, value, logicalTypes) >= 0) return undefined;
  if (isFields(value) && isWrapped(type)) {
    const names = type.branches.filter(isObject).map(avroTypeName);
    return `${path} could have several types: wrap it as { '${names[0]}': … }, with one of ${names.join(', ')}`;
  }
  // If the union has only one type besides null, that type gives a more precise reason.
  const others = type.branches.filter((other) => other.type !== 'null');
  if (others.length === 1 && value != null) return mismatch(others[0]!, value, logicalTypes, path);
  return `${path} is not one of ${type.branches.map(avroTypeName).join(', ')}: ${show(value)}`;
}

function first<T>(items: Iterable<T>, check: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const found = check(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

function adviceFor(type: AvroType, value: unknown): string {
  return value instanceof Date && nameOf(type) === 'int (date)' ? '; a date must be midnight in UTC' : '';
}

function nameOf(type: AvroType): string {
  const logical = type.type === 'union' ? undefined : type.properties.get('logicalType');
  return typeof logical === 'string' ? `${avroTypeName(type)} (${logical})` : avroTypeName(type);
}

function show(value: unknown): string {
  if (value instanceof Map || value instanceof Set) return `a ${value.constructor.name}, not a plain object`;
  const text = typeof value === 'bigint' ? `${value}n` : (JSON.stringify(value, withoutBigints) ?? String(value));
  return text.length > 80 ? `${text.slice(0, 80)}…` : text;
}

function withoutBigints(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}
