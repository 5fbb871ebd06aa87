/** Reads and writes the part of ASN.1's distinguished encoding rules (DER) that Kerberos uses. Source: ITU-T X.690. */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';

/** A value with its tag. */
export interface Der {
  readonly tag: number;
  readonly content: Uint8Array;
}

export const DerTag = {
  INTEGER: 0x02,
  BIT_STRING: 0x03,
  OCTET_STRING: 0x04,
  OBJECT_ID: 0x06,
  GENERALIZED_TIME: 0x18,
  GENERAL_STRING: 0x1b,
  SEQUENCE: 0x30,
  /** Plus the number of the type. */
  APPLICATION: 0x60,
  /** Plus the number of the field. */
  FIELD: 0xa0,
} as const;

/** More than any sequence of Kerberos has. Without a limit, one token of an unknown client could block the event loop for 100 ms. */
const MAX_VALUES = 100;

/** Reads the values in `bytes`, one after the other. Errors: CorruptDataError. */
export function readDer(bytes: Uint8Array): Der[] {
  const values: Der[] = [];
  let position = 0;
  while (position < bytes.length) {
    if (values.length === MAX_VALUES) throw new CorruptDataError('too many DER values', { position });
    const tag = bytes[position]!;
    let length = bytes[position + 1] ?? Number.NaN;
    position += 2;
    if (length > 0x80) {
      const end = position + (length & 0x7f);
      length = 0;
      while (position < end) length = length * 256 + (bytes[position++] ?? Number.NaN);
    }
    if (!(position + length <= bytes.length)) throw new CorruptDataError('incomplete DER value', { position });
    values.push({ tag, content: bytes.subarray(position, position + length) });
    position += length;
  }
  return values;
}

/** Reads a sequence inside of an application type, and returns its fields by number. Errors: CorruptDataError for another type. */
export function readFields(bytes: Uint8Array, application?: number): ReadonlyMap<number, Der> {
  let [value] = readDer(bytes);
  if (application !== undefined) {
    if (value?.tag !== DerTag.APPLICATION + application)
      throw new CorruptDataError(`no application type ${application}`);
    [value] = readDer(value.content);
  }
  if (value?.tag !== DerTag.SEQUENCE) throw new CorruptDataError('no DER sequence');
  return new Map(readDer(value.content).map(({ tag, content }) => [tag - DerTag.FIELD, readDer(content)[0]!]));
}

/** Returns a field that must exist. Errors: CorruptDataError. */
export function requiredField(fields: ReadonlyMap<number, Der>, number: number): Der {
  const field = fields.get(number);
  if (field === undefined) throw new CorruptDataError(`no field ${number} in a DER sequence`);
  return field;
}

export function integerOf({ content }: Der): number {
  return content.reduce((value, byte, index) => value * 256 + (index === 0 ? (byte << 24) >> 24 : byte), 0);
}

export function textOf({ content }: Der): string {
  return Buffer.from(content).toString();
}

/** Returns milliseconds since 1970. */
export function timeOf(value: Der): number {
  const [, year, month, day, hour, minute, second] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/.exec(textOf(value)) ?? [];
  return Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second));
}

export function encodeDer(tag: number, ...contents: readonly Uint8Array[]): Uint8Array {
  const content = Buffer.concat(contents);
  const size: number[] = [];
  for (let rest = content.length; rest > 0; rest = Math.floor(rest / 256)) size.unshift(rest % 256);
  const length = content.length < 0x80 ? [content.length] : [0x80 + size.length, ...size];
  return Buffer.concat([Buffer.of(tag, ...length), content]);
}

/** Encodes a sequence; fields that are undefined are omitted. */
export function encodeFields(fields: Readonly<Record<number, Uint8Array | undefined>>): Uint8Array {
  const present = Object.entries(fields).filter((field): field is [string, Uint8Array] => field[1] !== undefined);
  return encodeDer(
    DerTag.SEQUENCE,
    ...present.map(([number, value]) => encodeDer(DerTag.FIELD + Number(number), value)),
  );
}

/** Encodes an integer from 0 to 2^32 - 1, or a small negative one. */
export function encodeInteger(value: number): Uint8Array {
  const bytes = Buffer.alloc(5);
  bytes.writeIntBE(value, 0, 5);
  let start = 0;
  while (start < 4 && bytes[start] === (value < 0 ? 0xff : 0) && bytes[start + 1]! >> 7 === (value < 0 ? 1 : 0))
    start++;
  return encodeDer(DerTag.INTEGER, bytes.subarray(start));
}

export function encodeText(text: string): Uint8Array {
  return encodeDer(DerTag.GENERAL_STRING, Buffer.from(text));
}

/** `ms` is since 1970; seconds are the unit of the result. */
export function encodeTime(ms: number): Uint8Array {
  const text = `${new Date(ms).toISOString().replace(/[-:T]/g, '').slice(0, 14)}Z`;
  return encodeDer(DerTag.GENERALIZED_TIME, Buffer.from(text));
}
