/**
 * The common parts of gzip and zstd: access to node:zlib, its options, and error translation.
 */
import { CorruptDataError } from '@skarab/base';

/** Returns node:zlib, which is loaded on first use because it takes two megabytes of memory. */
export function zlib(): typeof import('node:zlib') {
  return process.getBuiltinModule('node:zlib');
}

const MIN_CHUNK_BYTES = 1024;
const MAX_CHUNK_BYTES = 256 * 1024;
/**
 * The assumed compression ratio, which sizes the output chunk. With it, most batches decompress into a single chunk.
 */
const USUAL_RATIO = 5;

/** Returns the options for decompressing `bytes` to at most `maxBytes`. */
export function decompressOptions(bytes: Uint8Array, maxBytes: number): { chunkSize: number; maxOutputLength: number } {
  const guess = Math.max(MIN_CHUNK_BYTES, Math.min(bytes.length * USUAL_RATIO, MAX_CHUNK_BYTES));
  return { chunkSize: guess, maxOutputLength: Math.max(maxBytes, 1) };
}

/** Returns the error for a result of more than `maxBytes`. */
export function tooLarge(codec: string, maxBytes: number): CorruptDataError {
  return new CorruptDataError(`${codec}: decompressed size exceeds ${maxBytes} bytes`);
}

/** Runs a decompression with node:zlib and translates every error to `CorruptDataError`. */
export function decompressOrThrow(codec: string, maxBytes: number, run: () => Uint8Array): Uint8Array {
  try {
    return run();
  } catch (error) {
    if (error instanceof RangeError && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE') {
      throw tooLarge(codec, maxBytes);
    }
    throw new CorruptDataError(`${codec}: malformed data`, { cause: error });
  }
}
