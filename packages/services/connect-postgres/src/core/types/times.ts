/** Mappings for date, time and timestamp types, in each `time.precision.mode`. */
import { DataError, type Schema, schemaOf } from '@skarab/connector';
import type { SourceSettings } from '../settings.ts';
import {
  type DateTimeFields,
  epochDays,
  epochMicros,
  isoDate,
  isoTime,
  microsOfDay,
  parseDateTime,
} from './calendar.ts';
import { type ColumnType, debezium, OPTIONAL, type TypeMapper } from './column-type.ts';

const INT64_LIMITS = [-(2n ** 63n), 2n ** 63n - 1n] as const;
/** The millisecond values that PostgreSQL's JDBC driver uses for -infinity and infinity. */
const JDBC_INFINITE_MS = [-9_223_372_036_832_400_000n, 9_223_372_036_825_200_000n] as const;
const JDBC_INFINITE_TEXTS = ['-292275055-05-16T23:00:00Z', '+292278994-08-16T23:00:00Z'] as const;
const INFINITE_TEXTS = ['-infinity', 'infinity'] as const;

/** Returns the number of fractional second digits for the type modifier of a time, timestamp or interval. */
export const precisionOf = (modifier: number): number => Math.min(modifier & 0xffff, 6);

/**
 * Builds the mapping for a date or time type. `infinite` has the values for -infinity and infinity, if the type
 * supports them.
 */
function temporalType(
  schema: Schema,
  convert: (moment: DateTimeFields) => unknown,
  infinite?: readonly [unknown, unknown],
): ColumnType {
  if (infinite === undefined) return { schema, parse: (text) => convert(parseDateTime(text)), zero: '00:00:00' };
  const parse = (text: string): unknown =>
    text.endsWith('y') ? infinite[text[0] === '-' ? 0 : 1] : convert(parseDateTime(text));
  return { schema, parse, zero: '1970-01-01' };
}

const int8 = schemaOf.int8(OPTIONAL);
const int32 = schemaOf.int32(OPTIONAL);
const string = schemaOf.string(OPTIONAL);
const DATE_FIELDS = { year: int32, month: int8, day: int8 };
const TIME_FIELDS = { hour: int8, minute: int8, second: int8, nanos: int32 };

function structured(name: string, fields: Record<string, Schema>, modifier: number): ColumnType {
  const precision = precisionOf(modifier);
  const pick = (all: Record<string, unknown>) =>
    Object.fromEntries(Object.keys(fields).map((field) => [field, all[field] ?? null]));
  const special = (specialValue: string) => pick({ specialValue, precision });
  return temporalType(
    schemaOf.struct(fields, debezium(`time.Structured${name}`)),
    (moment) => pick({ ...moment, nanos: moment.micros * 1000, zoneId: 'Z', precision }),
    'specialValue' in fields ? [special('NEGATIVE_INFINITY'), special('POSITIVE_INFINITY')] : undefined,
  );
}

function modeOf(settings: SourceSettings, modifier: number) {
  const mode = settings['time.precision.mode'];
  if (mode !== 'adaptive' && mode !== 'adaptive_time_microseconds') return mode;
  return precisionOf(modifier) <= 3 ? 'milliseconds' : 'microseconds';
}

export const date: TypeMapper = (modifier, { 'time.precision.mode': mode }) => {
  if (mode === 'structured') return structured('Date', { ...DATE_FIELDS, specialValue: string }, modifier);
  if (mode === 'isostring')
    return temporalType(schemaOf.string(debezium('time.IsoDate')), (moment) => `${isoDate(moment)}Z`, INFINITE_TEXTS);
  return temporalType(mode === 'connect' ? schemaOf.date() : schemaOf.int32(debezium('time.Date')), epochDays, [
    -(2 ** 31),
    2 ** 31 - 1,
  ]);
};

