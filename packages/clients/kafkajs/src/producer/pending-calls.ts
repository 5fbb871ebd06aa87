/**
 * Tracks producer calls that the application may not have awaited. Each call first looks up its topic's partitions.
 * During the lookup, the underlying client does not know of the call, and so cannot track it.
 */
export class PendingCalls {
  readonly #calls = new Set<Promise<unknown>>();

  /**
   * Tracks `call` until it settles, and passes on its result or error. If the application ignores a rejection, Node.js
   * still reports it as unhandled.
   */
  async add<Result>(call: Promise<Result>): Promise<Result> {
    this.#calls.add(call);
    try {
      return await call;
    } finally {
      this.#calls.delete(call);
    }
  }

  /** Resolves when the calls so far have settled. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#calls);
  }
}
