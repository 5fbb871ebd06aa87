/**
 * Reference counting for buffers that are recycled. The count is kept per buffer, not per view.
 *
 * For example, a request buffer goes through these steps:
 * 1. The receiver takes it from the pool, with a count of 1.
 * 2. A log stages a view of it, which raises the count to 2.
 * 3. The request completes, which lowers the count to 1.
 * 4. The log writes the view. The count drops to 0, and the buffer returns to the pool.
 *
 * Code that keeps a view longer than the call that passed it must call `holdMemory`, and `releaseMemory` when done.
 * Both do nothing for views of ordinary memory, so callers do not need to know the origin of a view.
 */
import { assert } from './assert.ts';

const registered = new WeakMap<ArrayBufferLike, ReusedMemory>();

export class ReusedMemory {
  readonly buffer: ArrayBuffer;
  readonly #onReleased: (memory: ReusedMemory) => void;
  #holds = 0;

  /** `onReleased` is called each time the last hold is released. */
  constructor(buffer: ArrayBuffer, onReleased: (memory: ReusedMemory) => void) {
    this.buffer = buffer;
    this.#onReleased = onReleased;
    registered.set(buffer, this);
  }

  get isHeld(): boolean {
    return this.#holds > 0;
  }

  hold(): void {
    this.#holds++;
  }

  release(): void {
    assert(this.#holds > 0, 'memory was released more often than held');
    this.#holds--;
    if (this.#holds === 0) this.#onReleased(this);
  }
}

/** Prevents the memory of a view from being recycled until `releaseMemory` is called. */
export function holdMemory(view: Uint8Array): void {
  registered.get(view.buffer)?.hold();
}

/**
 * Releases one hold on a view's buffer. The hold was taken either by `holdMemory`, or by the pool that handed out the
 * view. The caller must not use the view afterwards.
 */
export function releaseMemory(view: Uint8Array): void {
  registered.get(view.buffer)?.release();
}
