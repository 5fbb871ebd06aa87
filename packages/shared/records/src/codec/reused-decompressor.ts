/**
 * A node:zlib decompressor that is reused for all batches. It writes its output to scratch space.
 *
 * The synchronous functions of node:zlib create a stream, a context and an output buffer for each call. With zstd,
 * creating these objects and garbage-collecting them takes longer than the decompression. Node has no public way to
 * reuse them, so this class calls the stream's internal handle in the same way as those functions do.
 */
import { tooLarge } from './node-zlib.ts';
import { scratchOf } from './scratch.ts';

/**
 * The largest result that this class produces. For a larger result, the caller must use the functions of node:zlib. The
 * limit also bounds the memory of the decompressor's window.
 */
const MAX_OUTPUT_BYTES = 2 * 1024 * 1024;

type Range = [bytes: Uint8Array, position: number, size: number];

/** A stream of node:zlib with its undocumented fields. */
interface Stream {
  readonly destroyed: boolean;
  on(event: 'error', listener: () => void): Stream;
  reset?(): void;
  readonly _handle?: { writeSync?(flush: number, ...inputAndOutput: [...Range, ...Range]): void };
  /** After a write, this holds the remaining output space and the number of unconsumed input bytes. */
  readonly _writeState?: Uint32Array;
  readonly _finishFlushFlag?: number;
}

export class ReusedDecompressor {
  readonly #codec: string;
  readonly #create: () => Stream;
  #stream: Stream | undefined;

  constructor(codec: string, create: () => Stream) {
    this.#codec = codec;
    this.#create = create;
  }

  /**
   * Decompresses `bytes` to scratch space. Returns null if the caller must fall back on the functions of node:zlib.
   * That happens for malformed input, trailing bytes, a large result, or a Node version with different internals.
   *
   * @throws CorruptDataError if the result exceeds `maxBytes`.
   */
  decompress(bytes: Uint8Array, maxBytes: number): Uint8Array | null {
    // Create a new stream after an error, which destroys the old one.
    if (this.#stream === undefined || this.#stream.destroyed) this.#stream = this.#create().on('error', () => {});
    const stream = this.#stream;
    const { _handle: handle, _writeState: unused, _finishFlushFlag: finish } = stream;
    if (handle?.writeSync === undefined || unused?.length !== 2 || finish === undefined) return null;
    if (stream.reset === undefined) return null;
    const room = Math.min(maxBytes, MAX_OUTPUT_BYTES) + 1;
    const target = scratchOf(room).bytes;
    stream.reset();
    handle.writeSync(finish, bytes, 0, bytes.length, target, 0, room);
    if (stream.destroyed) return null;
    const size = room - unused[0]!;
    if (size > maxBytes) throw tooLarge(this.#codec, maxBytes);
    return size < room && unused[1] === 0 ? target.subarray(0, size) : null;
  }
}
