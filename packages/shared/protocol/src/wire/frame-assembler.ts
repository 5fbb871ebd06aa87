/**
 * Splits a byte stream into Kafka frames: a 4-byte big-endian length, then that many bytes.
 *
 * Small frames, and the start of large frames, are read into a shared buffer. `push` then copies them into the frame's
 * own buffer. The rest of a large frame is read directly into the frame's buffer (`space`, then `fill`), which avoids
 * the copy.
 *
 * This class does no I/O. It calls back with each complete frame.
 *
 * Invariant: uses no more memory than what has arrived, plus one first buffer. The buffer of a larger frame has the
 * frame's length, and the operating system provides its memory as bytes are written to it.
 */
import { Buffer } from 'node:buffer';

/** The announced length is negative or above the limit, so the stream cannot be read any further. */
export interface FrameError {
  readonly length: number;
  readonly maxBytes: number;
}

/**
 * Provides the buffers for frames. A buffer is given back if its frame needs a larger buffer, or is never completed.
 */
export interface FrameMemory {
  acquire(length: number): Buffer;
  release(frame: Buffer): void;
}

/**
 * The maximum memory that is allocated for a frame before its bytes arrive. It covers a producer's default
 * `max.request.size` of 1 MiB, plus room for the rest of the request.
 */
const FIRST_ALLOCATION_BYTES = (1 << 20) + (1 << 16);
/**
 * If less than this remains of a frame, it is read through the shared buffer, so that the same read can also receive
 * the next frame.
 */
const MIN_SPACE_BYTES = 64 * 1024;

export class FrameAssembler {
  /** The maximum frame size. A change applies only to frames that have not started to arrive. */
  maxBytes: number;
  readonly #memory: FrameMemory;
  readonly #onFrame: (frame: Buffer) => void;
  readonly #header = Buffer.alloc(4);
  #headerLength = 0;
  #frame: Buffer | undefined;
  #frameLength = 0;
  #received = 0;

  /** `maxBytes` is `socket.request.max.bytes`. */
  constructor(maxBytes: number, memory: FrameMemory, onFrame: (frame: Buffer) => void) {
    this.maxBytes = maxBytes;
    this.#memory = memory;
    this.#onFrame = onFrame;
  }

  /** True if part of a frame has arrived. */
  get isMidFrame(): boolean {
    return this.#headerLength > 0;
  }

  /** The length of the incoming frame once `FIRST_ALLOCATION_BYTES` of it have arrived, and 0 before that. */
  get largeFrameBytes(): number {
    return this.#received >= FIRST_ALLOCATION_BYTES ? this.#frameLength : 0;
  }

  /** Releases the buffer of an incomplete frame. The assembler must not be used after this. */
  discard(): void {
    if (this.#frame !== undefined) this.#memory.release(this.#frame);
    this.#frame = undefined;
  }

  /**
   * The buffer into which the caller should read the next bytes, before it calls `fill`. If this is undefined, the
   * caller should pass the bytes to `push` instead.
   */
  get space(): Buffer | undefined {
    if (this.#frame === undefined || this.#frameLength - this.#received < MIN_SPACE_BYTES) return undefined;
    return this.#roomFor(this.#received + MIN_SPACE_BYTES).subarray(this.#received);
  }

  /** Call this after reading the next `length` bytes into the last `space`. */
  fill(length: number): void {
    this.#received += length;
    if (this.#received === this.#frameLength) this.#emit();
  }

  /** Consumes `chunk[0, length)` and keeps no view of it. After an error the connection must be closed. */
  push(chunk: Buffer, length: number): FrameError | undefined {
    let position = 0;

    while (position < length) {
      if (this.#headerLength < 4) {
        const taken = Math.min(4 - this.#headerLength, length - position);
        chunk.copy(this.#header, this.#headerLength, position, position + taken);
        this.#headerLength += taken;
        position += taken;
        if (this.#headerLength < 4) return undefined;
        const announced = this.#header.readInt32BE(0);
        if (announced < 0 || announced > this.maxBytes) return { length: announced, maxBytes: this.maxBytes };
        this.#frameLength = announced;
        this.#received = 0;
        this.#frame = undefined;
      }

      position += this.#take(chunk, position, length);
      if (this.#received === this.#frameLength) this.#emit();
    }

    return undefined;
  }

  #take(chunk: Buffer, position: number, length: number): number {
    const taken = Math.min(this.#frameLength - this.#received, length - position);
    chunk.copy(this.#roomFor(this.#received + taken), this.#received, position, position + taken);
    this.#received += taken;
    return taken;
  }

  /** Returns the frame's buffer, grown to at least `needed` bytes. */
  #roomFor(needed: number): Buffer {
    const frame = this.#frame;
    if (frame === undefined) {
      const wanted = Math.max(Math.min(this.#frameLength, FIRST_ALLOCATION_BYTES), needed);
      this.#frame = this.#memory.acquire(wanted);
    } else if (frame.length < needed) {
      this.#frame = this.#memory.acquire(this.#frameLength);
      frame.copy(this.#frame, 0, 0, this.#received);
      this.#memory.release(frame);
    }
    return this.#frame!;
  }

  #emit(): void {
    const frame = this.#frame ?? Buffer.alloc(0);
    this.#headerLength = 0;
    this.#received = 0;
    this.#frame = undefined;
    this.#onFrame(frame);
  }
}
