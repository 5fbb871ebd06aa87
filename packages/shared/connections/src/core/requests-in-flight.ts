/**
 * The requests of one connection that have no response yet: correlation IDs, order and deadlines.
 *
 * Brokers respond in the order of the requests, so a response belongs to the oldest request in flight. Any other
 * correlation ID means that the two sides are out of step and the connection must be closed.
 * At most `maxInFlight` requests are in flight. This class does no I/O.
 * Source: org.apache.kafka.clients.InFlightRequests.
 */

export interface RequestInFlight<Context> {
  readonly correlationId: number;
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly deadlineMs: number;
  readonly context: Context;
}

const MAX_CORRELATION_ID = 0x7fffffff;

export class RequestsInFlight<Context> {
  readonly #queue: RequestInFlight<Context>[] = [];
  readonly #maxInFlight: number;
  #nextCorrelationId = 0;

  constructor(maxInFlight: number) {
    this.#maxInFlight = maxInFlight;
  }

  get size(): number {
    return this.#queue.length;
  }

  /** True if no request may be sent before the next response. */
  get isFull(): boolean {
    return this.#queue.length >= this.#maxInFlight;
  }

  nextCorrelationId(): number {
    const correlationId = this.#nextCorrelationId;
    this.#nextCorrelationId = correlationId === MAX_CORRELATION_ID ? 0 : correlationId + 1;
    return correlationId;
  }

  /** The caller must have checked `isFull`. */
  add(request: RequestInFlight<Context>): void {
    this.#queue.push(request);
  }

  /** Removes and returns the oldest request if it has this correlation ID, else returns undefined. */
  take(correlationId: number): RequestInFlight<Context> | undefined {
    return this.#queue[0]?.correlationId === correlationId ? this.#queue.shift() : undefined;
  }

  /** The earliest deadline of any request in flight, or undefined if no request is in flight. */
  get nextDeadlineMs(): number | undefined {
    let earliest: number | undefined;
    for (const { deadlineMs } of this.#queue)
      if (earliest === undefined || deadlineMs < earliest) earliest = deadlineMs;
    return earliest;
  }

  /** Removes and returns all requests, after the connection has ended. */
  drain(): RequestInFlight<Context>[] {
    return this.#queue.splice(0);
  }
}
