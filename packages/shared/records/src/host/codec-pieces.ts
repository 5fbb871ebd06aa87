/**
 * Compresses and decompresses piece by piece, for data that as a whole would block the event loop or exceed the memory.
 *
 * gzip and zstd run in node:zlib's threads. Snappy and LZ4 run in this thread, block by block, and the caller decides
 * when to yield to the event loop. The caller owns the pieces that it receives.
 *
 * A zlib thread cannot be cancelled. If its output is abandoned, for example after the first malformed record, the
 * thread continues to read its input. Meanwhile the request is completed and its memory is freed, and reading freed
 * memory would crash the process. Threads therefore get only copies of the input.
 */
import { Buffer } from 'node:buffer';
import { pipeline, type Transform } from 'node:stream';
import { CorruptDataError } from '@skarab/base';
import { checkedLevel, compress } from '../codec/codec.ts';
import { LZ4_FRAME_END_SIZE, LZ4_FRAME_HEADER_SIZE, lz4Blocks } from '../codec/lz4.ts';
import { MAX_BLOCK_SIZE } from '../codec/match-plan.ts';
import { zlib } from '../codec/node-zlib.ts';
import { SNAPPY_STREAM_HEADER_SIZE, snappyBlocks } from '../codec/snappy.ts';
import { zstdCompressOptions } from '../codec/zstd.ts';
import type { CompressionType } from '../compression-type.ts';

/** Large enough to make the cost of a thread switch negligible, and small enough to be processed in one turn. */
const PIECE_BYTES = 1024 * 1024;

/**
 * Decompresses `bytes`, which must not change until the generator ends.
 *
 * @throws CorruptDataError if malformed or larger than `maxBytes`.
 */
export async function* decompressPieces(
  type: CompressionType,
  bytes: Uint8Array,
  maxBytes: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let size = 0;
  try {
    for await (const piece of decompressed(type, bytes)) {
      size += piece.length;
      if (size > maxBytes) throw new CorruptDataError(`${type}: decompressed size exceeds ${maxBytes} bytes`);
      yield piece;
    }
  } catch (error) {
    throw error instanceof CorruptDataError ? error : new CorruptDataError(`${type}: malformed data`, { cause: error });
  }
}

function decompressed(type: CompressionType, bytes: Uint8Array): Iterable<Uint8Array> | AsyncIterable<Uint8Array> {
  switch (type) {
    case 'none':
      return copiesOf(slicesOf(bytes, PIECE_BYTES));
    case 'gzip':
      return fedWith(zlib().createGunzip({ chunkSize: PIECE_BYTES }), bytes);
    case 'snappy':
      return copiesOf(snappyBlocks(bytes));
    case 'lz4':
      return copiesOf(lz4Blocks(bytes));
    case 'zstd':
      return fedWith(zlib().createZstdDecompress({ chunkSize: PIECE_BYTES }), bytes);
  }
}

/** Compresses the concatenated pieces. Errors thrown by `pieces` are passed on. */
export function compressPieces(
  type: CompressionType,
  pieces: AsyncIterable<Uint8Array>,
  level?: number,
): AsyncIterable<Uint8Array> {
  switch (type) {
    case 'none':
      return pieces;
    case 'gzip':
      return piped(pieces, zlib().createGzip({ level: checkedLevel(type, level), chunkSize: PIECE_BYTES }));
    case 'snappy':
      return compressBlocks(type, pieces, level, SNAPPY_STREAM_HEADER_SIZE, 0);
    case 'lz4':
      return compressBlocks(type, pieces, level, LZ4_FRAME_HEADER_SIZE, LZ4_FRAME_END_SIZE);
    case 'zstd': {
      const options = zstdCompressOptions(checkedLevel(type, level));
      return piped(pieces, zlib().createZstdCompress({ ...options, chunkSize: PIECE_BYTES }));
    }
  }
}

function* slicesOf(bytes: Uint8Array, size: number): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

/** Copies the pieces, because each is a view of the batch or of scratch space that the next codec call overwrites. */
function* copiesOf(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
  for (const piece of pieces) yield Buffer.from(piece);
}

function fedWith(transform: Transform, bytes: Uint8Array): AsyncIterable<Uint8Array> {
  transform.end(Buffer.from(bytes));
  return transform;
}

function piped(pieces: AsyncIterable<Uint8Array>, transform: Transform): AsyncIterable<Uint8Array> {
  // The callback can ignore errors, because they also reach the reader of the transform.
  return pipeline(pieces, transform, () => {});
}

/**
 * Compresses each piece separately. The blocks are independent, so together with one header and one end mark they form
 * a single stream.
 */
async function* compressBlocks(
  type: 'snappy' | 'lz4',
  pieces: AsyncIterable<Uint8Array>,
  level: number | undefined,
  headerSize: number,
  endSize: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  const empty = compress(type, new Uint8Array(0), level);
  yield empty.subarray(0, headerSize);
  for await (const piece of pieces) {
    for (const slice of slicesOf(piece, MAX_BLOCK_SIZE)) {
      const whole = compress(type, slice, level);
      yield whole.subarray(headerSize, whole.length - endSize);
    }
  }
  yield empty.subarray(headerSize);
}
