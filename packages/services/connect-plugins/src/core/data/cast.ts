/** Converts between primitive types like Java's casts, including their silent overflow and truncation. */

import { shortestFloat } from '@skarab/base/java';
import { type Data, DataError, Decimal, WholeFloat } from '@skarab/connector';
import { temporalText } from './header-text.ts';
import { javaText } from './java-text.ts';
import { kindOf, timeMsOf } from './values.ts';

export const CAST_TYPES = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string'] as const;
export type CastType = (typeof CAST_TYPES)[number];

const INTEGER = /^[+-]?\d{1,100}$/;
const FLOAT = /^[+-]?(?:NaN$|Infinity$|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?=[fFdD]?$))/;

/**
 * Converts a float to an integer as Java does: it truncates, clamps to the range of an int or long, and maps NaN to 0.
 */
function saturated(value: number, bits: 32 | 64): bigint {
  if (Number.isNaN(value)) return 0n;
  const limit = 2 ** (bits - 1);
  return value >= limit ? BigInt(limit) - 1n : BigInt(Math.trunc(Math.max(value, -limit)));
}

function wholePart(value: Decimal): bigint {
  return BigInt(value.toPlainString().replace(/\..*/, ''));
}

function toInteger({ schema, value }: Data, bits: number): bigint {
  if (typeof value === 'string') {
    if (INTEGER.test(value) && BigInt.asIntN(bits, BigInt(value)) === BigInt(value)) return BigInt(value);
    throw new DataError(`The string is not an integer of ${bits} bits`);
  }
  if (value instanceof Decimal) return BigInt.asIntN(bits, wholePart(value));
  const isFloat =
    schema?.type.startsWith('float') ||
    value instanceof WholeFloat ||
    (typeof value === 'number' && !Number.isSafeInteger(value));
  return BigInt.asIntN(bits, isFloat ? saturated(Number(value), bits === 64 ? 64 : 32) : BigInt(value as number));
}

function toDouble({ schema, value }: Data): number {
  if (typeof value !== 'string') return schema?.type === 'float32' ? Math.fround(value as number) : Number(value);
  const text = FLOAT.exec(value.trim())?.[0];
  if (text === undefined) throw new DataError('The string is not a number');
  return Number(text);
}

/**
 * Casts a value to `type`, in the representation used for values with a schema.
 *
 * @throws DataError, which does not quote the value.
 */
export function cast(data: Data, type: CastType): unknown {
  const { schema, value } = data;
  if (value === null) return null;

  const isPrimitive =
    typeof value !== 'object' || value instanceof WholeFloat || (value instanceof Decimal && schema !== undefined);
  if (!isPrimitive && !(value instanceof Uint8Array && type === 'string'))
    throw new DataError(
      `Cast transformation does not support casting from ${schema?.type ?? kindOf(value)} to ${type}`,
    );

  switch (type) {
    case 'string': {
      const timeMs = timeMsOf(schema, value);
      return timeMs === undefined ? javaText(data) : temporalText(timeMs);
    }
    case 'boolean':
      return typeof value === 'string' ? value.toLowerCase() === 'true' : toInteger(data, 64) !== 0n;
    case 'float32':
      return Math.fround(toDouble(data));
    case 'float64':
      return toDouble(data);
    case 'int64':
      return toInteger(data, 64);
    default:
      return Number(toInteger(data, Number(type.slice('int'.length))));
  }
}

/** Like `cast`, for a value without a schema. */
export function castSchemaless(value: unknown, type: CastType): unknown {
  const result = cast({ value }, type);
  if (typeof result === 'bigint') return Number.isSafeInteger(Number(result)) ? Number(result) : result;
  if (typeof result !== 'number' || !type.startsWith('float')) return result;
  return WholeFloat.orNumber(type === 'float32' ? shortestFloat(result) : result);
}