export const time: TypeMapper = (modifier, settings) => {
  const millis = (moment: DateTimeFields): number => Math.floor(microsOfDay(moment) / 1000);
  switch (modeOf(settings, settings['time.precision.mode'] === 'adaptive' ? modifier : -1)) {
    case 'structured':
      return structured('Time', { ...TIME_FIELDS, precision: int32 }, modifier);
    case 'isostring':
      return temporalType(schemaOf.string(debezium('time.IsoTime')), (moment) => `${isoTime(microsOfDay(moment))}Z`);
    case 'connect':
      return temporalType(schemaOf.time(), millis);
    case 'milliseconds':
      return temporalType(schemaOf.int32(debezium('time.Time')), millis);
    case 'microseconds':
      return temporalType(schemaOf.int64(debezium('time.MicroTime')), (moment) => BigInt(microsOfDay(moment)));
    case 'nanoseconds':
      return temporalType(schemaOf.int64(debezium('time.NanoTime')), (moment) => BigInt(microsOfDay(moment) * 1000));
  }
};

export const timetz: TypeMapper = (modifier, settings) => {
  if (settings['time.precision.mode'] === 'structured')
    return structured('ZonedTime', { ...TIME_FIELDS, offsetSeconds: int32, precision: int32 }, modifier);
  return temporalType(schemaOf.string(debezium('time.ZonedTime')), (moment) =>
    moment.hour === 24 && moment.offsetSeconds === 0
      ? '24:00:00Z'
      : `${isoTime(microsOfDay(moment) - moment.offsetSeconds * 1e6)}Z`,
  );
};

const epochMillis = (moment: DateTimeFields): bigint =>
  BigInt(epochDays(moment)) * 86_400_000n + BigInt(Math.floor(microsOfDay(moment) / 1000));

function checkedInt64(value: bigint): bigint {
  if (value < INT64_LIMITS[0] || value > INT64_LIMITS[1])
    throw new DataError('A timestamp does not fit 64 bits. Choose another time.precision.mode');
  return value;
}

const isoTimestamp = (digits: number) => (moment: DateTimeFields) =>
  `${isoDate(moment)}T${isoTime(microsOfDay(moment), digits)}Z`;

export const timestamp: TypeMapper = (modifier, settings) => {
  switch (modeOf(settings, modifier)) {
    case 'structured':
      return structured(
        'Timestamp',
        { ...DATE_FIELDS, ...TIME_FIELDS, specialValue: string, precision: int32 },
        modifier,
      );
    case 'isostring':
      return temporalType(schemaOf.string(debezium('time.IsoTimestamp')), isoTimestamp(0), JDBC_INFINITE_TEXTS);
    case 'connect':
      return temporalType(schemaOf.timestamp(), epochMillis, JDBC_INFINITE_MS);
    case 'milliseconds':
      return temporalType(schemaOf.int64(debezium('time.Timestamp')), epochMillis, JDBC_INFINITE_MS);
    case 'microseconds':
      return temporalType(
        schemaOf.int64(debezium('time.MicroTimestamp')),
        (moment) => checkedInt64(epochMicros(moment)),
        INT64_LIMITS,
      );
    case 'nanoseconds':
      return temporalType(
        schemaOf.int64(debezium('time.NanoTimestamp')),
        (moment) => checkedInt64(epochMicros(moment) * 1000n),
        INT64_LIMITS,
      );
  }
};

/** Maps `timestamptz`. Values arrive in UTC, because every connection sets that time zone. */
export const timestamptz: TypeMapper = (modifier, settings) => {
  const fields = {
    ...DATE_FIELDS,
    ...TIME_FIELDS,
    offsetSeconds: int32,
    zoneId: string,
    specialValue: string,
    precision: int32,
  };
  if (settings['time.precision.mode'] === 'structured') return structured('ZonedTimestamp', fields, modifier);
  const type = temporalType(
    schemaOf.string(debezium('time.ZonedTimestamp')),
    isoTimestamp(precisionOf(modifier)),
    INFINITE_TEXTS,
  );
  return { ...type, absent: '1970-01-01T00:00:00Z' };
};
