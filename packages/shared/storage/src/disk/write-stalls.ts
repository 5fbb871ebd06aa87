/**
 * Remembers that a write to the page cache had to wait for the disk. More such stalls follow while the disk is busy:
 *
 * - Linux throttles writers once too much of the page cache is dirty, for up to 200 ms at a time.
 * - On ext4, an append waits while the kernel allocates blocks for the earlier appends to that file, for 10 to 70 ms.
 *
 * Both kinds of stall affect the files that grow fast, and those files are written in large pieces.
 *
 * A write also takes long if its thread is preempted, which is common on a busy host. Time spent waiting for a CPU does
 * not count as a stall.
 */

/**
 * A synchronous write that takes this long counts as a stall. Without a stall, writing a megabyte takes less than 1 ms.
 */
const STALL_MS = 10;
/**
 * An asynchronous write that takes this long counts as a stall. The threshold is higher than for a synchronous write,
 * because the time includes waiting for the thread pool.
 */
const ASYNC_STALL_MS = 25;
/**
 * A stall is remembered for this many times its duration. During that time, large writes go to the thread pool.
 *
 * Afterwards, the next stall may block the event loop again. With this factor, stalls still take less than 1% of the
 * event loop's time. A higher factor would be wasteful, because background writes take at least a quarter more CPU
 * time.
 */
const MEMORY_FACTOR = 300;
const MAX_MEMORY_MS = 30_000;
/**
 * The size from which a write counts as large. It is half of a producer's default `batch.size`, so that a full batch is
 * large.
 */
export const LARGE_WRITE_BYTES = 8 * 1024;
/**
 * The thread's CPU wait time is read at most once per this interval. As a result, a stall's duration may be
 * underestimated by up to this interval.
 */
const READING_INTERVAL_MS = 2;

export class WriteStalls {
  readonly #cpuWaitMs: () => number;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #earlierWaitMs = 0;
  #endMs = Number.NEGATIVE_INFINITY;

  /** `cpuWaitMs` returns how long this thread has waited for a CPU in total. */
  constructor(cpuWaitMs: () => number) {
    this.#cpuWaitMs = cpuWaitMs;
  }

  /** See `Storage.blockingWriteBytes`. */
  blockingWriteBytes(nowMs: number): number {
    return nowMs < this.#endMs ? LARGE_WRITE_BYTES : Number.POSITIVE_INFINITY;
  }

  /** Call before each large synchronous write. */
  onWriting(nowMs: number): void {
    if (nowMs - this.#readAtMs < READING_INTERVAL_MS) return;
    this.#readAtMs = nowMs;
    this.#earlierWaitMs = this.#cpuWaitMs();
  }

  /** Call after each large or asynchronous write. */
  onWritten(startMs: number, nowMs: number, isAsync: boolean): void {
    let durationMs = nowMs - startMs;
    if (!isAsync && durationMs >= STALL_MS) durationMs -= this.#cpuWaitMs() - this.#earlierWaitMs;
    if (durationMs < (isAsync ? ASYNC_STALL_MS : STALL_MS)) return;
    this.#endMs = Math.max(this.#endMs, nowMs + Math.min(durationMs * MEMORY_FACTOR, MAX_MEMORY_MS));
  }
}
