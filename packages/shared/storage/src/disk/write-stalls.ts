/**
 * Remembers that a write to the page cache had to wait for the disk. More such writes follow while the disk is busy:
 *
 * - Linux throttles writers once too much of the page cache has not reached the disk, for up to 200 ms at a time.
 * - On ext4, an append waits while the kernel allocates blocks for the earlier appends to that file, for 10 to 70 ms.
 *
 * Both hit the files that grow fast, which are written in large pieces.
 *
 * A write also takes long if its thread loses the processor meanwhile, as the nodes of a busy host often do. That is no stall.
 */

/** Without a stall, writing a megabyte takes less than 1 ms. */
const STALL_MS = 10;
/** Includes the time in the thread pool. */
const ASYNC_STALL_MS = 25;
/**
 * A stall is remembered for so many times its length. The next one may block the event loop again, so stalls take less than 1% of its time. Longer would
 * be wasteful: background writes take at least a quarter more processor time.
 */
const MEMORY_FACTOR = 300;
const MAX_MEMORY_MS = 30_000;
/** Half of a producer's default `batch.size`, so that a full batch is large. */
const LARGE_WRITE_BYTES = 8 * 1024;
/** Writes within this time share one reading of the wait for a processor, so a stall may appear shorter by as much. */
const READING_INTERVAL_MS = 2;

export class WriteStalls {
  readonly #cpuWaitMs: () => number;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #earlierWaitMs = 0;
  #endMs = Number.NEGATIVE_INFINITY;

  /** `cpuWaitMs` returns how long this thread has waited for a processor in total. */
  constructor(cpuWaitMs: () => number) {
    this.#cpuWaitMs = cpuWaitMs;
  }

  /** See `Storage.blockingWriteBytes`. */
  blockingWriteBytes(nowMs: number): number {
    return nowMs < this.#endMs ? LARGE_WRITE_BYTES : Number.POSITIVE_INFINITY;
  }

  /** Call before each synchronous write. */
  onWriting(nowMs: number): void {
    if (nowMs - this.#readAtMs < READING_INTERVAL_MS) return;
    this.#readAtMs = nowMs;
    this.#earlierWaitMs = this.#cpuWaitMs();
  }

  /** Call after each write. */
  onWritten(startMs: number, nowMs: number, isAsync: boolean): void {
    let durationMs = nowMs - startMs;
    if (!isAsync && durationMs >= STALL_MS) durationMs -= this.#cpuWaitMs() - this.#earlierWaitMs;
    if (durationMs < (isAsync ? ASYNC_STALL_MS : STALL_MS)) return;
    this.#endMs = Math.max(this.#endMs, nowMs + Math.min(durationMs * MEMORY_FACTOR, MAX_MEMORY_MS));
  }
}
