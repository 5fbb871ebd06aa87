/**
 * A ring of shared memory through which one thread passes bytes to another.
 *
 * ```
 *  [ the sender's │ the receiver's, oldest first │ the sender's ]
 *                 └ released                      └ head
 * ```
 * Each byte has one owner at a time. The sender owns the bytes that are not allocated. The receiver owns each allocated
 * range until it releases that range, in the order of allocation. The ring never wakes a thread and never waits: the
 * position of a range travels in a message, and a full ring refuses to allocate.
 */
import { Buffer } from 'node:buffer';

/**
 * The size of the ring's header, which stores the position up to which the receiver has released bytes. The header has
 * a cache line to itself.
 */
const HEADER_BYTES = 64;

export class SharedRing {
  readonly bytes: Buffer;
  readonly #released: Int32Array;
  /** The end of the newest range. Only the sender knows it. */
  #head = 0;

  /** Returns the memory for a ring of `capacity` bytes. Pages that are never written take no physical memory. */
  static memory(capacity: number): SharedArrayBuffer {
    return new SharedArrayBuffer(HEADER_BYTES + capacity);
  }

  /** Sender and receiver each create a ring over the same memory. */
  constructor(memory: SharedArrayBuffer) {
    this.#released = new Int32Array(memory, 0, 1);
    this.bytes = Buffer.from(memory, HEADER_BYTES);
  }

  /**
   * Called by the sender to allocate `length` bytes, which must be at least 1. Returns the start of the range, or
   * undefined if there is no room.
   */
  allocate(length: number): number | undefined {
    let released = Atomics.load(this.#released, 0);
    if (released === this.#head) {
      // The ring is empty. Restarting at position 0 keeps a light load within a few memory pages.
      released = 0;
      this.#head = 0;
      Atomics.store(this.#released, 0, 0);
    }
    const wraps = this.#head >= released && this.#head + length > this.bytes.length;
    const start = wraps ? 0 : this.#head;
    // The head must stay short of the released position, or a full ring would look empty.
    if ((wraps || this.#head < released) && start + length >= released) return undefined;
    this.#head = start + length;
    return start;
  }

  /** Called by the receiver to release its oldest range, which ends at `end`. */
  release(end: number): void {
    Atomics.store(this.#released, 0, end);
  }
}
