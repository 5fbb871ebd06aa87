/** Parses times using a Java date pattern, as leniently as Java does. Source: java.text.SimpleDateFormat. */
import { DAY_MS, dayOf, HOUR_MS, MINUTE_MS, MONTHS, WEEKDAYS, weekdayOf, zoneOffsets } from './calendar.ts';
import type { DateFormatOptions } from './date-format.ts';
import { type DateField, parseDatePattern } from './date-pattern.ts';

/** The defaults for details that the parsed string omits, such as the time zone or the century. */
export interface DateParserOptions extends DateFormatOptions {
  /** The current time. A two-digit year is placed at most 80 years before it, and less than 20 years after it. */
  readonly nowMs: number;
}

/** Maps well-known time zone abbreviations to their UTC offsets in hours. */
const ZONES: Readonly<Record<string, number>> = {
  UTC: 0,
  GMT: 0,
  CET: 1,
  CEST: 2,
  EET: 2,
  EEST: 3,
  MSK: 3,
  JST: 9,
  EST: -5,
  EDT: -4,
  CST: -6,
  CDT: -5,
  MST: -7,
  MDT: -6,
  PST: -8,
  PDT: -7,
};

const names = (list: readonly string[]): string => [...list, ...list.map((name) => name.slice(0, 3))].join('|');
const ZONE = `GMT[+-]\\d\\d?:\\d\\d|[+-]\\d{4}|${Object.keys(ZONES).join('|')}`;
const WORDS: Readonly<Record<string, string>> = { G: 'AD|BC', E: names(WEEKDAYS), a: 'AM|PM', z: ZONE, Z: ZONE };
const ISO_ZONES = ['Z|[+-]\\d\\d', 'Z|[+-]\\d{4}', 'Z|[+-]\\d\\d:\\d\\d'];

/** Returns the regular expression that matches a non-numeric field, or undefined for a numeric field. */
function wordsOf({ letter, width }: DateField): string | undefined {
  if (letter === 'X') return ISO_ZONES[width - 1];
  return 'ML'.includes(letter) && width >= 3 ? names(MONTHS) : WORDS[letter];
}

const indexIn = (list: readonly string[], text: string): number =>
  list.findIndex((name) => name.toLowerCase().startsWith(text.toLowerCase()));

function offsetOf(text: string): number {
  const [, sign, hours, minutes = 0] = /([+-])(\d\d?):?(\d\d)?$/.exec(text) ?? [];
  if (sign === undefined) return (ZONES[text.toUpperCase()] ?? 0) * HOUR_MS;
  return (sign === '-' ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS);
}

/** Parses the text of a field. Returns the pattern letter to store the value under, and the numeric value. */
function fieldValue({ letter, width }: DateField, text: string, firstYear: number): [letter: string, value: number] {
  const value = Number(text);
  if ('zZX'.includes(letter)) return ['Z', offsetOf(text)];
  if ('ML'.includes(letter)) return ['M', width < 3 ? value - 1 : indexIn(MONTHS, text)];
  if ('yY'.includes(letter) && width <= 2 && /^\d\d$/.test(text))
    return [letter, firstYear + ((value + 100 - (firstYear % 100)) % 100)];
  if (letter === 'E') return ['u', indexIn(WEEKDAYS, text)];
  if (letter === 'a' || letter === 'G') return [letter, /^(PM|BC)$/i.test(text) ? 1 : 0];
  if (letter === 'k') return ['H', value === 24 ? 0 : value];
  return letter === 'h' ? ['K', value === 12 ? 0 : value] : [letter, value];
}

function daysOf(fields: ReadonlyMap<string, number>): number {
  const given = fields.get('y') ?? fields.get('Y') ?? 1970;
  const year = fields.get('G') ? 1 - given : given;
  const weekday = (fields.get('u') ?? 0) % 7;
  const inWeek = (first: number, week: number): number => first - weekdayOf(first) + 7 * (week - 1) + weekday;
  // With a week year, Java ignores month and day.
  if (fields.has('w') || (fields.has('Y') && !fields.has('y')))
    return inWeek(dayOf([year, 0, 1]), fields.get('w') ?? 1);
  if (fields.has('D')) return dayOf([year, 0, fields.get('D')!]);
  const first = dayOf([year, fields.get('M') ?? 0, 1]);
  if (fields.has('W') && !fields.has('d')) return inWeek(first, fields.get('W')!);
  if (fields.has('F') && !fields.has('d'))
    return inWeek(first, fields.get('F')! + (weekday < weekdayOf(first) ? 1 : 0));
  return dayOf([year, fields.get('M') ?? 0, fields.get('d') ?? 1]);
}

/**
 * Returns a function that parses a time into milliseconds since 1970. That function returns undefined if the start of
 * the string does not match the pattern. As in Java, the rest of the string is ignored, and a number beyond its range
 * rolls over.
 *
 * @throws StateError for an invalid pattern or an unknown zone.
 * @example
 * dateParser('yyyy-MM-dd', { timeZone: 'UTC', nowMs: clock.nowMs() })('1970-01-02'); // 86400000
 */
export function dateParser(
  pattern: string,
  { timeZone, nowMs }: DateParserOptions,
): (text: string) => number | undefined {
  const offsetAt = zoneOffsets(timeZone);
  const firstYear = new Date(nowMs).getUTCFullYear() - 80;
  const isNumber = (part: DateField | string | undefined): boolean =>
    typeof part === 'object' && wordsOf(part) === undefined;
  const parts = parseDatePattern(pattern).map((part, index, all) => {
    if (typeof part === 'string') return part;
    // If another numeric field follows directly, as in `yyyyMMdd`, the current field has at most as many digits as it
    // has letters in the pattern.
    const digits = `-?\\d{1,${isNumber(all[index + 1]) ? part.width : 15}}`;
    return { ...part, syntax: new RegExp(`[ \\t]*(${wordsOf(part) ?? digits})`, 'iy') };
  });

  return (text) => {
    const fields = new Map<string, number>();
    let position = 0;

    for (const part of parts) {
      if (typeof part === 'string') {
        if (!text.startsWith(part, position)) return undefined;
        position += part.length;
        continue;
      }
      part.syntax.lastIndex = position;
      const match = part.syntax.exec(text);
      if (match === null) return undefined;
      fields.set(...fieldValue(part, match[1]!, firstYear));
      position = part.syntax.lastIndex;
    }

    const at = (letter: string): number => fields.get(letter) ?? 0;
    const hours = fields.get('H') ?? at('K') + 12 * at('a');
    const localMs = daysOf(fields) * DAY_MS + hours * HOUR_MS + at('m') * MINUTE_MS + at('s') * 1000 + at('S');
    if (Number.isNaN(new Date(Math.abs(localMs) + 2 * DAY_MS).getTime())) return undefined;
    if (fields.has('Z')) return localMs - at('Z');

    // At a daylight saving change, a local time that occurs twice gets the later offset, and one that is skipped gets
    // the earlier offset.
    const later = offsetAt(localMs + DAY_MS);
    return localMs - (offsetAt(localMs - later) === later ? later : offsetAt(localMs - DAY_MS));
  };
}
