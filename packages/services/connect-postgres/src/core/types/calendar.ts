/**
 * Parses and formats dates and times in PostgreSQL's ISO style. `Date` is not used, because it lacks microseconds and
 * PostgreSQL's range of years.
 */

/** A date and a time of day. Years use astronomical numbering, so 1 BC is year 0. */
export interface DateTimeFields {
  year: number;
  month: number;
  day: number;
  hour: number;
  minute: number;
  second: number;
  micros: number;
  /** The UTC offset in seconds, positive to the east. */
  offsetSeconds: number;
}

const twoDigits = (text: string, at: number): number => text.charCodeAt(at) * 10 + text.charCodeAt(at + 1) - 528;
const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

/**
 * Parses a date, a time or a timestamp, with an optional UTC offset, such as `0044-03-15 12:00:00.5+05:30 BC`. Missing
 * parts default to 1970-01-01 00:00 UTC.
 */
export function parseDateTime(text: string): DateTimeFields {
  const moment = { year: 1970, month: 1, day: 1, hour: 0, minute: 0, second: 0, micros: 0, offsetSeconds: 0 };
  let at = 0;
  if (text[2] !== ':') {
    const dash = text.indexOf('-');
    const year = dash === 4 ? twoDigits(text, 0) * 100 + twoDigits(text, 2) : Number(text.slice(0, dash));
    moment.year = text.endsWith('C') ? 1 - year : year;
    moment.month = twoDigits(text, dash + 1);
    moment.day = twoDigits(text, dash + 4);
    at = dash + 7;
  }

  if (text[at + 2] !== ':') return moment;
  moment.hour = twoDigits(text, at);
  moment.minute = twoDigits(text, at + 3);
  moment.second = twoDigits(text, at + 6);
  at += 8;
  if (text[at] === '.')
    for (let unit = 100_000; isDigit(text.charCodeAt(++at)); unit /= 10)
      moment.micros += (text.charCodeAt(at) - 0x30) * unit;

  const sign = text[at] === '-' ? -1 : 1;
  for (let unit = 3600; text[at] === '+' || text[at] === '-' || text[at] === ':'; unit /= 60, at += 3)
    moment.offsetSeconds += sign * unit * twoDigits(text, at + 1);
  return moment;
}

/**
 * Returns the days since 1970-01-01 in the proleptic Gregorian calendar. Source: Howard Hinnant's `days_from_civil`.
 */
export function epochDays({ year, month, day }: DateTimeFields): number {
  const marchYear = month <= 2 ? year - 1 : year;
  const dayOfYear = Math.floor((153 * (month + (month > 2 ? -3 : 9)) + 2) / 5) + day - 1;
  const leapDays = Math.floor(marchYear / 4) - Math.floor(marchYear / 100) + Math.floor(marchYear / 400);
  return marchYear * 365 + leapDays + dayOfYear - 719_468;
}

export function microsOfDay({ hour, minute, second, micros }: DateTimeFields): number {
  return (hour * 3600 + minute * 60 + second) * 1e6 + micros;
}

export function epochMicros(moment: DateTimeFields): bigint {
  const days = epochDays(moment);
  const micros = days * 86_400e6 + microsOfDay(moment);
  return Math.abs(days) < 100_000 ? BigInt(micros) : BigInt(days) * 86_400_000_000n + BigInt(microsOfDay(moment));
}

const padded = (value: number, width = 2): string => String(value).padStart(width, '0');

/** Formats a date as Java's `LocalDate` does: negative years and years above 9999 get a sign. */
export function isoDate({ year, month, day }: DateTimeFields): string {
  const sign = year > 9999 ? '+' : '';
  return `${year < 0 ? '-' : sign}${padded(Math.abs(year), 4)}-${padded(month)}-${padded(day)}`;
}

/**
 * Formats microseconds since midnight as a time of day, modulo 24 hours. The fraction has `digits` digits, or as many
 * as needed if `digits` is 0.
 */
export function isoTime(microsOfTheDay: number, digits = 0): string {
  const micros = (microsOfTheDay + 86_400e6) % 86_400e6;
  const seconds = Math.floor(micros / 1e6);
  const all = padded(micros % 1e6, 6);
  const fraction = digits > 0 ? all.slice(0, digits) : all.replace(/0+$/, '');
  const whole = `${padded(Math.floor(seconds / 3600))}:${padded(Math.floor(seconds / 60) % 60)}:${padded(seconds % 60)}`;
  return fraction === '' ? whole : `${whole}.${fraction}`;
}
