/**
 * Responses that wait until the records they depend on are committed.
 *
 * Source: org.apache.kafka.deferred.DeferredEventQueue.
 */

interface PendingResponse {
  /** Offset of the last record that the response depends on. */
  readonly offset: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** Pending responses in the order of their offsets. */
export class PendingResponses {
  #responses: PendingResponse[] = [];

  /** The highest offset of a pending response, or -1. */
  get highestOffset(): number {
    return this.#responses.at(-1)?.offset ?? -1;
  }

  /** Offsets must not decrease from call to call. */
  add(offset: number, resolve: () => void, reject: (error: Error) => void): void {
    this.#responses.push({ offset, resolve, reject });
  }

  /** Resolves the responses that depend on records up to the committed `offset`. */
  completeUpTo(offset: number): void {
    const count = this.#responses.findIndex((response) => response.offset > offset);
    for (const { resolve } of this.#responses.splice(0, count === -1 ? this.#responses.length : count)) resolve();
  }

  /** Rejects all pending responses. */
  failAll(error: Error): void {
    for (const { reject } of this.#responses.splice(0)) reject(error);
  }
}
