/**
 * Calls that the application may not have awaited. They look for the partitions of their topics first, so that the client does not know of them yet.
 */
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
