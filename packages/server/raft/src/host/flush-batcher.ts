/**
 * Flushes the log once for all appends of an event-loop turn, or for all appends within `append.linger.ms`. Appends
 * that arrive during a flush share the next flush.
 */
import type { Clock, StorageError, Timer } from '@skarab/base';
import type { RaftLog } from '../ports.ts';

export class FlushBatcher {
  readonly #log: RaftLog;
  readonly #clock: Clock;
  readonly #onFlushed: (error: StorageError | null, endOffset: number) => void;
  #isScheduled = false;
  #isFlushing = false;
  #lingerTimer: Timer | null = null;
  #isFlushPending = false;
  /**
   * The lowest offset to which the log was truncated during the current flush. The flush doesn't cover the batches that
   * were appended after the truncation.
   */
  #truncatedOffset = Number.POSITIVE_INFINITY;

  constructor(log: RaftLog, clock: Clock, onFlushed: (error: StorageError | null, endOffset: number) => void) {
    this.#log = log;
    this.#clock = clock;
    this.#onFlushed = onFlushed;
  }

  /**
   * Schedules a flush for the end of this event loop iteration, or within `lingerMs` if that is given. If a flush is
   * already scheduled for an earlier time, it is not postponed.
   */
  schedule(lingerMs = 0): void {
    if (lingerMs > 0) {
      if (this.#lingerTimer !== null || this.#isScheduled) return;
      this.#lingerTimer = this.#clock.after(lingerMs, () => {
        this.#lingerTimer = null;
        this.#flushOnce();
      });
      return;
    }
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.soon(() => {
      this.#isScheduled = false;
      this.#flushOnce();
    });
  }

  /** Called when the log has been truncated to `offset`. */
  onTruncated(offset: number): void {
    this.#truncatedOffset = Math.min(this.#truncatedOffset, offset);
  }

  /** Cancels a flush that is still waiting for its linger time. */
  stop(): void {
    this.#lingerTimer?.cancel();
  }

  #flushOnce(): void {
    if (this.#isFlushing) this.#isFlushPending = true;
    else this.#flush();
  }

  #flush(): void {
    this.#isFlushing = true;
    this.#truncatedOffset = Number.POSITIVE_INFINITY;
    this.#log.flush((error, endOffset) => {
      this.#isFlushing = false;
      this.#onFlushed(error, Math.min(endOffset, this.#truncatedOffset));
      if (error !== null || !this.#isFlushPending) return;
      this.#isFlushPending = false;
      this.#flush();
    });
  }
}
