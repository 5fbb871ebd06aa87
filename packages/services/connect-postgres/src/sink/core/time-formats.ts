/** Formats Connect's and Debezium's dates and times so that PostgreSQL parses them without loss. */
import { DAY_MS, zoneOffsets } from '@skarab/base/dates';
import { LogicalType, type Schema } from '@skarab/connector';

// Two ranges, in days since the Unix epoch: the years 1 to 9999, and the dates that PostgreSQL supports.
const FIRST_ISO_DAY = -719_162;
const LAST_ISO_DAY = 2_932_896;
const FIRST_DAY = -2_440_588;
const LAST_DAY = 2_145_042_905;
// Debezium's values for -infinity and infinity. Timestamps at or beyond them count as infinite, in any unit.
const MINUS_INFINITY = -9_223_372_036_832_400_000n;
const INFINITY = 9_223_372_036_825_200_000n;

export function formatDate(days: number): string {
  if (days >= FIRST_ISO_DAY && days <= LAST_ISO_DAY) return new Date(days * DAY_MS).toISOString().slice(0, 10);
  if (days < FIRST_DAY || days > LAST_DAY) return days < 0 ? '-infinity' : 'infinity';
  return `J${days - FIRST_DAY}`;
}

/** Formats a time of day. `digits` gives its unit: 3 for milliseconds, 6 for microseconds, 9 for nanoseconds. */
export function formatTime(time: number, digits: number): string {
  const unit = 10 ** digits;
  const seconds = Math.floor(time / unit);
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return `${parts.map((part) => String(part).padStart(2, '0')).join(':')}.${String(time % unit).padStart(digits, '0')}`;
}

/** Returns a formatter for timestamps since the Unix epoch. `digits` gives their unit, as in `formatTime`. */
export function timestampFormatter(digits: number): (time: bigint) => string {
  const perDay = 86_400n * 10n ** BigInt(digits);
  return (time) => {
    if (time >= INFINITY || time <= MINUS_INFINITY) return time < 0n ? '-infinity' : 'infinity';
    const ofDay = ((time % perDay) + perDay) % perDay;
    return `${formatDate(Number((time - ofDay) / perDay))} ${formatTime(Number(ofDay), digits)}`;
  };
}

/** Rewrites an ISO 8601 date for PostgreSQL, which does not accept signed years or the year 0. */
export function adaptIsoDate(text: string): string {
  const [, year, rest] = /^([+-]\d+|0000)(-.*)$/.exec(text) ?? [];
  if (year === undefined) return text;
  return Number(year) > 0 ? `${Number(year)}${rest}` : `${String(1 - Number(year)).padStart(4, '0')}${rest} BC`;
}

/** The fields of Debezium's `time.Structured*` types. Each type has only some of them. */
type Structured = Readonly<
  Partial<Record<'year' | 'month' | 'day' | 'hour' | 'minute' | 'second' | 'nanos' | 'offsetSeconds', number | null>>
> & {
  readonly specialValue?: string | null;
};

export function formatStructured({
  specialValue,
  year,
  month,
  day,
  hour,
  minute,
  second,
  nanos,
  offsetSeconds,
}: Structured): string {
  if (specialValue != null) return specialValue.startsWith('NEG') ? '-infinity' : 'infinity';
  const padded = (number: unknown, length = 2): string => String(number).padStart(length, '0');
  const date = year == null ? '' : `${padded(year > 0 ? year : 1 - year, 4)}-${padded(month)}-${padded(day)} `;
  const time = hour == null ? '' : `${padded(hour)}:${padded(minute)}:${padded(second)}.${padded(nanos ?? 0, 9)}`;
  const zone =
    offsetSeconds == null ? '' : (offsetSeconds < 0 ? '-' : '+') + formatTime(Math.abs(offsetSeconds), 0).slice(0, 8);
  return `${date}${time}${zone}${year != null && year <= 0 ? ' BC' : ''}`;
}

export function formatDuration(duration: Readonly<Record<string, number | bigint | null>>): string {
  const parts = ['years', 'months', 'days', 'hours', 'minutes', 'seconds'].map(
    (unit) => `${duration[unit] ?? 0} ${unit}`,
  );
  return `${parts.join(' ')} ${Number(duration['nanos'] ?? 0) / 1000} microseconds`;
}

/** The range of JavaScript's dates. */
const MAX_TIME_MS = 8_640_000_000_000_000n;

/**
 * Returns a function that converts Connect's `Timestamp` and `Time` values to local time in `timeZone`. The conversion
 * applies only if the column type `target` has no time zone. Debezium's own time types are not converted.
 */
export function localTimes(schema: Schema, target: string, timeZone: string): (value: never) => unknown {
  if (timeZone === 'UTC') return (value) => value;
  if (schema.type === 'array' && target.startsWith('_')) {
    const toLocal = localTimes(schema.items, target.slice(1), timeZone);
    return (items: never[]) => items.map((item) => (item === null ? null : toLocal(item)));
  }
  const offsetAt = zoneOffsets(timeZone);
  if (schema.name === LogicalType.timestamp && target === 'timestamp')
    return (ms: bigint) => (ms > MAX_TIME_MS || ms < -MAX_TIME_MS ? ms : ms + BigInt(offsetAt(Number(ms))));
  if (schema.name === LogicalType.time && target === 'time')
    return (ms: number) => (ms + offsetAt(ms) + DAY_MS) % DAY_MS;
  return (value) => value;
}
