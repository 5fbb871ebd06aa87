/**
 * Compresses large input without blocking the event loop. gzip and zstd run in the threads of node:zlib. Snappy and LZ4
 * run in this thread, piece by piece.
 */
import { Buffer } from 'node:buffer';
import { promisify } from 'node:util';
import type { BatchBuilder } from '../batch-builder.ts';
import { checkedLevel, compress } from '../codec/codec.ts';
import { zlib } from '../codec/node-zlib.ts';
import { zstdCompressOptions } from '../codec/zstd.ts';
import type { CompressionType } from '../compression-type.ts';
import { compressPieces } from './codec-pieces.ts';

/**
 * Compressing this many bytes takes up to two milliseconds. For smaller input, handing the work to a thread costs more
 * than it saves.
 */
const PIECE_BYTES = 64 * 1024;

/**
 * Compresses the records of a batch, so that `build` need not do it. No record may be appended afterwards. `pause`
 * yields to the event loop.
 */
export async function compressInBackground(builder: BatchBuilder, pause: () => Promise<void>): Promise<void> {
  const { compression = 'none', compressionLevel } = builder.options;
  builder.compressed = await compressed(compression, builder.recordBytes, compressionLevel, pause);
}

async function compressed(
  type: CompressionType,
  bytes: Uint8Array,
  level: number | undefined,
  pause: () => Promise<void>,
): Promise<Uint8Array> {
  if (bytes.length <= PIECE_BYTES) {
    await pause();
    return compress(type, bytes, level);
  }
  // With this chunk size, most compressed output fits into one chunk.
  const chunkSize = bytes.length / 2;
  if (type === 'gzip') return promisify(zlib().gzip)(bytes, { level: checkedLevel(type, level), chunkSize });
  if (type === 'zstd')
    return promisify(zlib().zstdCompress)(bytes, { ...zstdCompressOptions(checkedLevel(type, level)), chunkSize });
  const packed: Uint8Array[] = [];
  for await (const piece of compressPieces(type, pacedPieces(bytes, pause), level)) packed.push(piece);
  return Buffer.concat(packed);
}

async function* pacedPieces(bytes: Uint8Array, pause: () => Promise<void>): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    await pause();
    yield bytes.subarray(at, at + PIECE_BYTES);
  }
}
