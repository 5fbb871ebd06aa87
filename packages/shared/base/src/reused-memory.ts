/**
 * Reference counting for buffers that are recycled. The count is kept per buffer, not per view.
 *
 * ```
 *  taken from the pool ─► held by the receiver (1) ─► a log stages a view (2) ─► request completed (1) ─► written (0) ─► returned to the pool
 * ```
 * Code that keeps a view longer than the call that passed it must call `holdMemory`, and `releaseMemory` when done. Both do nothing for views of
 * ordinary memory, so callers do not need to know the origin of a view.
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

/** Releases one hold, by `holdMemory` or by the pool that handed out the view. The caller must not use the view afterwards. */
export function releaseMemory(view: Uint8Array): void {
  registered.get(view.buffer)?.release();
}
