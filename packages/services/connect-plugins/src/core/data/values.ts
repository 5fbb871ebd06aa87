/** Small operations on the values of Connect's data model. */
import { Buffer } from 'node:buffer';
import { DataError, Decimal, LogicalType, type Schema, WholeFloat } from '@skarab/connector';

export const DAY_MS = 86_400_000;
/** The maximum nesting of arrays and objects. It equals Jackson's limit, and prevents stack overflows. */
export const MAX_DEPTH = 1000;

/** A struct, or an object without a schema. */
export type Fields = Record<string, unknown>;

/** Returns whether a value is a struct or an object without a schema. */
export function isFields(value: unknown): value is Fields {
  if (typeof value !== 'object' || value === null) return false;
  if (Object.getPrototypeOf(value) === Object.prototype) return true;
  return ![Array, Map, Uint8Array, Date, Decimal, WholeFloat as unknown as typeof Object].some(
    (kind) => value instanceof kind,
  );
}

/** Returns a field's value, or null if it is missing. Inherited properties such as `constructor` count as missing. */
export function fieldOf(fields: Fields, name: string): unknown {
  return Object.hasOwn(fields, name) ? (fields[name] ?? null) : null;
}

/** Sets a field as an own property, even if its name is `__proto__`. */
export function setField(fields: Fields, name: string, value: unknown): void {
  if (name !== '__proto__') fields[name] = value;
  else Object.defineProperty(fields, name, { value, enumerable: true, writable: true, configurable: true });
}

/** Returns the bytes as a Buffer, without copying them. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Returns the milliseconds since the epoch of a date, a time or a timestamp, and undefined for any other value. */
export function timeMsOf(schema: Schema | undefined, value: unknown): number | undefined {
  if (value instanceof Date) return value.getTime();
  if (schema?.name === LogicalType.date) return Number(value) * DAY_MS;
  return schema?.name === LogicalType.time || schema?.name === LogicalType.timestamp ? Number(value) : undefined;
}

/**
 * Returns the scale of a decimal's schema.
 *
 * @throws DataError
 */
export function scaleOf(schema: Schema): number {
  const text = schema.parameters?.['scale'];
  if (text === undefined) throw new DataError('Invalid Decimal schema: scale parameter not found.');
  if (!/^[+-]?\d{1,9}$/.test(text)) throw new DataError(`Invalid scale parameter found in Decimal schema: ${text}`);
  return Number(text);
}

/**
 * Returns the unscaled value of a decimal as bytes.
 *
 * @throws DataError if its scale differs from the schema's `scale`.
 */
export function decimalBytes(value: Decimal, scale: number): Buffer {
  if (value.scale === scale) return value.toBytes();
  throw new DataError(
    `Decimal value has mismatching scale for given Decimal schema. Schema has scale ${scale}, value has scale ${value.scale}.`,
  );
}

/** Returns the name of a value's type, for error messages that must not quote the value itself. */
export function kindOf(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (typeof value !== 'object') return typeof value;
  return isFields(value) ? 'object' : value.constructor.name;
}

const isIntegerBelow =
  (limit: number) =>
  (value: unknown): boolean =>
    Number.isInteger(value) && (value as number) >= -limit && (value as number) < limit;

const FITS: Readonly<Record<Schema['type'], (value: unknown) => boolean>> = {
  int8: isIntegerBelow(2 ** 7),
  int16: isIntegerBelow(2 ** 15),
  int32: isIntegerBelow(2 ** 31),
  int64: (value) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value,
  float32: (value) => typeof value === 'number',
  float64: (value) => typeof value === 'number',
  boolean: (value) => typeof value === 'boolean',
  string: (value) => typeof value === 'string',
  bytes: (value) => value instanceof Uint8Array,
  array: Array.isArray,
  map: (value) => value instanceof Map,
  struct: isFields,
};

/**
 * Returns a predicate that checks the type and range of a non-null value. It does not check nested elements or fields.
 */
export function typeCheckOf(schema: Schema): (value: unknown) => boolean {
  return schema.name === LogicalType.decimal ? (value) => value instanceof Decimal : FITS[schema.type];
}

/** Returns the error for a value that failed its type check. `field` is the name of the field that holds it. */
export function invalidType(schema: Schema, value: unknown, field?: string): DataError {
  const type = schema.name === LogicalType.decimal ? 'Decimal' : schema.type.toUpperCase();
  return new DataError(`Invalid type for ${type}: ${kindOf(value)}${inField(field)}`);
}

/** Returns a suffix such as ` (field "id")` for an error message, or '' if there is no field. */
export function inField(field: string | undefined): string {
  return field === undefined ? '' : ` (field "${field}")`;
}
