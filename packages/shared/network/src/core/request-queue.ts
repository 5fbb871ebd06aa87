/**
 * Orders the requests of one connection: it decides which request may start next, and which response may be sent next.
 *
 * JVM Kafka runs one request of a connection at a time. In Skarab, a Produce request may also start while earlier
 * Produce requests wait for replication (`overlaps`). Clients cannot tell the difference, because the batches are
 * staged in the order of the requests.
 *
 * This class does no I/O. It keeps two invariants:
 * - Responses are sent in request order.
 * - A request that does not overlap starts only when no other request is running.
 */

/** A request in the queue, together with its response once it has finished. */
export interface QueuedRequest<Frame, Response> {
  readonly frame: Frame;
  readonly overlaps: boolean;
  /** Undefined until the request has finished, null if it has no response. */
  response: Response | null | undefined;
}

export class RequestQueue<Frame, Response> {
  /** Requests in the order of their arrival, of which the first `#running` have started. */
  readonly #entries: QueuedRequest<Frame, Response>[] = [];
  readonly #maxRunning: number;
  #running = 0;
  #overlapping = true;

  constructor(maxRunning: number) {
    this.#maxRunning = maxRunning;
  }

  /** Number of requests that have started and were not returned by `takeFinished` yet. */
  get running(): number {
    return this.#running;
  }

  /** Number of requests that have not started. */
  get waiting(): number {
    return this.#entries.length - this.#running;
  }

  /** Adds a request to the end of the queue. */
  enqueue(frame: Frame, overlaps: boolean): void {
    this.#entries.push({ frame, overlaps, response: undefined });
  }

  /** The next request; undefined if none may start now. */
  get next(): QueuedRequest<Frame, Response> | undefined {
    const next = this.#entries[this.#running];
    if (next === undefined || this.#running >= this.#maxRunning) return undefined;
    return this.#running === 0 || (next.overlaps && this.#overlapping) ? next : undefined;
  }

  /** Returns `next`, which then counts as started. */
  startNext(): QueuedRequest<Frame, Response> | undefined {
    const { next } = this;
    if (next === undefined) return undefined;
    this.#overlapping = next.overlaps;
    this.#running++;
    return next;
  }

  /** Empties the queue. Returns the frames of requests that have not started, and the responses that were not sent. */
  drop(): { readonly waiting: readonly Frame[]; readonly finished: readonly Response[] } {
    const started = this.#entries.splice(0, this.#running);
    const waiting = this.#entries.splice(0).map(({ frame }) => frame);
    this.#running = 0;
    return { waiting, finished: started.flatMap(({ response }) => (response == null ? [] : [response])) };
  }

  /** Records a response (null for none). */
  complete(request: QueuedRequest<Frame, Response>, response: Response | null): void {
    request.response = response;
  }

  /** Removes and returns the oldest request if it has finished. */
  takeFinished(): QueuedRequest<Frame, Response> | undefined {
    const oldest = this.#entries[0];
    if (oldest === undefined || this.#running === 0 || oldest.response === undefined) return undefined;
    this.#entries.shift();
    this.#running--;
    return oldest;
  }
}
