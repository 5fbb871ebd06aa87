/**
 * A pool of batch buffers. A buffer is reused after the broker has responded to its batch. Allocating 16 KiB for each
 * batch would cost more than encoding its records.
 */
import { Buffer } from 'node:buffer';

/** The smallest buffer, for partitions that send few records at a time. */
const SMALL_BYTES = 512;
/** Spare room in each buffer, because the record that fills a batch may be larger than estimated. */
const MARGIN_BYTES = 512;

export class BatchMemory {
  readonly #batchSize: number;
  readonly #maxFreeBytes: number;
  /**
   * Maps a buffer length to the free buffers of that length. Each length is the batch size times a power of two, plus
   * `MARGIN_BYTES`.
   */
  readonly #free = new Map<number, Buffer[]>();
  #freeBytes = 0;

  /** Keeps at most `maxFreeBytes` for reuse. */
  constructor(batchSize: number, maxFreeBytes: number) {
    this.#batchSize = Math.max(batchSize, SMALL_BYTES);
    this.#maxFreeBytes = maxFreeBytes;
  }

  /** Returns a buffer for a new batch. `expectedBytes` is the size of the previous batch of the same partition. */
  acquire(expectedBytes: number): Buffer {
    let size = Math.max(expectedBytes * 2, SMALL_BYTES);
    if (size < this.#batchSize) return Buffer.allocUnsafe(size);
    size = this.#batchSize;
    while (size < expectedBytes) size *= 2;
    const length = size + MARGIN_BYTES;
    const free = this.#free.get(length) ?? [];
    this.#free.set(length, free);
    const buffer = free.pop();
    if (buffer === undefined) return Buffer.allocUnsafeSlow(length);
    this.#freeBytes -= length;
    return buffer;
  }

  release(buffer: Buffer): void {
    const free = this.#free.get(buffer.length);
    if (free === undefined || this.#freeBytes + buffer.length > this.#maxFreeBytes) return;
    free.push(buffer);
    this.#freeBytes += buffer.length;
  }
}
