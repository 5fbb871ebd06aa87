/** Tracks producer calls that the application may not have awaited. The underlying client cannot track them, because it does not know of a call while that call is still looking up its topic's partitions. */
export class PendingCalls {
  readonly #calls = new Set<Promise<unknown>>();

  /** Settles as `call` does. An error that the application does not handle stays unhandled. */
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
