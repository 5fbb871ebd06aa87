/**
 * Converts a value to a date, a time or a timestamp. A plain number counts days for a date, and otherwise milliseconds.
 * A string is in ISO 8601, and in UTC unless it has an offset.
 */
import type { Schema } from '@skarab/connector';
import { TEMPORAL_TYPES } from './column-types.ts';

const DAY_NANOS = 86_400_000_000_000n;
/** A plain number beyond the year 9999 has another unit, such as microseconds. */
const MAX_PLAIN_NANOS = 2_932_897n * DAY_NANOS;
const MAX_LONG = 2n ** 63n - 1n;
/** Debezium represents infinity by a number near the limit of a long, whatever its unit. */
const INFINITE = 9_223_372_036_825_200_000n;
const ISO =
  /^([+-]\d{4,6}|\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?)?(?:Z|([+-])(\d\d):?(\d\d)?)?$/;

export function temporalConverter(
  type: string,
  schema: Schema | undefined,
  needsUnit: boolean,
): (value: unknown) => number | bigint | undefined {
  const [given = type, unitNanos = type === 'date' ? DAY_NANOS : 1_000_000n] = TEMPORAL_TYPES.get(schema?.name) ?? [];
  if ((given === 'time') !== (type === 'time')) return () => undefined;
  const [columnNanos, max] = type === 'date' ? [DAY_NANOS, 2n ** 31n - 1n] : [1000n, MAX_LONG];
  const hasUnit = TEMPORAL_TYPES.has(schema?.name);
  const assumesUnit = !needsUnit || (type === 'date' && schema === undefined);

  const nanosOf = (value: unknown): bigint | undefined => {
    if (hasUnit && type !== 'time') {
      if (value === 'infinity' || value === 2 ** 31 - 1 || (typeof value === 'bigint' && value >= INFINITE))
        return max * columnNanos;
      if (value === '-infinity' || value === -(2 ** 31) || (typeof value === 'bigint' && value <= -INFINITE))
        return -max * columnNanos;
    }
    if (typeof value === 'bigint' || Number.isSafeInteger(value)) {
      const nanos = BigInt(value as number) * unitNanos;
      return hasUnit || (assumesUnit && nanos < MAX_PLAIN_NANOS && nanos > -MAX_PLAIN_NANOS) ? nanos : undefined;
    }
    if (value instanceof Date) return BigInt(value.getTime()) * 1_000_000n;
    if (typeof value !== 'string') return undefined;
    return parseNanos(type === 'time' ? `1970-01-01T${value}` : value, type === 'timestamptz');
  };

  return (value) => {
    const nanos = nanosOf(value);
    if (nanos === undefined || nanos % columnNanos !== 0n) return undefined;
    const count = nanos / columnNanos;
    if (type === 'time' ? nanos < 0n || nanos >= DAY_NANOS : count > max || ~count > max) return undefined;
    return type === 'date' ? Number(count) : count;
  };
}

/** A column without a zone would lose an offset. */
function parseNanos(text: string, allowsOffset: boolean): bigint | undefined {
  const [, year, month, day, hour = 0, minute = 0, second = 0, fraction = '', sign, hours = 0, minutes = 0] =
    ISO.exec(text) ?? [];
  const date = new Date(0);
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
  const offset = (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes));
  if (date.getUTCMonth() !== Number(month) - 1 || Number(hour) > 23 || (offset !== 0 && !allowsOffset))
    return undefined;

  const seconds = date.getTime() / 1000 + 3600 * Number(hour) + 60 * (Number(minute) - offset) + Number(second);
  return BigInt(seconds) * 1_000_000_000n + BigInt(fraction.padEnd(9, '0'));
}
