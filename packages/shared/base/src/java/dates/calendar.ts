/**
 * Implements Java's calendar and time zones. Java uses the Julian calendar for dates before 15 October 1582.
 * Source: java.util.GregorianCalendar.
 */
import { StateError } from '../../errors.ts';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;
const FIRST_GREGORIAN_DAY = -141_427;
/**
 * 1 March of the year 0 in the Julian calendar, in days since 1970-01-01. Years are counted from March so that the leap
 * day comes last.
 */
const JULIAN_ORIGIN = -719_470;

export const MONTHS = 'January February March April May June July August September October November December'.split(
  ' ',
);
export const WEEKDAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

/** A date as year, month and day. The year 1 BC is 0, and January is month 0. */
export type CalendarDate = readonly [year: number, month: number, day: number];

/** Like `%`, but the result is never negative. */
const modulo = (value: number, divisor: number): number => ((value % divisor) + divisor) % divisor;

/** Returns the days since 1970-01-01. A month or a day beyond its range rolls over into the next year or month. */
export function dayOf([year, month, day]: CalendarDate): number {
  const gregorian = new Date(0).setUTCFullYear(year, month, day) / DAY_MS;
  if (!(gregorian < FIRST_GREGORIAN_DAY)) return gregorian;
  const years = year + Math.floor((month - 2) / 12);
  return JULIAN_ORIGIN + Math.floor((1461 * years) / 4) + Math.floor((153 * modulo(month - 2, 12) + 2) / 5) + day - 1;
}

/** Converts a number of days since 1970-01-01 to a date. */
export function dateOf(days: number): CalendarDate {
  if (days >= FIRST_GREGORIAN_DAY) {
    const date = new Date(days * DAY_MS);
    return [date.getUTCFullYear(), date.getUTCMonth(), date.getUTCDate()];
  }
  const years = Math.floor((4 * (days - JULIAN_ORIGIN) + 3) / 1461);
  const dayOfYear = days - JULIAN_ORIGIN - Math.floor((1461 * years) / 4);
  const months = Math.floor((5 * dayOfYear + 2) / 153);
  return [months < 10 ? years : years + 1, (months + 2) % 12, dayOfYear - Math.floor((153 * months + 2) / 5) + 1];
}

/** Converts a number of days since 1970-01-01 to a weekday, where Sunday is 0. */
export const weekdayOf = (days: number): number => modulo(days + 4, 7);

/**
 * Returns a function that gives the zone's UTC offset at a time, in milliseconds.
 *
 * @throws StateError for an unknown zone.
 */
export function zoneOffsets(timeZone: string | undefined): (timeMs: number) => number {
  if (timeZone === 'UTC') return () => 0;
  if (timeZone === undefined) return (timeMs) => -new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
  const name = zoneNames(timeZone, 'longOffset');
  // Cache the offset of the last minute that was looked up, because Intl is slow and zones change their offsets only at
  // whole minutes.
  let lastMinute = Number.NaN;
  let lastOffsetMs = 0;
  return (timeMs) => {
    if (Math.floor(timeMs / MINUTE_MS) === lastMinute) return lastOffsetMs;
    const [, sign, hours = 0, minutes = 0, seconds = 0] = /([+-])(\d+):(\d+)(?::(\d+))?/.exec(name(timeMs)) ?? [];
    lastMinute = Math.floor(timeMs / MINUTE_MS);
    lastOffsetMs = (sign === '-' ? -1000 : 1000) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
    return lastOffsetMs;
  };
}

/**
 * Returns a function that gives the zone's English name at a time.
 *
 * @throws StateError for an unknown zone.
 */
export function zoneNames(
  timeZone: string | undefined,
  timeZoneName: 'short' | 'long' | 'longOffset',
): (timeMs: number) => string {
  try {
    const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName });
    return (timeMs) => format.formatToParts(timeMs).find(({ type }) => type === 'timeZoneName')!.value;
  } catch (cause) {
    throw new StateError(`Unknown time zone ${timeZone}; use a name such as UTC or Europe/Berlin`, { cause });
  }
}
