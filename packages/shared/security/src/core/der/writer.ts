/** Writes the DER values that certificates, key stores and Kerberos messages consist of. */
import { Buffer } from 'node:buffer';
import { DerTag } from './reader.ts';

export function encodeDer(tag: number, ...contents: readonly Uint8Array[]): Uint8Array {
  const content = Buffer.concat(contents);
  const size: number[] = [];
  for (let rest = content.length; rest > 0; rest = Math.floor(rest / 256)) size.unshift(rest % 256);
  const length = content.length < 0x80 ? [content.length] : [0x80 + size.length, ...size];
  return Buffer.concat([Buffer.of(tag, ...length), content]);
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
