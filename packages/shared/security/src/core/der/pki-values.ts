/** Encodes the additional DER types that certificates and keystores need. */
import { Buffer } from 'node:buffer';
import { DerTag } from './reader.ts';
import { encodeDer } from './writer.ts';

export const NULL = encodeDer(0x05);

export const sequence = (...parts: readonly Uint8Array[]): Uint8Array => encodeDer(DerTag.SEQUENCE, ...parts);
export const setOf = (...parts: readonly Uint8Array[]): Uint8Array => encodeDer(0x31, ...parts);
export const octets = (content: Uint8Array): Uint8Array => encodeDer(DerTag.OCTET_STRING, content);
/** Wraps an encoded value in the ASN.1 tag `[number] EXPLICIT`. */
export const explicit = (number: number, content: Uint8Array): Uint8Array => encodeDer(DerTag.FIELD + number, content);

/** Encodes an object identifier that is given in dotted form, such as `2.5.4.3`. */
export function objectId(text: string): Uint8Array {
  const [first, second, ...rest] = text.split('.').map(Number);
  const bytes = [first! * 40 + second!, ...rest].flatMap((arc) => {
    const digits = [arc & 0x7f];
    for (let high = arc >>> 7; high > 0; high >>>= 7) digits.unshift(0x80 | (high & 0x7f));
    return digits;
  });
  return encodeDer(DerTag.OBJECT_ID, Buffer.from(bytes));
}
