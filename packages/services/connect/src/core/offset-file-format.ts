/**
 * The offsets file of a standalone worker: a `HashMap<byte[], byte[]>` in Java's serialization.
 * Source: FileOffsetBackingStore.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import type { StringRecord } from './config-records.ts';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');

/** The Java serialization header, HashMap's class descriptor, and the load factor 0.75. */
const MAP_START = Buffer.concat([
  hex('aced0005 7372 0011'),
  Buffer.from('java.util.HashMap'),
  hex('0507dac1c31660d1 03 0002 46 000a'),
  Buffer.from('loadFactor'),
  hex('49 0009'),
  Buffer.from('threshold'),
  hex('7870 3f400000'),
]);
/** The block data marker before the HashMap's bucket count and entry count. */
const COUNTS = hex('7708');
/**
 * The prefix of the first `byte[]`, which includes its class descriptor. Later arrays use `NEXT_ARRAY`, a
 * back-reference to it.
 */
const FIRST_ARRAY = hex('7572 0002 5b42 acf317f8060854e0 02 0000 7870');
const NEXT_ARRAY = hex('7571 007e0002');
const NULL = hex('70');
const MAP_END = hex('78');

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

export function encodeOffsetFile(records: readonly StringRecord[]): Buffer {
  let buckets = 16;
  while (records.length > buckets * 0.75) buckets *= 2;
  const threshold = records.length === 0 ? 0 : buckets * 0.75;
  const arrays = records.flat().flatMap((text, i) => {
    if (text === null) return [NULL];
    return [i === 0 ? FIRST_ARRAY : NEXT_ARRAY, int32(Buffer.byteLength(text)), Buffer.from(text)];
  });
  return Buffer.concat([
    MAP_START,
    int32(threshold),
    COUNTS,
    int32(buckets),
    int32(records.length),
    ...arrays,
    MAP_END,
  ]);
}

/**
 * Parses an offsets file. An empty file has no offsets.
 *
 * @throws CorruptDataError
 */
export function decodeOffsetFile(file: Buffer): StringRecord[] {
  if (file.length === 0) return [];
  let position = 0;
  const corrupt = (): never => {
    throw new CorruptDataError(`it is not a serialized HashMap of byte arrays, from position ${position} on`);
  };

  const take = (size: number): Buffer => {
    if (size < 0 || position + size > file.length) corrupt();
    position += size;
    return file.subarray(position - size, position);
  };

  const skips = (mark: Buffer): boolean =>
    mark.equals(file.subarray(position, position + mark.length)) && take(mark.length).length > 0;
  const text = (): string | null => {
    if (skips(NULL)) return null;
    return skips(FIRST_ARRAY) || skips(NEXT_ARRAY) ? take(take(4).readInt32BE()).toString() : corrupt();
  };

  if (!skips(MAP_START)) corrupt();
  take(4);
  if (!skips(COUNTS)) corrupt();
  const records: StringRecord[] = [];
  for (let left = take(8).readInt32BE(4); left > 0; left--) records.push([text() ?? corrupt(), text()]);
  return skips(MAP_END) ? records : corrupt();
}
