/** Formats local time by a Java pattern, such as `yyyy-MM-dd HH:mm:ss:SSS`. Pure. Source: java.text.SimpleDateFormat. */
import { StateError } from '@skarab/base';

export const DEFAULT_DATE_FORMAT = 'yyyy-MM-dd HH:mm:ss:SSS';

/** Text in quotes, a run of one letter, or a character that stands for itself. */
const PART = /'((?:[^']|'')*)'|([A-Za-z])\2*|[^A-Za-z']/g;
const NOON = 12;

type Field = (time: Date, width: number) => number | string;

const name = (time: Date, options: Intl.DateTimeFormatOptions): string =>
  new Intl.DateTimeFormat('en-US', options).format(time);

const FIELDS: Readonly<Record<string, Field>> = {
  y: (time, width) => (width === 2 ? time.getFullYear() % 100 : time.getFullYear()),
  M: (time, width) => (width < 3 ? time.getMonth() + 1 : name(time, { month: width === 3 ? 'short' : 'long' })),
  d: (time) => time.getDate(),
  E: (time, width) => name(time, { weekday: width < 4 ? 'short' : 'long' }),
  a: (time) => (time.getHours() < NOON ? 'AM' : 'PM'),
  H: (time) => time.getHours(),
  h: (time) => time.getHours() % NOON || NOON,
  m: (time) => time.getMinutes(),
  s: (time) => time.getSeconds(),
  S: (time) => time.getMilliseconds(),
  Z: (time) => zone(time),
};

function zone(time: Date): string {
  const minutes = -time.getTimezoneOffset();
  const [hours, rest] = [Math.trunc(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `${minutes < 0 ? '-' : '+'}${String(hours).padStart(2, '0')}${String(rest).padStart(2, '0')}`;
}

/** Returns a function that formats milliseconds since 1970. Errors: `StateError` for other letters than yMdEaHhmsSZ. */
export function dateFormat(pattern: string): (timeMs: number) => string {
  const parts = [...pattern.matchAll(PART)].map(([text, quoted, letter]): ((time: Date) => string) => {
    if (quoted !== undefined) return () => (text === "''" ? "'" : quoted.replaceAll("''", "'"));
    if (letter === undefined) return () => text;
    const field = FIELDS[letter];
    if (field === undefined)
      throw new StateError(`Illegal pattern character '${letter}'; use only ${Object.keys(FIELDS).join('')}`);
    return (time) => {
      const value = field(time, text.length);
      return typeof value === 'string' ? value : String(value).padStart(text.length, '0');
    };
  });
  return (timeMs) => {
    const time = new Date(timeMs);
    return parts.map((part) => part(time)).join('');
  };
}
