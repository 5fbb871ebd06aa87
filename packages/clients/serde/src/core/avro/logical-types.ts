/**
 * Values of logical types as they appear in JavaScript.
 *
 * | Logical type | Value |
 * | --- | --- |
 * | date, timestamp-millis, local-timestamp-millis | Date; the number itself if no Date can hold it, such as the largest long |
 * | decimal | string, such as '12.50' |
 * | uuid | string |
 * | others | as their Avro type, for example microseconds as numbers |
 */
import { Buffer } from 'node:buffer';
import { addDecodedSize, hexUuid } from '@skarab/base';
import { type AvroType, decimalDigitsOf, logicalNameOf } from '@skarab/schemas';

/**
 * Converts between the JavaScript values of a logical type, such as `Date`, and the values of its underlying Avro type.
 */
export interface LogicalType<T = unknown> {
  /** The Avro types that the logical type may annotate. On other types it is ignored, as the specification demands. */
  readonly of: readonly AvroType['type'][];
  /**
   * Converts a value to the underlying Avro type. If you cannot convert the value, return it unchanged. It is then
   * rejected unless the Avro type accepts it.
   */
  toAvro(value: T, type: AvroType): unknown;
  /** Converts a value of the underlying Avro type to the value that the application receives. */
  fromAvro(value: unknown, type: AvroType): T;
}

const DAY_MS = 86_400_000;

const UUID = /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i;
/** The size limit of a decimal, in bytes. Converting a longer decimal to digits would block the event loop. */
const MAX_DECIMAL_SIZE = 16_384;

const date: LogicalType = {
  of: ['int'],
  // A Date that is not at midnight UTC gives a fractional day count, which the int validation then rejects.
  toAvro: (value) => (value instanceof Date ? value.getTime() / DAY_MS : value),
  fromAvro: (days) => dateOr(days, (days as number) * DAY_MS),
};

const timestamp: LogicalType = {
  of: ['long'],
  toAvro: (value) => (value instanceof Date ? value.getTime() : value),
  fromAvro: (ms) => dateOr(ms, Number(ms)),
};

/** The range of a Date. Source: ECMAScript, "Time Values and Time Range". */
const MAX_DATE_MS = 100_000_000 * DAY_MS;

function dateOr(raw: unknown, ms: number): unknown {
  return Math.abs(ms) <= MAX_DATE_MS ? new Date(ms) : raw;
}

const uuid: LogicalType = {
  of: ['string', 'fixed'],
  toAvro: (value, type) =>
    type.type === 'fixed' && typeof value === 'string' && UUID.test(value)
      ? Buffer.from(value.replaceAll('-', ''), 'hex')
      : value,
  fromAvro: (value) => (typeof value === 'string' ? value : hexUuid(value as Buffer)),
};

/** Decimals as strings. Avro stores the unscaled number in two's complement, with the most significant byte first. */
export const decimal: LogicalType = {
  of: ['bytes', 'fixed'],
  toAvro(value, type) {
    const digits =
      typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint'
        ? /^([+-]?)(\d+)(?:\.(\d+))?$/.exec(`${value}`)
        : null;
    if (digits === null) return value;
    const [, sign, whole, fraction = ''] = digits;
    const { scale, precision } = decimalDigitsOf(type);
    if (/[^0]/.test(fraction.slice(scale)) || whole!.length > MAX_DECIMAL_SIZE) return undefined;
    const unscaled = BigInt(`${whole}${fraction.slice(0, scale).padEnd(scale, '0')}`);
    if (String(unscaled).length > precision) return undefined;
    return toTwosComplement(sign === '-' ? -unscaled : unscaled, type.type === 'fixed' ? type.size : undefined);
  },
  fromAvro(value, type) {
    const bytes = value as Buffer;
    if (bytes.length > MAX_DECIMAL_SIZE) throw new RangeError(`A decimal has more than ${MAX_DECIMAL_SIZE} bytes`);
    const unscaled = BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toString('hex')}`));
    const { scale } = decimalDigitsOf(type);
    addDecodedSize(scale);
    const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
    const point = digits.length - scale;
    return `${unscaled < 0n ? '-' : ''}${digits.slice(0, point)}${scale === 0 ? '' : `.${digits.slice(point)}`}`;
  },
};

/**
 * Encodes the number in `size` bytes. If `size` is omitted, it uses as few bytes as possible. Returns undefined if the
 * number does not fit.
 */
function toTwosComplement(value: bigint, size?: number): Buffer | undefined {
  const fits = (): boolean => BigInt.asIntN(8 * length, value) === value;
  let length = size ?? Math.max(1, (value.toString(16).length >> 1) - 1);
  while (size === undefined && !fits()) length++;
  if (!fits()) return undefined;
  return Buffer.from(
    BigInt.asUintN(8 * length, value)
      .toString(16)
      .padStart(2 * length, '0'),
    'hex',
  );
}

/** Conversions, keyed by logical type name, such as `timestamp-micros`. */
export type LogicalTypes = Readonly<Record<string, LogicalType>>;

export const DEFAULT_LOGICAL_TYPES: LogicalTypes = {
  date,
  decimal,
  uuid,
  'timestamp-millis': timestamp,
  'local-timestamp-millis': timestamp,
};

/** Returns the conversion for a type's logical type, or undefined if the type's values need no conversion. */
export function logicalTypeOf(type: AvroType, known: LogicalTypes): LogicalType | undefined {
  const name = logicalNameOf(type);
  const logical = name !== undefined && Object.hasOwn(known, name) ? known[name] : undefined;
  return logical?.of.includes(type.type) ? logical : undefined;
}
