/**
 * The queue of writes that wait for the high watermark, in log order.
 *
 * All writes have the same timeout, so both offsets and deadlines increase along the queue. The first write in the
 * queue is therefore always the next to be committed or to time out.
 * Source: org.apache.kafka.deferred.DeferredEventQueue, CoordinatorRuntime.OperationTimeout.
 */
import { ErrorCode } from '@skarab/protocol';
import type { WriteListener } from './decision.ts';

interface DeferredWrite {
  /** The offset after the write's last record. The write is committed when the high watermark reaches this offset. */
  readonly offset: number;
  deadlineMs: number;
  readonly complete: WriteListener;
}

export class DeferredWrites {
  readonly #timeoutMs: number;
  #queue: DeferredWrite[] = [];
  /** The index of the first entry that is not completed. */
  #head = 0;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  add(offset: number, nowMs: number, complete: WriteListener): void {
    this.#queue.push({ offset, deadlineMs: nowMs + this.#timeoutMs, complete });
  }

  /** Moves all deadlines by `byMs` (negative: earlier). */
  shift(byMs: number): void {
    for (const write of this.#queue) write.deadlineMs += byMs;
  }

  nextDeadlineMs(): number | null {
    return this.#queue[this.#head]?.deadlineMs ?? null;
  }

  /** Completes everything up to `highWatermark`. */
  commitTo(highWatermark: number, nowMs: number): void {
    this.#completeWhile((write) => write.offset <= highWatermark, ErrorCode.NONE, nowMs);
  }

  /** Fails writes whose deadline has passed with REQUEST_TIMED_OUT; their records may still be committed. */
  expire(nowMs: number): void {
    this.#completeWhile((write) => write.deadlineMs <= nowMs, ErrorCode.REQUEST_TIMED_OUT, nowMs);
  }

  /** Fails every write that depends on a record at `offset` or later. */
  failFrom(offset: number, error: ErrorCode, nowMs: number): void {
    const index = this.#queue.findIndex((write, at) => at >= this.#head && write.offset > offset);
    if (index < 0) return;
    for (const write of this.#queue.splice(index)) write.complete(error, nowMs);
  }

  #completeWhile(isDue: (write: DeferredWrite) => boolean, error: ErrorCode, nowMs: number): void {
    for (;;) {
      const write = this.#queue[this.#head];
      if (write === undefined || !isDue(write)) break;
      this.#head++;
      write.complete(error, nowMs);
    }
    if (this.#head * 2 > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#head);
      this.#head = 0;
    }
  }
}
