/** The character sets that every JVM supports, for StringConverter. Source: java.nio.charset.StandardCharsets. */
import { Buffer } from 'node:buffer';
import type { Encoded } from '@skarab/connector';

export interface Charset {
  encode(text: string): Encoded;
  decode(bytes: Buffer): string;
}

const bigEndian = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();
const decoded = (name: string, bytes: Buffer): string => new TextDecoder(name, { ignoreBOM: true }).decode(bytes);

const UTF_8: Charset = { encode: (text) => text, decode: (bytes) => bytes.toString() };
const LATIN_1: Charset = {
  encode: (text) => Buffer.from(text.replace(/[\u0100-\u{10ffff}]/gu, '?'), 'latin1'),
  decode: (bytes) => bytes.toString('latin1'),
};
const ASCII: Charset = {
  encode: (text) => text.replace(/\P{ASCII}/gu, '?'),
  decode: (bytes) => bytes.toString('latin1').replace(/\P{ASCII}/gu, '\ufffd'),
};

const CHARSETS = new Map<string, Charset>([
  ['UTF8', UTF_8],
  ['ISO88591', LATIN_1],
  ['LATIN1', LATIN_1],
  ['USASCII', ASCII],
  ['ASCII', ASCII],
  ['UTF16BE', { encode: bigEndian, decode: (bytes) => decoded('utf-16be', bytes) }],
  ['UTF16LE', { encode: (text) => Buffer.from(text, 'utf16le'), decode: (bytes) => decoded('utf-16le', bytes) }],
  [
    'UTF16',
    {
      encode: (text) => bigEndian(text && `\ufeff${text}`),
      decode: (bytes) =>
        new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-16be').decode(bytes),
    },
  ],
]);

/** Returns the character set with a name such as `UTF-8`, or undefined. */
export function charsetNamed(name: string): Charset | undefined {
  return CHARSETS.get(name.toUpperCase().replace(/[-_]/g, ''));
}
