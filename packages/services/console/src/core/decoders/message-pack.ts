/**
 * Decodes MessagePack to JSON. Bytes become a string such as "0xff00", and an extension its type and its bytes.
 *
 * Source: https://github.com/msgpack/msgpack/blob/master/spec.md
 */
import { type Buffer, isUtf8 } from 'node:buffer';
import { ByteReader, floatText, MAX_DEPTH } from './byte-reader.ts';

const CONSTANTS: Readonly<Record<number, string>> = { 192: 'null', 194: 'false', 195: 'true' };

const hexOf = (bytes: Buffer): string => `0x${bytes.toString('hex')}`;
const stringOf = (bytes: Buffer): string => JSON.stringify(isUtf8(bytes) ? bytes.toString() : hexOf(bytes));
const numberOf = (text: string): string => (/^-?\d/.test(text) ? text : `"${text}"`);

function readValue(reader: ByteReader, depth: number): string {
  if (depth > MAX_DEPTH) throw new RangeError('it is nested too deeply');
  const type = reader.byte();
  // The types of one family differ in the size of their number or length, which doubles from each to the next.
  const unsigned = (first: number): bigint => BigInt(hexOf(reader.take(1 << (type - first))));
  const length = (first: number): number => Number(unsigned(first));
  const next = (): string => readValue(reader, depth + 1);
  const repeat = (count: number, read: () => string): string[] => {
    const items: string[] = [];
    while (items.length < count) items.push(read());
    return items;
  };
  const entry = (): string => {
    const name = next();
    // Quoting a nested name at each level would double its size each time.
    if (/^[[{]/.test(name)) throw new RangeError('a key of a map is not a scalar');
    return `${name.startsWith('"') ? name : `"${name}"`}:${next()}`;
  };
  const extension = (size: number): string =>
    `{"extension":${reader.take(1).readInt8()},"bytes":"${hexOf(reader.take(size))}"}`;

  if (type < 0x80) return String(type);
  if (type < 0x90) return `{${repeat(type - 0x80, entry)}}`;
  if (type < 0xa0) return `[${repeat(type - 0x90, next)}]`;
  if (type < 0xc0) return stringOf(reader.take(type - 0xa0));
  if (type === 0xc1) throw new RangeError('it has the unused type 0xc1');
  if (type < 0xc4) return CONSTANTS[type]!;
  if (type < 0xc7) return `"${hexOf(reader.take(length(0xc4)))}"`;
  if (type < 0xca) return extension(length(0xc7));
  if (type === 0xca) return numberOf(floatText(reader.take(4).readFloatBE()));
  if (type === 0xcb) return numberOf(String(reader.take(8).readDoubleBE()));
  if (type < 0xd0) return String(unsigned(0xcc));
  if (type < 0xd4) return String(BigInt.asIntN(8 << (type - 0xd0), unsigned(0xd0)));
  if (type < 0xd9) return extension(1 << (type - 0xd4));
  if (type < 0xdc) return stringOf(reader.take(length(0xd9)));
  if (type < 0xde) return `[${repeat(length(0xdb), next)}]`;
  return type < 0xe0 ? `{${repeat(length(0xdd), entry)}}` : String(type - 0x100);
}

/** @throws RangeError */
export function messagePackToJson(bytes: Buffer): string {
  const reader = new ByteReader(bytes);
  const json = readValue(reader, 0);
  if (!reader.isAtEnd) throw new RangeError('further bytes follow the value');
  return json;
}
