/**
 * Encodes and decodes the stored sizes of compressed chunks, in the format of a manifest.
 * Source: io.aiven.kafka.tieredstorage.manifest.index.serde.ChunkSizesBinaryCodec.
 */
import { Buffer } from 'node:buffer';
import { decompress } from '@skarab/records';
import { frameOptions, zlib } from './zstd.ts';

/** The size in bytes of the first three fields: the count, the minimum size and the delta width. */
const HEADER_SIZE = 9;

/**
 * Encodes the chunk sizes, compresses them with zstd, and returns the result in base64. The encoding has these fields:
 * 1. The number of sizes.
 * 2. The minimum size.
 * 3. The width of a delta in bytes.
 * 4. Each size except the last, as a delta from the minimum.
 * 5. The last size.
 */
export function encodeChunkSizes(sizes: readonly number[]): string {
  const others = sizes.slice(0, -1);
  const base = others.reduce((least, size) => Math.min(least, size), Number.POSITIVE_INFINITY);
  const spread = others.reduce((most, size) => Math.max(most, size - base), 1);
  const width = Math.ceil((32 - Math.clz32(spread)) / 8);
  const bytes = Buffer.alloc(others.length === 0 ? 4 + 4 * sizes.length : HEADER_SIZE + others.length * width + 4);
  bytes.writeUInt32BE(sizes.length);
  if (others.length > 0) {
    bytes.writeUInt32BE(base, 4);
    bytes[8] = width;
    for (const [index, size] of others.entries()) bytes.writeUIntBE(size - base, HEADER_SIZE + index * width, width);
  }
  if (sizes.length > 0) bytes.writeUInt32BE(sizes.at(-1)!, bytes.length - 4);
  return zlib().zstdCompressSync(bytes, frameOptions(bytes.length)).toString('base64');
}

/** @throws Error unless the string encodes exactly `count` sizes. */
export function decodeChunkSizes(text: string, count: number): number[] {
  const bytes = Buffer.from(decompress('zstd', Buffer.from(text, 'base64'), HEADER_SIZE + 4 * count));
  if (bytes.readUInt32BE() !== count) throw new Error(`it does not have ${count} chunks`);
  if (count <= 1) return count === 0 ? [] : [bytes.readUInt32BE(4)];
  const base = bytes.readUInt32BE(4);
  const width = bytes[8]!;
  const sizes = Array.from(
    { length: count - 1 },
    (_, index) => base + bytes.readUIntBE(HEADER_SIZE + index * width, width),
  );
  sizes.push(bytes.readUInt32BE(HEADER_SIZE + sizes.length * width));
  return sizes;
}
