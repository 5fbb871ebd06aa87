/** Tracks calls that the application may not have awaited. While such a call looks up its topic's partitions, the underlying client does not know of it yet. */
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
