/**
 * Remembers that a write to the page cache had to wait for the disk. More such writes follow while the disk is busy:
 *
 * - Linux throttles writers once too much of the page cache has not reached the disk, for up to 200 ms at a time.
 * - On ext4, an append waits while the kernel allocates blocks for the earlier appends to that file, for 10 to 70 ms.
 *
 * Both hit the files that grow fast, which are written in large pieces.
 */

/** Without a stall, writing a megabyte takes less than 1 ms. */
const STALL_MS = 10;
/** Includes the time in the thread pool. */
const ASYNC_STALL_MS = 25;
/**
 * A stall is remembered for so many times its length. The next one may block the event loop again, so stalls take less than 1% of its time. Longer would
 * be wasteful: background writes take a quarter more processor time, and most short stalls are only waits for a busy processor.
 */
const MEMORY_FACTOR = 300;
const MAX_MEMORY_MS = 30_000;
/** Half of a producer's default `batch.size`, so that a full batch is large. */
const LARGE_WRITE_BYTES = 8 * 1024;

export class WriteStalls {
  #endMs = Number.NEGATIVE_INFINITY;

  /** See `Storage.blockingWriteBytes`. */
  blockingWriteBytes(nowMs: number): number {
    return nowMs < this.#endMs ? LARGE_WRITE_BYTES : Number.POSITIVE_INFINITY;
  }

  /** Call after each write. */
  onWritten(startMs: number, nowMs: number, isAsync: boolean): void {
    const durationMs = nowMs - startMs;
    if (durationMs < (isAsync ? ASYNC_STALL_MS : STALL_MS)) return;
    this.#endMs = Math.max(this.#endMs, nowMs + Math.min(durationMs * MEMORY_FACTOR, MAX_MEMORY_MS));
  }
}
