/** Finds the ends of frames in a stream of bytes, without keeping any of them. Each frame begins with its size. */

const SIZE_BYTES = 4;

export class FrameEnds {
  /** How many bytes of the current frame's size field have passed. */
  #sizeBytes = 0;
  /** The size as far as it is known. Once it is complete, the bytes that the frame still lacks. */
  #left = 0;

  /** Passes over the next bytes of the stream. Returns true if at least one frame ends within them. */
  pass(bytes: Uint8Array): boolean {
    let hasEnded = false;
    for (let at = 0; at < bytes.length; ) {
      if (this.#sizeBytes < SIZE_BYTES) {
        this.#left = this.#left * 256 + bytes[at++]!;
        this.#sizeBytes++;
      } else {
        const count = Math.min(this.#left, bytes.length - at);
        this.#left -= count;
        at += count;
      }
      if (this.#sizeBytes < SIZE_BYTES || this.#left > 0) continue;
      this.#sizeBytes = 0;
      hasEnded = true;
    }
    return hasEnded;
  }
}
