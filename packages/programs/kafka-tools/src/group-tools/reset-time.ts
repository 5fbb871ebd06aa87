/** The times that --to-datetime and --by-duration accept. This file does no I/O. */
import { StateError } from '@skarab/base';

const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/**
 * Parses `YYYY-MM-DDThh:mm:ss.sss`, in UTC unless an offset follows. Returns milliseconds since 1970.
 *
 * @throws StateError
 */
export function parseDateTime(text: string): number {
  if (!text.includes('T'))
    throw new StateError("Error parsing timestamp. It does not contain a 'T' according to ISO8601 format");
  const [, time, zone = 'Z'] = /^(\d+-\d+-\d+T\d+:\d+:\d+\.\d+)(Z|[+-]\d\d(?::?\d\d)?)?$/.exec(text) ?? [];
  const fields = time?.split(/\D/).map(Number) ?? [];
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, millisecond = 0] = fields;
  const date = new Date(Date.UTC(year, month - 1, day, hour, minute, second, millisecond));
  const isExact =
    date.getUTCMonth() === month - 1 && date.getUTCDate() === day && hour < 24 && minute < 60 && second < 60;
  if (time === undefined || !isExact)
    throw new StateError(`Unparseable date: "${/[Z+]|T.*-/.test(text) ? text : `${text}Z`}"`);
  const [, sign, hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  const offsetMs = Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS;
  return date.getTime() - (sign === '-' ? -offsetMs : offsetMs);
}

/**
 * Parses `PnDTnHnMn.nS`. Returns milliseconds.
 *
 * @throws StateError
 */
export function parseDuration(text: string): number {
  const pattern =
    /^([+-])?P(?=.)(?:([+-]?\d+)D)?(?:T(?=.)(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+(?:[.,]\d*)?)S)?)?$/i;
  const match = pattern.exec(text);
  if (match === null) throw new StateError('Text cannot be parsed to a Duration');
  const [, sign, days, hours, minutes, seconds] = match;
  const parts = [
    Number(days ?? 0) * DAY_MS,
    Number(hours ?? 0) * HOUR_MS,
    Number(minutes ?? 0) * MINUTE_MS,
    Number(seconds?.replace(',', '.') ?? 0) * SECOND_MS,
  ];
  const totalMs = Math.trunc(parts.reduce((sum, part) => sum + part));
  return sign === '-' ? -totalMs : totalMs;
}
