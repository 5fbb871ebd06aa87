/**
 * Detects a connection that holds request memory without making progress. Its client may send a large request very
 * slowly or not at all, or the request may wait behind a parked request.
 *
 * A connection makes progress when it has received or finished a tenth of the bytes that it holds. So no request holds
 * its memory for much longer than 100 seconds. Clients give up on a request after 30 seconds by default.
 */

const MAX_STALL_MS = 10_000;
/**
 * How long a connection may go without progress while the node itself delays it, because of a quota or slow replicas.
 * This is longer than the normal limit.
 */
const MAX_EXCUSED_MS = 60_000;
const MIN_KEPT_BYTES = 256 << 10;
const PROGRESS_SHARE = 0.1;

export class MemoryStall {
  #movedBytes = 0;
  #stalledMs = 0;

  /** Records progress: bytes that were received, or the bytes of a request that has been answered. */
  onMoved(bytes: number): void {
    this.#movedBytes += bytes;
  }

  /**
   * Call this every `intervalMs`. Returns whether the connection has stalled. Time in which the event loop was blocked
   * does not count.
   */
  check(keptBytes: number, isExcused: boolean, intervalMs: number): boolean {
    if (keptBytes < MIN_KEPT_BYTES || this.#movedBytes >= keptBytes * PROGRESS_SHARE) {
      this.#movedBytes = 0;
      this.#stalledMs = 0;
    } else this.#stalledMs += isExcused ? (intervalMs * MAX_STALL_MS) / MAX_EXCUSED_MS : intervalMs;
    return this.#stalledMs >= MAX_STALL_MS;
  }
}
