/** Intervals, which PostgreSQL prints as `1 year 2 mons -3 days +04:05:06.78`. */
import { DataError, schemaOf } from '@skarab/connector';
import { debezium, OPTIONAL, type TypeMapper } from './column-type.ts';
import { precisionOf } from './times.ts';

const INTERVAL =
  /^(?:([+-]?\d+) years? ?)?(?:([+-]?\d+) mons? ?)?(?:([+-]?\d+) days? ?)?(?:([+-])?(\d+):(\d+):(\d+)(?:\.(\d+))?)?$/;
/** As in Debezium, a month counts as one twelfth of 365.25 days. */
const MONTH_SECONDS = 2_629_800n;
const zero = '00:00:00';

function parseInterval(text: string) {
  const match = INTERVAL.exec(text);
  if (match === null) throw new DataError(`The field of an interval cannot hold ${text}`);
  const part = (index: number): number => Number(match[index] ?? 0);
  // Use `0 - value`, because `-value` would produce -0.
  const signed = (value: number): number => (match[4] === '-' ? 0 - value : value);
  const hours = signed(part(5));
  const minutes = signed(part(6));
  const seconds = signed(part(7));
  return {
    years: part(1),
    months: part(2),
    days: part(3),
    hours,
    minutes,
    seconds,
    micros: signed(Number((match[8] ?? '').padEnd(6, '0'))),
  };
}

function toMicros(text: string): bigint {
  const { years, months, days, hours, minutes, seconds, micros } = parseInterval(text);
  const whole =
    BigInt(years * 12 + months) * MONTH_SECONDS + BigInt(((days * 24 + hours) * 60 + minutes) * 60 + seconds);
  const total = whole * 1_000_000n + BigInt(micros);
  if (total !== BigInt.asIntN(64, total))
    throw new DataError('An interval does not fit 64 bits. Set interval.handling.mode=string');
  return total;
}

function toIsoString(text: string): string {
  const { years, months, days, hours, minutes, seconds, micros } = parseInterval(text);
  return `P${years}Y${months}M${days}DT${hours}H${minutes}M${(seconds * 1e6 + micros) / 1e6}S`;
}

export const interval: TypeMapper = (modifier, settings) => {
  if (settings['time.precision.mode'] !== 'structured')
    return settings['interval.handling.mode'] === 'string'
      ? { schema: schemaOf.string(debezium('time.Interval')), parse: toIsoString, zero }
      : { schema: schemaOf.int64(debezium('time.MicroDuration')), parse: toMicros, zero };

  const int32 = schemaOf.int32(OPTIONAL);
  const fields = {
    years: int32,
    months: int32,
    days: int32,
    hours: int32,
    minutes: int32,
    seconds: schemaOf.int64(OPTIONAL),
    nanos: int32,
    precision: int32,
  };

  const parse = (text: string) => {
    const { seconds, micros, ...larger } = parseInterval(text);
    if (larger.hours !== (larger.hours | 0)) throw new DataError('The hours of an interval do not fit 32 bits');
    return { ...larger, seconds: BigInt(seconds), nanos: micros * 1000, precision: precisionOf(modifier) };
  };
  return { schema: schemaOf.struct(fields, debezium('time.StructuredDuration')), parse, zero };
};
