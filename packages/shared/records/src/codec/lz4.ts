/**
 * Reads and writes LZ4 frames as Kafka does. Blocks are independent; linked blocks are not supported. Written blocks
 * have at most 64 KiB, and blocks of up to 4 MiB can be read. Frames are written without content size and checksums.
 *
 * Layout:
 * `magic uint32 LE | flags | block descriptor | [content size int64] | header checksum | { block size uint32 LE (bit 31: stored) | block | [block checksum] } | 0 uint32 | [content checksum]`.
 * Source: the LZ4 frame format description; org.apache.kafka.common.compress.Lz4BlockOutputStream and
 * Lz4BlockInputStream.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, copyBytes } from '@skarab/base';
import { decodeBlock, encodeBlock } from './block-codec.ts';
import { encodeLz4Block, LZ4_MAX_EXPANSION, lz4BlockBound } from './lz4-block.ts';
import { MAX_BLOCK_SIZE, MatchPlan, type Viewed, viewed } from './match-plan.ts';
import { growScratch, scratchOf } from './scratch.ts';
import { searchThoroughly } from './thorough-search.ts';
import { xxhash32 } from './xxhash32.ts';

const FRAME_MAGIC = 0x184d2204;
const FLAGS = 0x60;
const DESCRIPTOR = 0x40;
/** The size of the frame header that this module writes. */
export const LZ4_FRAME_HEADER_SIZE = 7;
/** The size of the end mark that this module writes after the last block of a frame. */
export const LZ4_FRAME_END_SIZE = 4;
const STORED = 0x80000000;

/** The default level selects the fast search, as in Kafka. */
const FAST_LEVEL = 9;

let plan: MatchPlan | undefined;

function corrupt(what: string, position: number): CorruptDataError {
  return new CorruptDataError(`lz4: ${what}`, { position });
}

class FrameReader {
  private readonly input: Viewed;
  private position = 0;
  private maxBlockSize = 0;
  /** The size of the next block. */
  private blockSize = 0;
  private isStored = false;
  private hasBlockChecksum = false;
  private hasContentChecksum = false;

  constructor(bytes: Uint8Array) {
    this.input = viewed(bytes);
  }

  readHeader(checksumFromMagic: boolean): void {
    this.need(LZ4_FRAME_HEADER_SIZE);
    if (this.readUint32() !== FRAME_MAGIC) throw corrupt('wrong magic number', 0);
    const { bytes } = this.input;
    const flags = bytes[this.position++]!;
    const descriptor = bytes[this.position++]!;
    if ((flags & 0xe3) !== FLAGS) throw corrupt(`unsupported frame flags ${flags}`, 4);
    if ((descriptor & 0x8f) !== 0 || descriptor < 0x40) throw corrupt(`unsupported block descriptor ${descriptor}`, 5);
    this.maxBlockSize = 1 << (2 * (descriptor >>> 4) + 8);
    this.hasBlockChecksum = (flags & 0x10) !== 0;
    this.hasContentChecksum = (flags & 0x04) !== 0;
    if ((flags & 0x08) !== 0) this.position += 8;
    this.need(1);
    const checksum = bytes[this.position]!;
    if (!checksumFromMagic && checksum !== ((xxhash32(bytes, 4, this.position) >>> 8) & 0xff)) {
      throw corrupt('wrong header checksum', this.position);
    }
    this.position++;
  }

  /** Decompresses all blocks to scratch space. */
  readBlocks(maxBytes: number): Uint8Array {
    let target = scratchOf(0);
    let size = 0;
    for (let most = this.nextBlock(); most > 0; most = this.nextBlock()) {
      target = growScratch(target, size + most, size);
      size = this.readBlock(target, size, Math.min(size + most, maxBytes));
    }
    return target.bytes.subarray(0, size);
  }

  /** Decompresses one block at a time; each is a view of scratch space. */
  *blocks(): Generator<Uint8Array> {
    for (let most = this.nextBlock(); most > 0; most = this.nextBlock()) {
      const target = scratchOf(most);
      yield target.bytes.subarray(0, this.readBlock(target, 0, most));
    }
  }

