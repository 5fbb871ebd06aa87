/** The ASN.1 types of Kerberos: sequences with numbered fields, strings and times. Source: RFC 4120, section 5.2. */

import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { DerTag, type DerValue, readUntrustedDer } from '../der/reader.ts';
import { encodeDer } from '../der/writer.ts';

/**
 * Reads a sequence and returns its fields by tag number. If `application` is given, the sequence must be wrapped in
 * that ASN.1 application tag.
 *
 * @throws CorruptDataError if the value has another type.
 */
export function readFields(bytes: Uint8Array, application?: number): ReadonlyMap<number, DerValue> {
  let [value] = readUntrustedDer(bytes);
  if (application !== undefined) {
    if (value?.tag !== DerTag.APPLICATION + application)
      throw new CorruptDataError(`no application type ${application}`);
    [value] = readUntrustedDer(value.content);
  }
  if (value?.tag !== DerTag.SEQUENCE) throw new CorruptDataError('no DER sequence');
  return new Map(
    readUntrustedDer(value.content).map(({ tag, content }) => [tag - DerTag.FIELD, readUntrustedDer(content)[0]!]),
  );
}

/**
 * Returns a field that must exist.
 *
 * @throws CorruptDataError
 */
export function requiredField(fields: ReadonlyMap<number, DerValue>, number: number): DerValue {
  const field = fields.get(number);
  if (field === undefined) throw new CorruptDataError(`no field ${number} in a DER sequence`);
  return field;
}

export function textOf({ content }: DerValue): string {
  return Buffer.from(content).toString();
}

/** Returns milliseconds since 1970. */
export function readTime(value: DerValue): number {
  const [, year, month, day, hour, minute, second] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/.exec(textOf(value)) ?? [];
  return Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second));
}

/** Encodes a sequence; fields that are undefined are omitted. */
export function encodeFields(fields: Readonly<Record<number, Uint8Array | undefined>>): Uint8Array {
  const present = Object.entries(fields).filter((field): field is [string, Uint8Array] => field[1] !== undefined);
  return encodeDer(
    DerTag.SEQUENCE,
    ...present.map(([number, value]) => encodeDer(DerTag.FIELD + Number(number), value)),
  );
}

export function encodeText(text: string): Uint8Array {
  return encodeDer(DerTag.GENERAL_STRING, Buffer.from(text));
}

/** Encodes a time, given in milliseconds since the epoch, with a precision of seconds. */
export function encodeTime(ms: number): Uint8Array {
  const text = `${new Date(ms).toISOString().replace(/[-:T]/g, '').slice(0, 14)}Z`;
  return encodeDer(DerTag.GENERALIZED_TIME, Buffer.from(text));
}
