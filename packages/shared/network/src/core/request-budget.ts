/**
 * Limits the number of queued requests and the memory of all requests, over all connections of a node. A queued request
 * has not started yet.
 *
 * A large request goes through these calls:
 * 1. `reserve`, when its first bytes arrive. If the result is false, its connection stops reading until `onFree` is
 *    called.
 * 2. `onArrived`, when it has been received completely.
 * 3. `onStarted`, when it starts to run.
 * 4. `release`, when it has its response.
 *
 * While the budget is used up, connections with queued requests stop reading. Other connections may always begin a
 * request, so that no connection starves. The last large request that gets memory may exceed the limit, so that even a
 * request larger than the whole budget can be received.
 * Source: `queued.max.requests` and `queued.max.request.bytes` of kafka.network.RequestChannel, SocketServer and
 * SimpleMemoryPool.
 */
export class RequestBudget {
  readonly #maxRequests: number;
  readonly #maxBytes: number;
  #requests = 0;
  #bytes = 0;
  /** The `onFree` callbacks of the connections that are waiting for memory, in order of arrival. */
  readonly #awaiting = new Set<() => void>();

  /**
   * `maxBytes` limits the total memory of queued requests, running requests, and large requests that are still being
   * received.
   */
  constructor(maxRequests: number, maxBytes: number) {
    this.#maxRequests = maxRequests;
    this.#maxBytes = maxBytes;
  }

  /** Number of requests that were received but have not started. */
  get queuedRequests(): number {
    return this.#requests;
  }

  /** True if connections with queued requests must stop reading. */
  get isUsedUp(): boolean {
    return this.#requests >= this.#maxRequests || this.#bytes >= this.#maxBytes;
  }

  /** Whether a large request waits for memory. */
  get isAwaited(): boolean {
    return this.#awaiting.size > 0;
  }

  /**
   * Reserves memory for a large request that is being received. If it returns false, `onFree` is called when the caller
   * should try again.
   */
  reserve(bytes: number, onFree: () => void): boolean {
    if (this.#bytes >= this.#maxBytes) {
      this.#awaiting.add(onFree);
      return false;
    }
    this.#awaiting.delete(onFree);
    this.#bytes += bytes;
    return true;
  }

  /** Removes a waiting connection, so that its `onFree` callback is not called. */
  stopWaiting(onFree: () => void): void {
    this.#awaiting.delete(onFree);
  }

  /** Counts a request that was received completely and is queued. */
  onArrived(bytes: number): void {
    this.#requests++;
    this.#bytes += bytes;
  }

  /** Called when queued requests have started, or their connection was closed. */
  onStarted(requests: number): void {
    this.#requests -= requests;
  }

  /** Releases the memory of requests that have been answered, or that will never be received completely. */
  release(bytes: number): void {
    this.#bytes -= bytes;
    for (const onFree of this.#awaiting) {
      if (this.#bytes >= this.#maxBytes) return;
      this.#awaiting.delete(onFree);
      onFree();
    }
  }
}
