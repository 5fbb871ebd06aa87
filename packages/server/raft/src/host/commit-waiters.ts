/**
 * Callers that wait for the log to be committed up to an offset.
 */

interface Waiter {
  readonly offset: number;
  readonly resolve: (highWatermark: number) => void;
  readonly reject: (error: Error) => void;
}

export class CommitWaiters {
  #waiters: Waiter[] = [];
  #highWatermark = -1;
  #error: Error | null = null;

  /**
   * Resolves with the high watermark once it has reached `offset`.
   *
   * @throws Error if the log fails.
   */
  wait(offset: number): Promise<number> {
    return new Promise((resolve, reject) => {
      if (this.#error !== null) reject(this.#error);
      else if (this.#highWatermark >= offset) resolve(this.#highWatermark);
      else this.#waiters.push({ offset, resolve, reject });
    });
  }

  /** Sets the high watermark, and resolves the waiters whose offset it has reached. */
  reach(highWatermark: number): void {
    this.#highWatermark = highWatermark;
    const isReached = (waiter: Waiter): boolean => waiter.offset <= highWatermark;
    const reached = this.#waiters.filter(isReached);
    this.#waiters = this.#waiters.filter((waiter) => !isReached(waiter));
    for (const { resolve } of reached) resolve(highWatermark);
  }

  /** Rejects all current and future waiters. */
  fail(error: Error): void {
    this.#error = error;
    for (const { reject } of this.#waiters.splice(0)) reject(error);
  }
}
