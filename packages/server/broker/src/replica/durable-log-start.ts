/**
 * Tracks the durable log start offset of a follower: the start offset that its log would still have after a crash.
 *
 * Followers report this offset to their leader, which completes a DeleteRecords request once all replicas have reported
 * the new log start offset. If a follower reported an offset that is not durable yet, the deleted records could
 * reappear after the follower crashes and becomes the leader.
 */
export class DurableLogStart {
  readonly #persist: () => Promise<void>;
  #offset: number;
  #isPersisting = false;

  /** `offset` is durable already. `persist` resolves once the log's current start offset is durable. */
  constructor(offset: number, persist: () => Promise<void>) {
    this.#offset = offset;
    this.#persist = persist;
  }

  /**
   * Returns the durable log start offset. `logStartOffset` is the log's current start offset; if it is not durable yet,
   * this method starts persisting it.
   */
  offsetFor(logStartOffset: number): number {
    if (logStartOffset !== this.#offset && !this.#isPersisting) void this.#persistOffset(logStartOffset);
    return Math.min(logStartOffset, this.#offset);
  }

  async #persistOffset(offset: number): Promise<void> {
    this.#isPersisting = true;
    try {
      await this.#persist();
      this.#offset = offset;
    } finally {
      this.#isPersisting = false;
    }
  }
}
