/**
 * Snappy as used by Kafka clients: the chunked stream of the Java clients (snappy-java, "xerial"), and the raw blocks
 * of some other clients.
 *
 * This module reads both formats, and writes the stream. The formats cannot be confused: read as a raw block, the
 * stream's header would begin with a copy, which is invalid. Layout of the stream:
 * `0x82 "SNAPPY" 0 | version int32 | lowest compatible version int32 | { chunk size int32 | block }`, big-endian.
 * Streams may be concatenated. Source: snappy-java's SnappyOutputStream and SnappyInputStream.
 */
import { Buffer } from 'node:buffer';
import { readInt32, writeInt32 } from '@skarab/base';
import { decodeBlock, encodeBlock } from './block-codec.ts';
import type { Viewed } from './match-plan.ts';
import { growScratch, scratchOf } from './scratch.ts';
import { corruptSnappy, readSnappyPreamble, snappyBlockBound, writeSnappyPreamble } from './snappy-block.ts';

const STREAM_MAGIC = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0);
/** The size of the stream header, which precedes the chunks. */
export const SNAPPY_STREAM_HEADER_SIZE = 16;
const STREAM_VERSION = 1;
/** The chunk size of the Java clients. */
const CHUNK_SIZE = 32 * 1024;

function isStreamHeader(bytes: Uint8Array, position: number): boolean {
  if (bytes.length - position < SNAPPY_STREAM_HEADER_SIZE) return false;
  return STREAM_MAGIC.every((byte, i) => bytes[position + i] === byte);
}

/** Yields the position of each block of a stream. If `bytes` is a raw block, it yields only that block. */
function* blocksIn(bytes: Uint8Array): Generator<{ readonly from: number; readonly end: number }> {
  if (!isStreamHeader(bytes, 0)) {
    yield { from: 0, end: bytes.length };
    return;
  }
  for (let position = 0; position < bytes.length; ) {
    if (isStreamHeader(bytes, position)) {
      position += SNAPPY_STREAM_HEADER_SIZE;
      continue;
    }
    if (bytes.length - position < 4) throw corruptSnappy('truncated chunk size', position);
    const end = position + 4 + readInt32(bytes, position);
    if (end <= position + 4 || end > bytes.length) throw corruptSnappy('invalid chunk size', position);
    yield { from: position + 4, end };
    position = end;
  }
}

/** Decompresses blocks one after another into scratch space. */
class BlockReader {
  private readonly bytes: Uint8Array;
  private readonly maxBytes: number;
  private target: Viewed = scratchOf(0);
  private size = 0;

  constructor(bytes: Uint8Array, maxBytes: number) {
    this.bytes = bytes;
    this.maxBytes = maxBytes;
  }

  readBlock(from: number, end: number): void {
    const { uncompressedSize, position } = readSnappyPreamble(this.bytes, from, end);
    const limit = this.size + uncompressedSize;
    if (limit > this.maxBytes) throw corruptSnappy(`decompressed size exceeds ${this.maxBytes} bytes`, from);
    this.target = growScratch(this.target, limit, this.size);
    decodeBlock('snappy', this.bytes, position, end, this.target.bytes, this.size, limit);
    this.size = limit;
  }

  get result(): Uint8Array {
    return this.target.bytes.subarray(0, this.size);
  }
}

/** Decompresses a stream or a raw block to at most `maxBytes` into scratch space. */
export function snappyDecompressToScratch(bytes: Uint8Array, maxBytes: number): Uint8Array {
  const reader = new BlockReader(bytes, maxBytes);
  for (const { from, end } of blocksIn(bytes)) reader.readBlock(from, end);
  return reader.result;
}

/** Decompresses one block at a time. Each block is a view of scratch space, which the next codec call overwrites. */
export function* snappyBlocks(bytes: Uint8Array): Generator<Uint8Array> {
  for (const { from, end } of blocksIn(bytes)) {
    const { uncompressedSize, position } = readSnappyPreamble(bytes, from, end);
    const target = scratchOf(uncompressedSize);
    decodeBlock('snappy', bytes, position, end, target.bytes, 0, uncompressedSize);
    yield target.bytes.subarray(0, uncompressedSize);
  }
}

/** Compresses to one stream. */
export function snappyCompress(bytes: Uint8Array): Uint8Array {
  const chunkCount = Math.ceil(bytes.length / CHUNK_SIZE);
  const { bytes: target } = scratchOf(SNAPPY_STREAM_HEADER_SIZE + snappyBlockBound(bytes.length) + chunkCount * 40);
  target.set(STREAM_MAGIC);
  writeInt32(target, 8, STREAM_VERSION);
  writeInt32(target, 12, STREAM_VERSION);
  let position = SNAPPY_STREAM_HEADER_SIZE;
  for (let start = 0; start < bytes.length; start += CHUNK_SIZE) {
    const end = Math.min(start + CHUNK_SIZE, bytes.length);
    const elements = writeSnappyPreamble(end - start, target, position + 4);
    const blockEnd = encodeBlock('snappy', bytes, start, end, target, elements);
    writeInt32(target, position, blockEnd - position - 4);
    position = blockEnd;
  }
  return Buffer.from(target.subarray(0, position));
}
