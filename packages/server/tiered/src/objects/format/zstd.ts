/** Compresses and decompresses chunks in the threads of node:zlib. */
import type { ZstdOptions } from 'node:zlib';
import { freeMemory } from '@skarab/base';
import { PAGE_SIZE, pieceWriter } from './pieces.ts';

/** Returns node:zlib, which is loaded on first use. */
export const zlib = (): typeof import('node:zlib') => process.getBuiltinModule('node:zlib');

/** Aiven's plugin can read only zstd frames that declare their content size. */
export const frameOptions = (size: number): ZstdOptions => ({ pledgedSrcSize: size }) as ZstdOptions;

/**
 * Compresses `pieces`, which have `size` bytes in total, into one zstd frame. The source may reuse a piece's buffer
 * once the next piece is requested.
 */
export async function* compressed(pieces: AsyncIterable<Uint8Array>, size: number): AsyncGenerator<Uint8Array> {
  const stream = zlib().createZstdCompress({ ...frameOptions(size), chunkSize: Math.min(PAGE_SIZE, size + 1024) });
  const output: Uint8Array[] = [];
  const ended = new Promise((resolve, reject) => stream.on('end', resolve).on('error', reject));
  stream.on('data', (piece: Uint8Array) => output.push(piece));
  try {
    for await (const piece of pieces) {
      await Promise.race([ended, new Promise((resolve) => stream.write(piece, resolve))]);
      yield* output.splice(0);
    }
    stream.end();
    await ended;
    yield* output;
  } finally {
    stream.destroy();
  }
}

/** @throws Error unless the frame fills `targets` exactly. */
export function decompressInto(frame: readonly Uint8Array[], targets: readonly Uint8Array[]): Promise<void> {
  let missing = targets.reduce((sum, target) => sum + target.length, 0);
  const write = pieceWriter(targets);
  const stream = zlib().createZstdDecompress({ chunkSize: Math.min(PAGE_SIZE, missing + 64) });

  return new Promise((resolve, reject) => {
    stream.on('data', (piece: Uint8Array) => {
      missing -= piece.length;
      if (missing >= 0) write(piece);
      else stream.destroy(new Error('a chunk is larger than its manifest says'));
      // Free node:zlib's output buffer only if this piece reaches its end, because node:zlib has then moved on to a new
      // buffer. Buffers smaller than a page come from a shared pool and must not be freed.
      if (piece.buffer.byteLength === PAGE_SIZE && piece.byteOffset + piece.length === PAGE_SIZE)
        freeMemory(new Uint8Array(piece.buffer));
    });
    stream.on('error', reject);
    // Wait for 'close', because 'end' can be emitted while a zlib thread still reads the input after the frame.
    stream.on('close', () =>
      missing === 0 ? resolve() : reject(new Error('a chunk is smaller than its manifest says')),
    );
    for (const piece of frame) stream.write(piece);
    stream.end();
  });
}
