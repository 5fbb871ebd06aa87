/**
 * Formats times with a Java pattern, such as `yyyy-MM-dd HH:mm:ss:SSS`. Month names, day names and week numbers follow
 * the US locale.
 *
 * Source: java.text.SimpleDateFormat.
 */
import {
  DAY_MS,
  dateOf,
  dayOf,
  HOUR_MS,
  MINUTE_MS,
  MONTHS,
  WEEKDAYS,
  weekdayOf,
  zoneNames,
  zoneOffsets,
} from './calendar.ts';
import { parseDatePattern } from './date-pattern.ts';

/** The time zone in which times are formatted. */
export interface DateFormatOptions {
  /** `UTC`, or a name such as `Europe/Berlin`. Default: the zone of the machine. */
  readonly timeZone?: string | undefined;
}

interface LocalTime {
  readonly timeMs: number;
  readonly offsetMs: number;
  /** The days since 1970-01-01. */
  readonly days: number;
  readonly year: number;
  readonly month: number;
  readonly day: number;
  /** The milliseconds since midnight. */
  readonly ms: number;
}

type Print = (time: LocalTime, width: number) => number | string;

const named = (name: string, width: number): string => (width < 4 ? name.slice(0, 3) : name);
const yearOfEra = (year: number, width: number): number =>
  (year > 0 ? year : 1 - year) % (width === 2 ? 100 : Infinity);
const hourOf = ({ ms }: LocalTime): number => Math.floor(ms / HOUR_MS);
const monthOf: Print = ({ month }, width) => (width < 3 ? month + 1 : named(MONTHS[month]!, width));
/** Returns the Saturday of the time's week. A week belongs to the year in which its Saturday falls. */
const saturdayOf = ({ days }: LocalTime): number => days + 6 - weekdayOf(days);
const weekYearOf = (time: LocalTime): number => dateOf(saturdayOf(time))[0];

function offsetParts(offsetMs: number): [signAndHours: string, minutes: string] {
  const minutes = Math.floor(Math.abs(offsetMs) / MINUTE_MS);
  const padded = (value: number): string => String(value).padStart(2, '0');
  return [`${offsetMs < 0 ? '-' : '+'}${padded(Math.floor(minutes / 60))}`, padded(minutes % 60)];
}

const FIELDS: Readonly<Record<string, Print>> = {
  G: ({ year }) => (year > 0 ? 'AD' : 'BC'),
  y: ({ year }, width) => yearOfEra(year, width),
  Y: (time, width) => yearOfEra(weekYearOf(time), width),
  M: monthOf,
  L: monthOf,
  w: (time) => Math.floor((saturdayOf(time) - dayOf([weekYearOf(time), 0, 1])) / 7) + 1,
  W: (time) => Math.floor((saturdayOf(time) - time.days + time.day - 1) / 7) + 1,
  D: ({ days, year }) => days - dayOf([year, 0, 1]) + 1,
  d: ({ day }) => day,
  F: ({ day }) => Math.ceil(day / 7),
  E: ({ days }, width) => named(WEEKDAYS[weekdayOf(days)]!, width),
  u: ({ days }) => weekdayOf(days) || 7,
  a: (time) => (hourOf(time) < 12 ? 'AM' : 'PM'),
  H: hourOf,
  k: (time) => hourOf(time) || 24,
  K: (time) => hourOf(time) % 12,
  h: (time) => hourOf(time) % 12 || 12,
  m: ({ ms }) => Math.floor(ms / MINUTE_MS) % 60,
  s: ({ ms }) => Math.floor(ms / 1000) % 60,
  S: ({ ms }) => ms % 1000,
  Z: ({ offsetMs }) => offsetParts(offsetMs).join(''),
  X: ({ offsetMs }, width) =>
    offsetMs === 0
      ? 'Z'
      : offsetParts(offsetMs)
          .slice(0, width)
          .join(width === 3 ? ':' : ''),
};

/**
 * Returns a function that formats milliseconds since 1970, within the range of a `Date`.
 *
 * @throws StateError for an invalid pattern or an unknown zone.
 * @example
 * dateFormat('yyyy-MM-dd HH:mm', { timeZone: 'Europe/Berlin' })(0); // '1970-01-01 01:00'
 */
export function dateFormat(pattern: string, { timeZone }: DateFormatOptions = {}): (timeMs: number) => string {
  const offsetAt = zoneOffsets(timeZone);
  const parts = parseDatePattern(pattern).map((part): ((time: LocalTime) => string) => {
    if (typeof part === 'string') return () => part;
    if (part.letter === 'z') {
      const name = zoneNames(timeZone, part.width < 4 ? 'short' : 'long');
      return ({ timeMs }) => name(timeMs);
    }
    const print = FIELDS[part.letter]!;
    return (time) => {
      const value = print(time, part.width);
      return typeof value === 'string' ? value : String(value).padStart(part.width, '0');
    };
  });

  return (timeMs) => {
    const offsetMs = offsetAt(timeMs);
    const days = Math.floor((timeMs + offsetMs) / DAY_MS);
    const [year, month, day] = dateOf(days);
    const time = { timeMs, offsetMs, days, year, month, day, ms: timeMs + offsetMs - days * DAY_MS };
    return parts.reduce((text, part) => text + part(time), '');
  };
}
