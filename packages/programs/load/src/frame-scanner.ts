/**
 * Finds frames in a byte stream and keeps only the length and the first few bytes of each, which is all that a load
 * generator reads. Large responses are not copied.
 */
import { Buffer } from 'node:buffer';

const LENGTH_BYTES = 4;

export class FrameScanner {
  readonly #head: Buffer;
  readonly #onFrame: (head: Buffer, length: number) => void;
  /** Received bytes of the current frame, including its length field. */
  #seen = 0;
  /** Size of the current frame including its length field; infinite until the length field is complete. */
  #total = Number.POSITIVE_INFINITY;

  /**
   * `onFrame` is called with the frame's head and the frame's length. The head is the first `headBytes` bytes after the
   * length field. The next frame overwrites the head's buffer.
   */
  constructor(headBytes: number, onFrame: (head: Buffer, length: number) => void) {
    this.#head = Buffer.alloc(LENGTH_BYTES + headBytes);
    this.#onFrame = onFrame;
  }

  /** Processes the received bytes `chunk[0, length)`. */
  push(chunk: Uint8Array, length: number): void {
    let position = 0;
    while (position < length) {
      if (this.#seen < this.#head.length) this.#fillHead(chunk, position, length);
      if (this.#seen + length - position < LENGTH_BYTES) {
        this.#seen += length - position;
        return;
      }
      if (this.#seen < LENGTH_BYTES) this.#total = LENGTH_BYTES + this.#head.readInt32BE(0);
      const taken = Math.min(this.#total - this.#seen, length - position);
      this.#seen += taken;
      position += taken;
      if (this.#seen < this.#total) return;
      const frameLength = this.#total - LENGTH_BYTES;
      this.#seen = 0;
      this.#total = Number.POSITIVE_INFINITY;
      this.#onFrame(this.#head.subarray(LENGTH_BYTES), frameLength);
    }
  }

  #fillHead(chunk: Uint8Array, position: number, length: number): void {
    const count = Math.min(this.#head.length - this.#seen, length - position);
    this.#head.set(chunk.subarray(position, position + count), this.#seen);
  }
}
