/**
 * Converts a value to a primitive column type. It accepts the inputs that Iceberg's sink accepts, but only if the
 * column can hold the value exactly.
 */
import { Buffer } from 'node:buffer';
import { shortestFloat } from '@skarab/base/java';
import { isFields, jsonText } from '@skarab/connect-plugins/data';
import { Decimal, type Schema, WholeFloat } from '@skarab/connector';
import { TEMPORAL_TYPES, VARIABLE_DECIMAL } from './column-types.ts';
import { temporalConverter } from './temporal-converter.ts';
import { baseOf, parametersOf, type Scalar } from './types.ts';

/** Converts a value other than null. Returns undefined if it does not fit. */
export type ScalarConverter = (value: unknown) => Scalar | undefined;

const NUMBER = /^[+-]?\d{1,400}(\.\d{1,400})?(e[+-]?\d{1,3})?$/i;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

export function scalarConverter(type: string, schema: Schema | undefined, needsTimeUnit = false): ScalarConverter {
  if (schema?.name === VARIABLE_DECIMAL) {
    const convert = scalarConverter(type, undefined);
    return (struct) => {
      const { value, scale } = struct as { value: Uint8Array; scale: number };
      return convert(Decimal.fromBytes(value, scale));
    };
  }

  const [size, scale] = parametersOf(type);
  switch (baseOf(type)) {
    case 'boolean':
      return toBoolean;
    case 'int':
      return (value) => keepIf(typeof value === 'number' ? value : Number(unscaledOf(value, 0)), isInt);
    case 'long':
      return (value) => (mayBeRounded(value) ? undefined : keepIf(unscaledOf(value, 0), isLong));
    case 'float':
      return toFloat;
    case 'double':
      return toDouble;
    case 'decimal': {
      const limit = 10n ** BigInt(size);
      return (value) =>
        mayBeRounded(value)
          ? undefined
          : keepIf(unscaledOf(value, scale), (digits) => digits < limit && digits > -limit);
    }
    case 'string':
      // The number of days or microseconds would be meaningless in a string.
      if (TEMPORAL_TYPES.get(schema?.name)?.[1] !== undefined) return () => undefined;
      return (value) => keepIf(toText(value, schema), isWellFormed);
    case 'uuid':
      return (value) =>
        typeof value === 'string' && UUID.test(value) ? Buffer.from(value.replaceAll('-', ''), 'hex') : undefined;
    case 'binary':
      return toBytes;
    case 'fixed':
      return (value) => keepIf(toBytes(value), ({ length }) => length === size);
    default:
      return temporalConverter(type, schema, needsTimeUnit);
  }
}

const keepIf = <Value>(value: Value | undefined, fits: (value: Value) => boolean): Value | undefined =>
  value !== undefined && fits(value) ? value : undefined;
const isInt = (value: number): boolean => (value | 0) === value;
const isLong = (value: bigint): boolean => BigInt.asIntN(64, value) === value;
const isWellFormed = (text: string): boolean => text.isWellFormed();

/** A converter reads a JSON fraction as a double, which keeps only 15 digits for certain. */
const mayBeRounded = (value: unknown): boolean =>
  (typeof value === 'number' ? !Number.isSafeInteger(value) : value instanceof WholeFloat) &&
  Number(Number(value).toPrecision(15)) !== Number(value);

function toBoolean(value: unknown): boolean | undefined {
  if (typeof value === 'boolean') return value;
  return typeof value === 'string' && /^(true|false)$/i.test(value) ? value.length === 4 : undefined;
}

function decimalOf(value: unknown): Decimal | undefined {
  if (value instanceof Decimal) return Math.abs(value.scale) > 20_000 ? undefined : value;
  const text = typeof value !== 'object' || value instanceof WholeFloat ? String(value) : '';
  return NUMBER.test(text) ? Decimal.parse(text) : undefined;
}

function unscaledOf(value: unknown, scale: number): bigint | undefined {
  if (scale === 0 && (typeof value === 'bigint' || Number.isSafeInteger(value))) return BigInt(value as number);
  const decimal = decimalOf(value);
  if (
    decimal === undefined ||
    (decimal.scale > scale && decimal.unscaled % 10n ** BigInt(decimal.scale - scale) !== 0n)
  )
    return undefined;
  return decimal.withScale(scale).unscaled;
}

/** A decimal number fits a floating-point column if it prints as the same number. */
function toDouble(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  if (value instanceof WholeFloat || value === 'NaN' || value === 'Infinity' || value === '-Infinity')
    return Number(value);
  const decimal = decimalOf(value);
  return decimal && keepIf(Number(String(decimal)), (double) => unscaledOf(double, decimal.scale) === decimal.unscaled);
}

function toFloat(value: unknown): number | undefined {
  const double = toDouble(value);
  if (double === undefined) return undefined;
  const float = Math.fround(double);
  return Object.is(float, double) || (Number.isFinite(float) && shortestFloat(float) === double) ? float : undefined;
}

function toText(value: unknown, schema: Schema | undefined): string | undefined {
  if (typeof value === 'string') return value;
  if (value instanceof Decimal) return value.toPlainString();
  if (typeof value !== 'object' || value instanceof WholeFloat) return String(value);
  if (!isFields(value) && !Array.isArray(value) && !(value instanceof Map)) return undefined;
  return jsonText({ schema, value }, { decimalFormat: 'numeric', replacesNullWithDefault: false });
}

function toBytes(value: unknown): Uint8Array | undefined {
  // Copy the bytes, because they may be a view of a whole fetch response.
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (typeof value !== 'string') return undefined;
  return keepIf(
    Buffer.from(value, 'base64'),
    (bytes) => bytes.toString('base64') === value.padEnd(4 * Math.ceil(value.length / 4), '='),
  );
}
