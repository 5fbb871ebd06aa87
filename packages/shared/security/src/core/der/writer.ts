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
