/**
 * Encodes and decodes LZ4 and Snappy blocks in WebAssembly, two to three times as fast as in JavaScript. The sources
 * are in packages/shared/records/assembly.
 *
 * A block is copied into the module's memory and the result out of it, which adds a tenth to the time. WebAssembly
 * memory never shrinks, so a module is dropped after a large block has grown its memory.
 */
import { Buffer } from 'node:buffer';
import { assert, CorruptDataError, copyBytes } from '@skarab/base';
import { blockCodec } from './generated/block-codec.ts';
import { snappyBlockBound } from './snappy-block.ts';

/** A module with more memory than this is not reused. */
const RETAINED_BYTES = 8 * 1024 * 1024;
const PAGE_SIZE = 65536;
/**
 * The number of bytes that the module reads and writes at a time. Only the encoders write beyond the end of a block.
 */
const ALIGNMENT = 16;
/** The encoders' hash table, at the start of the memory. */
const TABLE_SIZE = 16 * 1024;

/** Maps the decoders' negative return values to error messages. See assembly/fault.ts. */
const faults: Readonly<Record<number, string>> = {
  [-1]: 'truncated length',
  [-2]: 'literals are too long',
  [-3]: 'truncated match offset',
  [-4]: 'match offset is outside of the block',
  [-5]: 'match is too long',
  [-6]: 'premature end of block',
};

/**
 * The subset of the WebAssembly API that this file uses. It is declared here because TypeScript provides these types
 * only as part of the DOM library.
 */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: object };
};

/**
 * The exports of the WebAssembly module. Positions are offsets into its memory, and a negative result is an error code
 * (see `faults`).
 */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  encodeLz4(table: number, from: number, end: number, to: number): number;
  encodeSnappy(table: number, from: number, end: number, to: number): number;
  decodeLz4(from: number, end: number, to: number, limit: number): number;
  decodeSnappy(from: number, end: number, to: number, limit: number): number;
}

let program: object | undefined;
let retained: Exports | undefined;

function instantiate(): Exports {
  program ??= new WebAssembly.Module(Buffer.from(blockCodec, 'base64'));
  return new WebAssembly.Instance(program).exports as Exports;
}

/** Returns a module with at least `size` bytes of memory. */
function codec(size: number): Exports {
  const exports = retained ?? instantiate();
  const missing = size - exports.memory.buffer.byteLength;
  if (missing > 0) exports.memory.grow(Math.ceil(missing / PAGE_SIZE));
  retained = exports.memory.buffer.byteLength > RETAINED_BYTES ? undefined : exports;
  return exports;
}

function aligned(size: number): number {
  return Math.ceil(size / ALIGNMENT) * ALIGNMENT;
}

/**
 * Encodes `source[from, end)` with a fast search, and writes the result to `target` at `to`. Returns the position after
 * the output. The input may have at most 64 KiB, and `target` must have room for the format's worst case. The size that
 * precedes a Snappy block is not written.
 */
export function encodeBlock(
  format: 'lz4' | 'snappy',
  source: Uint8Array,
  from: number,
  end: number,
  target: Uint8Array,
  to: number,
): number {
  const inputEnd = TABLE_SIZE + end - from;
  const start = aligned(inputEnd);
  const module = codec(start + snappyBlockBound(end - from) + ALIGNMENT);
  const memory = new Uint8Array(module.memory.buffer);
  memory.set(source.subarray(from, end), TABLE_SIZE);
  const encode = format === 'lz4' ? module.encodeLz4 : module.encodeSnappy;
  const size = encode(0, TABLE_SIZE, inputEnd, start);
  target.set(memory.subarray(start, start + size), to);
  return to + size;
}

/**
 * Decodes the block `source[from, end)` to `target[to, limit)`, which a Snappy block must fill exactly. Returns the
 * position after the output.
 *
 * @throws CorruptDataError if the block is malformed or exceeds `limit`.
 */
export function decodeBlock(
  format: 'lz4' | 'snappy',
  source: Uint8Array,
  from: number,
  end: number,
  target: Uint8Array,
  to: number,
  limit: number,
): number {
  assert(limit <= target.length, 'limit exceeds the target');
  const start = aligned(end - from);
  const module = codec(start + limit - to);
  const memory = new Uint8Array(module.memory.buffer);
  copyBytes(source.subarray(from, end), memory, 0);
  const decode = format === 'lz4' ? module.decodeLz4 : module.decodeSnappy;
  const size = decode(0, end - from, start, start + limit - to);
  if (size < 0) throw new CorruptDataError(`${format}: ${faults[size]}`, { position: from });
  target.set(memory.subarray(start, start + size), to);
  return to + size;
}
