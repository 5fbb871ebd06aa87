/**
 * Drives the state machines of a consumer and sends their requests. It calls `step` after every change, and when the
 * time that `step` returned is reached.
 *
 * All changes in one event loop iteration lead to a single step at the end of that iteration.
 */

import { KafkaError, type Timer } from '@skarab/base';
import type { BrokerCall, Call, MemberCall } from '@skarab/connections';
import { clientError, toKafkaError } from '../client-error.ts';
import type { ClientContext } from '../cluster/client-context.ts';

const MAX_TIMER_MS = 0x7fffffff;

export class ConsumeLoop {
  readonly #context: ClientContext;
  readonly #contactTimeoutMs: number;
  /** Runs one step. Returns the time for the next one, or Infinity if only an event can cause more work. */
  readonly #step: (nowMs: number) => number;
  /**
   * Whether a coordinator or a leader has ever responded. Before the first response, a failure suggests wrong settings.
   * Afterwards, it counts as an outage.
   */
  hasContact = false;
  /** When the wait for the first response began. `#failure` is the latest error. */
  #startedMs: number | undefined;
  #failure: KafkaError | undefined;
  #isScheduled = false;
  #isRefreshing = false;
  #isClosed = false;
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;

  /** `contactTimeoutMs` limits the wait for the first response. */
  constructor(context: ClientContext, contactTimeoutMs: number, step: (nowMs: number) => number) {
    this.#context = context;
    this.#contactTimeoutMs = contactTimeoutMs;
    this.#step = step;
  }

  /**
   * @throws ClientError if no coordinator or leader has ever responded and the contact timeout has passed. The timeout
   * then restarts, so the application can try to read again.
   */
  checkContact(): void {
    const nowMs = this.#context.clock.monotonicMs();
    this.#startedMs ??= nowMs;
    if (this.hasContact || this.#failure === undefined) return;
    if (nowMs - this.#startedMs < this.#contactTimeoutMs) return;
    this.#startedMs = nowMs;
    throw clientError('cannot reach the cluster', this.#failure);
  }

  /** Schedules a step for the end of this turn of the event loop. */
  schedule(): void {
    if (this.#isScheduled || this.#isClosed) return;
    this.#isScheduled = true;
    this.#context.clock.soon(() => {
      this.#isScheduled = false;
      if (!this.#isClosed) this.#run();
    });
  }

  /** Sends a request to a broker, and schedules another step when the response arrives. */
  fetch(call: BrokerCall): Promise<void> {
    const { cluster, settings } = this.#context;
    const { nodeId, waitMs = 0, timeoutMs = Math.min(settings.requestTimeoutMs + waitMs, MAX_TIMER_MS) } = call;
    return this.send(call, (api, request) => cluster.send(nodeId, api, request, timeoutMs));
  }

  /** Sends a request using `transport`, and schedules another step when the response arrives. */
  async send(
    call: Call & Partial<Pick<MemberCall, 'to'>>,
    transport: (...args: [Call['api'], object, number | undefined]) => Promise<object>,
  ): Promise<void> {
    const { clock, logger } = this.#context;
    let response: object | KafkaError;
    try {
      response = await transport(call.api, call.request, call.timeoutMs);
    } catch (error) {
      response = toKafkaError(error);
    }

    if (this.#isClosed) return;
    if (response instanceof KafkaError) {
      const { message: error, code } = response;
      logger.warn({ api: call.api.name, error, code }, 'a request of the consumer has failed');
      this.#failure = response;
      call.onFailure(response, clock.monotonicMs());
    } else {
      this.hasContact ||= call.to !== 'any';
      call.onResponse(response, clock.monotonicMs());
    }

    this.schedule();
  }

  /** Requests metadata, and schedules another step afterwards. */
  refreshMetadata(): void {
    if (this.#isRefreshing || this.#isClosed) return;
    this.#isRefreshing = true;
    void this.#context.cluster.refreshMetadata().then((error) => {
      this.#isRefreshing = false;
      this.#failure = error ?? this.#failure;
      this.schedule();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #run(): void {
    const nowMs = this.#context.clock.monotonicMs();
    this.#arm(this.#step(nowMs), nowMs);
  }

  /**
   * Sets the timer for the next step. A running timer is replaced only by an earlier deadline. A timer that fires too
   * early is harmless, because the step then finds nothing to do.
   */
  #arm(atMs: number, nowMs: number): void {
    if (atMs >= this.#timerAtMs || this.#isClosed) return;
    this.#timer?.cancel();
    this.#timerAtMs = atMs;
    this.#timer = this.#context.clock.after(Math.max(0, atMs - nowMs), () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      if (!this.#isClosed) this.#run();
    });
  }
}
