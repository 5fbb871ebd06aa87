/**
 * Buffers the bytes that arrive while a connection is paused. They are packed into blocks, so that many tiny pieces
 * take no more memory than one large one.
 */
import type { Buffer } from 'node:buffer';
import type { FramePool } from './frame-pool.ts';

const BLOCK_BYTES = 64 * 1024;

export class Backlog {
  readonly #pool: FramePool;
  readonly #blocks: { readonly bytes: Buffer; length: number }[] = [];

  constructor(pool: FramePool) {
    this.#pool = pool;
  }

  get isEmpty(): boolean {
    return this.#blocks.length === 0;
  }

  /** Appends a copy of `bytes`. */
  push(bytes: Buffer): void {
    for (let position = 0; position < bytes.length; ) {
      if ((this.#blocks.at(-1)?.length ?? BLOCK_BYTES) === BLOCK_BYTES)
        this.#blocks.push({ bytes: this.#pool.acquire(BLOCK_BYTES), length: 0 });
      const last = this.#blocks.at(-1)!;
      const copied = bytes.copy(last.bytes, last.length, position);
      last.length += copied;
      position += copied;
    }
  }

  /**
   * Removes the oldest block and passes its bytes to `use`. They are valid only during that call. The backlog must not
   * be empty.
   */
  shift(use: (bytes: Buffer) => void): void {
    const { bytes, length } = this.#blocks.shift()!;
    use(bytes.subarray(0, length));
    this.#pool.release(bytes);
  }

  clear(): void {
    for (const { bytes } of this.#blocks.splice(0)) this.#pool.release(bytes);
  }
}
