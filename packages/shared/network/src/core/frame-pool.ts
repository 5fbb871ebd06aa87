/**
 * Recycles the buffers of frames, so that a steady stream of produce requests allocates nothing.
 *
 * A buffer is reused after its last release (`releaseMemory`). Small frames are parts of slabs, see `FrameSlabs`. Large
 * frames have size classes: powers of two from 16 KiB to 4 MiB, plus a sixteenth, because the size of a batch is often
 * a power of two and its request is slightly larger. The pool keeps at most `maxIdleBytes`, and drops buffers of the
 * least recently used size first. A dropped buffer is freed immediately, because the garbage collector hardly ever runs
 * in an idle node.
 */
import { Buffer } from 'node:buffer';
import { ReusedMemory, releaseMemory } from '@skarab/base';
import { FrameSlabs, MAX_SMALL_FRAME } from './frame-slabs.ts';

const MIN_SHIFT = 14;
const MAX_SHIFT = 22;
/** The fill byte with which tests overwrite released memory. No valid batch, length or offset begins with this byte. */
const OVERWRITTEN = 0xdd;

/** The unused buffers of one size. */
interface SizeClass {
  readonly size: number;
  readonly idle: ReusedMemory[];
  /** The value of `#uses` when a buffer of this size was last acquired. */
  lastUse: number;
}

const sizeOf = (shift: number): number => (1 << shift) + (1 << (shift - 4));

export class FramePool {
  readonly #classes: readonly SizeClass[] = Array.from({ length: MAX_SHIFT - MIN_SHIFT + 1 }, (_, index) => ({
    size: sizeOf(index + MIN_SHIFT),
    idle: [],
    lastUse: 0,
  }));
  readonly #slabs = new FrameSlabs((slab) => this.#overwrite(slab));
  readonly #maxIdleBytes: number;
  readonly #overwritesReleased: boolean;
  #idleBytes = 0;
  #uses = 0;

  /** `overwritesReleased`: overwrites released memory, so that tests detect code that still reads it. */
  constructor(maxIdleBytes: number, overwritesReleased = false) {
    this.#maxIdleBytes = maxIdleBytes;
    this.#overwritesReleased = overwritesReleased;
    // When a process first frees a buffer, V8 discards all optimized code that uses typed arrays. Now it has none.
    Buffer.from(new ArrayBuffer(1)).buffer.transfer(0);
  }

  /** The total size of the large buffers that are kept for reuse. */
  get idleBytes(): number {
    return this.#idleBytes;
  }

  /**
   * Returns an uninitialized buffer of exactly `length` bytes. The caller must release the buffer. Unwritten pages take
   * no physical memory.
   */
  acquire(length: number): Buffer {
    if (length <= MAX_SMALL_FRAME) return this.#slabs.acquire(length);
    const memory = this.#memoryFor(length);
    memory.hold();
    return Buffer.from(memory.buffer, 0, length);
  }

  /** Releases a frame that `acquire` has returned. */
  release(frame: Buffer): void {
    releaseMemory(frame);
  }

  #memoryFor(length: number): ReusedMemory {
    const fitting = this.#classOf(length);
    if (fitting === undefined) return new ReusedMemory(new ArrayBuffer(length), free);
    fitting.lastUse = ++this.#uses;
    const kept = fitting.idle.pop();
    if (kept === undefined)
      return new ReusedMemory(new ArrayBuffer(fitting.size), (memory) => this.#keep(memory, fitting));
    this.#idleBytes -= fitting.size;
    return kept;
  }

  #keep(memory: ReusedMemory, own: SizeClass): void {
    while (this.#idleBytes + own.size > this.#maxIdleBytes) {
      if (this.#dropOneUsedBefore(own)) continue;
      free(memory);
      return;
    }
    this.#overwrite(memory);
    this.#idleBytes += own.size;
    own.idle.push(memory);
  }

  /** Returns the smallest class for `length` bytes; undefined if they exceed the largest one. */
  #classOf(length: number): SizeClass | undefined {
    const shift = 31 - Math.clz32(length);
    const index = Math.max(0, (length <= sizeOf(shift) ? shift : shift + 1) - MIN_SHIFT);
    return this.#classes[index];
  }

  /**
   * Frees one buffer of the least recently used size class. If that class is `own`, the class of the caller's buffer,
   * frees nothing and returns false.
   */
  #dropOneUsedBefore(own: SizeClass): boolean {
    let oldest = own;
    for (const each of this.#classes) if (each.idle.length > 0 && each.lastUse < oldest.lastUse) oldest = each;
    const dropped = oldest === own ? undefined : oldest.idle.pop();
    if (dropped === undefined) return false;
    this.#idleBytes -= oldest.size;
    free(dropped);
    return true;
  }

  #overwrite({ buffer }: ReusedMemory): void {
    if (this.#overwritesReleased) new Uint8Array(buffer).fill(OVERWRITTEN);
  }
}

/** Returns memory to the operating system immediately. Existing views of it become empty. */
function free({ buffer }: ReusedMemory): void {
  buffer.transfer(0);
}