  /** Reads the header of the next block. Returns the maximum size of its output, or 0 at the end of the frame. */
  private nextBlock(): number {
    this.need(4);
    const header = this.readUint32();
    this.blockSize = header & ~STORED;
    this.isStored = header >= STORED;
    const { blockSize, maxBlockSize } = this;
    if (blockSize === 0) {
      if (this.hasContentChecksum) this.need(4);
      return 0;
    }
    if (blockSize > maxBlockSize) throw corrupt(`block size ${blockSize} exceeds ${maxBlockSize}`, this.position);
    this.need(blockSize + (this.hasBlockChecksum ? 4 : 0));
    return this.isStored ? blockSize : Math.min(maxBlockSize, blockSize * LZ4_MAX_EXPANSION);
  }

  private readBlock(target: Viewed, to: number, limit: number): number {
    const { blockSize } = this;
    const from = this.position;
    const end = from + blockSize;
    this.position = end;
    if (this.hasBlockChecksum && xxhash32(this.input.bytes, from, end) !== this.readUint32()) {
      throw corrupt('wrong block checksum', from);
    }
    if (!this.isStored) return decodeBlock('lz4', this.input.bytes, from, end, target.bytes, to, limit);
    if (blockSize > limit - to) throw corrupt('decompressed size exceeds its limit', from);
    copyBytes(this.input.bytes.subarray(from, end), target.bytes, to);
    return to + blockSize;
  }

  private need(size: number): void {
    if (size > this.input.bytes.length - this.position) throw corrupt('truncated frame', this.position);
  }

  private readUint32(): number {
    const value = this.input.view.getUint32(this.position, true);
    this.position += 4;
    return value;
  }
}

/**
 * Decompresses a frame to at most `maxBytes` into scratch space.
 *
 * `hasV0Checksum` must be set for messages v0: their header checksum covers the wrong bytes and is ignored.
 */
export function lz4DecompressToScratch(bytes: Uint8Array, maxBytes: number, hasV0Checksum = false): Uint8Array {
  const reader = new FrameReader(bytes);
  reader.readHeader(hasV0Checksum);
  return reader.readBlocks(maxBytes);
}

/**
 * Decompresses a frame one block at a time. Each block is a view of scratch space, which the next codec call
 * overwrites.
 */
export function* lz4Blocks(bytes: Uint8Array): Generator<Uint8Array> {
  const reader = new FrameReader(bytes);
  reader.readHeader(false);
  yield* reader.blocks();
}

/** Encodes one block with the search that `level` selects. Returns the position after the output. */
function encode(input: Viewed, start: number, end: number, level: number, target: Viewed, to: number): number {
  if (level === FAST_LEVEL) return encodeBlock('lz4', input.bytes, start, end, target.bytes, to);
  plan ??= new MatchPlan();
  searchThoroughly(input, start, end, Math.ceil(1.5 ** (level - 1)), plan);
  return encodeLz4Block(input, start, end, plan, target, to);
}

/**
 * Compresses to one LZ4 frame. Level 9, the default, uses the fast match search. The other levels, from 1 to 17, use
 * the thorough search and try harder as the level rises.
 */
export function lz4Compress(bytes: Uint8Array, level: number): Uint8Array {
  const input = viewed(bytes);
  const blockCount = Math.ceil(bytes.length / MAX_BLOCK_SIZE);
  const target = scratchOf(LZ4_FRAME_HEADER_SIZE + lz4BlockBound(bytes.length) + blockCount * 32 + LZ4_FRAME_END_SIZE);
  let position = writeHeader(target);
  for (let start = 0; start < bytes.length; start += MAX_BLOCK_SIZE) {
    const end = Math.min(start + MAX_BLOCK_SIZE, bytes.length);
    position = writeBlock(input, start, end, level, target, position);
  }
  target.view.setUint32(position, 0, true);
  return Buffer.from(target.bytes.subarray(0, position + LZ4_FRAME_END_SIZE));
}

function writeHeader({ bytes, view }: Viewed): number {
  view.setUint32(0, FRAME_MAGIC, true);
  bytes[4] = FLAGS;
  bytes[5] = DESCRIPTOR;
  bytes[6] = xxhash32(bytes, 4, 6) >>> 8;
  return LZ4_FRAME_HEADER_SIZE;
}

function writeBlock(
  input: Viewed,
  start: number,
  end: number,
  level: number,
  target: Viewed,
  position: number,
): number {
  const size = encode(input, start, end, level, target, position + 4) - position - 4;
  if (size < end - start) {
    target.view.setUint32(position, size, true);
    return position + 4 + size;
  }
  target.view.setUint32(position, STORED + (end - start), true);
  target.bytes.set(input.bytes.subarray(start, end), position + 4);
  return position + 4 + (end - start);
}
