/**
 * Compression and decompression with all codecs.
 *
 * Decompression never returns more bytes than allowed, and throws only `CorruptDataError`.
 */
import { Buffer } from 'node:buffer';
import { assert } from '@skarab/base';
import { type CompressionType, compressionLevels } from '../compression-type.ts';
import { gunzip, gunzipToScratch, gzip } from './gzip.ts';
import { lz4Compress, lz4DecompressToScratch } from './lz4.ts';
import { snappyCompress, snappyDecompressToScratch } from './snappy.ts';
import { zstdCompress, zstdDecompress, zstdDecompressToScratch } from './zstd.ts';

/** The default maximum size of a decompressed batch. */
export const DEFAULT_MAX_DECOMPRESSED_BYTES: number = 256 * 1024 * 1024;

/** Compresses `bytes`. `level` must be one of `compressionLevels`; it is ignored for codecs without levels. */
export function compress(type: CompressionType, bytes: Uint8Array, level?: number): Uint8Array {
  switch (type) {
    case 'none':
      return bytes;
    case 'gzip':
      return gzip(bytes, checkedLevel(type, level));
    case 'snappy':
      return snappyCompress(bytes);
    case 'lz4':
      return lz4Compress(bytes, checkedLevel(type, level));
    case 'zstd':
      return zstdCompress(bytes, checkedLevel(type, level));
  }
}

/** Validates a level; undefined selects the default. */
export function checkedLevel(type: 'gzip' | 'lz4' | 'zstd', level: number | undefined): number {
  const levels = compressionLevels[type]!;
  if (level === undefined || level === levels.default) return levels.default;
  assert(level >= levels.min && level <= levels.max, `${type} has no level ${level}`);
  return level;
}

/**
 * Decompresses `bytes` to at most `maxBytes`.
 *
 * @throws CorruptDataError if the input is malformed, truncated, or larger than allowed.
 */
export function decompress(
  type: CompressionType,
  bytes: Uint8Array,
  maxBytes: number = DEFAULT_MAX_DECOMPRESSED_BYTES,
): Uint8Array {
  if (type === 'gzip') return gunzip(bytes, maxBytes);
  if (type === 'zstd') return zstdDecompress(bytes, maxBytes);
  return type === 'none' ? bytes : Buffer.from(decompressToScratch(type, bytes, maxBytes));
}

/** Like `decompress`, but usually allocates nothing: the result is valid only until the next codec call. */
export function decompressToScratch(
  type: CompressionType,
  bytes: Uint8Array,
  maxBytes: number = DEFAULT_MAX_DECOMPRESSED_BYTES,
): Uint8Array {
  switch (type) {
    case 'none':
      return bytes;
    case 'gzip':
      return gunzipToScratch(bytes, maxBytes);
    case 'snappy':
      return snappyDecompressToScratch(bytes, maxBytes);
    case 'lz4':
      return lz4DecompressToScratch(bytes, maxBytes);
    case 'zstd':
      return zstdDecompressToScratch(bytes, maxBytes);
  }
}
