/**
 * Allocates small frames from slabs, and reuses a slab once all of its frames are released.
 *
 * A frame that is never released prevents the reuse of its slab. The frame and the slab are then garbage-collected
 * together.
 */
import { Buffer } from 'node:buffer';
import { ReusedMemory } from '@skarab/base';

const SLAB_BYTES = 64 * 1024;
/** Frames start at multiples of this size, so that they can contain aligned 64-bit numbers. */
const ALIGNMENT = 8;
const MAX_IDLE_SLABS = 16;

/** The largest frame that is allocated from a slab. */
export const MAX_SMALL_FRAME: number = SLAB_BYTES / 8;

export class FrameSlabs {
  readonly #onUnheld: (slab: ReusedMemory) => void;
  readonly #idle: ReusedMemory[] = [];
  #current: ReusedMemory;
  /** Allocated bytes of the current slab. */
  #used = 0;

  /** `onUnheld` is called when all frames of a slab have been released, before the slab is reused. */
  constructor(onUnheld: (slab: ReusedMemory) => void) {
    this.#onUnheld = onUnheld;
    this.#current = this.#newSlab();
  }

  /**
   * Returns an uninitialized buffer of exactly `length` bytes. `length` must not exceed `MAX_SMALL_FRAME`. The caller
   * must release the buffer.
   */
  acquire(length: number): Buffer {
    if (this.#used + length > SLAB_BYTES) {
      this.#current = this.#idle.pop() ?? this.#newSlab();
      this.#used = 0;
    }
    const frame = Buffer.from(this.#current.buffer, this.#used, length);
    this.#used += Math.ceil(length / ALIGNMENT) * ALIGNMENT;
    this.#current.hold();
    return frame;
  }

  #newSlab(): ReusedMemory {
    return new ReusedMemory(new ArrayBuffer(SLAB_BYTES), (slab) => {
      this.#onUnheld(slab);
      if (slab === this.#current) this.#used = 0;
      else if (this.#idle.length < MAX_IDLE_SLABS) this.#idle.push(slab);
    });
  }
}
