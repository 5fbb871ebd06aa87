/**
 * Drives the `Sender`. It calls `Sender.step` at the right times, sends the resulting requests, and notifies the
 * callers when their batches are finished.
 *
 * All changes in one event loop iteration lead to a single step at the end of that iteration. Records that are written
 * together are therefore sent together.
 */
import type { KafkaError, Timer } from '@skarab/base';
import type { ProduceResponse } from '@skarab/protocol';
import { toKafkaError } from '../client-error.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { KeepAlive } from '../cluster/keep-alive.ts';
import type { ProduceCall, Sender, SettledBatch } from '../core/producer/sender.ts';
import type { ProducerTelemetry } from '../telemetry/producer-telemetry.ts';
import { compressBatches } from './batch-compression.ts';

export interface ProduceLoopEvents {
  /** Called for each batch that has succeeded or failed. */
  onSettled(settled: SettledBatch): void;
  /**
   * Called at the start of each step, to append records that had to wait. Returns the earliest deadline of the records
   * that still wait.
   */
  beforeStep(nowMs: number): number;
  /** Returns whether the producer has pending work that a caller is waiting for. */
  isBusy(): boolean;
  /** Called when batches wait for a producer ID. */
  needsIdentity(): void;
  /** Called after a metadata request. `error` is undefined if it succeeded. */
  onMetadata(error: KafkaError | undefined): void;
  /**
   * Called after the callers have been notified of a response. If they write new records in their callbacks, the next
   * step includes those records.
   */
  onResponded(): void;
  onStepped(): void;
}

export class ProduceLoop {
  readonly #context: ClientContext;
  readonly #sender: Sender;
  readonly #events: ProduceLoopEvents;
  readonly #telemetry: ProducerTelemetry;
  readonly #keepAlive: KeepAlive;
  /**
   * Maps a broker ID to a promise that resolves when the latest request for that broker is ready to send. This keeps
   * the requests in order while batches are being compressed.
   */
  readonly #leaving = new Map<number, Promise<void>>();
  #isScheduled = false;
  #isRefreshing = false;
  #isClosed = false;
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;

  constructor(context: ClientContext, sender: Sender, telemetry: ProducerTelemetry, events: ProduceLoopEvents) {
    this.#context = context;
    this.#sender = sender;
    this.#events = events;
    this.#telemetry = telemetry;
    this.#keepAlive = new KeepAlive(context.clock, () => events.isBusy());
  }

  /** Schedules a step for the end of this turn of the event loop. */
  schedule(): void {
    if (this.#isScheduled || this.#isClosed) return;
    this.#isScheduled = true;
    this.#keepAlive.start();
    this.#context.clock.soon(() => {
      this.#isScheduled = false;
      if (!this.#isClosed) this.#run();
    });
  }

  /** Requests metadata, and schedules another step afterwards. */
  refreshMetadata(): void {
    if (this.#isRefreshing || this.#isClosed) return;
    this.#isRefreshing = true;
    const { cluster, logger } = this.#context;
    void cluster.refreshMetadata().then((error) => {
      this.#isRefreshing = false;
      if (error !== undefined) logger.warn({ error: error.message, code: error.code }, 'cannot get metadata');
      this.#events.onMetadata(error);
      this.schedule();
    });
  }

  /** Stops the loop, after notifying the callers of any finished batches. */
  close(): void {
    this.#settle();
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#keepAlive.stop();
  }

  /**
   * Code path: client-produce, step 5 — runs one step for all records that were written in this turn of the event loop.
   */
  #run(): void {
    const nowMs = this.#context.clock.monotonicMs();
    const heldUntilMs = this.#events.beforeStep(nowMs);
    const { calls, wakeAtMs, hasMore, needsMetadata, needsIdentity } = this.#sender.step(nowMs);
    for (const call of calls) {
      this.#telemetry.onSending(call, nowMs);
      void this.#send(call);
    }
    if (needsMetadata || this.#context.cluster.isMetadataOld) this.refreshMetadata();
    if (needsIdentity) this.#events.needsIdentity();
    this.#settle();
    this.#events.onStepped();
    if (hasMore) this.schedule();
    this.#arm(Math.min(wakeAtMs, heldUntilMs), nowMs);
  }

  /**
   * Code path: client-produce, step 8 — compresses the batches, in the background if they are large, and sends the
   * request.
   */
  async #send(call: ProduceCall): Promise<void> {
    const { nodeId } = call;
    const { cluster, clock, logger } = this.#context;
    let response: ProduceResponse | undefined;

    try {
      const compression = this.#compress(call);
      if (compression !== undefined) await compression;
      const { api, request } = call.build();
      if (request.acks === 0) await cluster.post(nodeId, api, request);
      else response = await cluster.send(nodeId, api, request);
    } catch (error) {
      const failure = toKafkaError(error);
      logger.warn({ nodeId, error: failure.message, code: failure.code }, 'a produce request has failed');
      this.#sender.onFailure(call, failure, clock.monotonicMs());
      this.schedule();
      return;
    }

    if (response === undefined) this.#sender.onPosted(call);
    else {
      this.#telemetry.onResponse(response.throttleTimeMs);
      this.#sender.onResponse(call, response, clock.monotonicMs());
    }

    this.#settle();
    this.#events.onResponded();
    this.schedule();
  }

  /**
   * Resolves once the request can be built and earlier requests to the same broker have been sent. Returns undefined if
   * there is nothing to wait for.
   */
  #compress({ nodeId, batches }: ProduceCall): Promise<void> | undefined {
    const earlier = this.#leaving.get(nodeId);
    const compression = compressBatches(batches, this.#context.clock);
    if (earlier === undefined && compression === undefined) return undefined;
    // Ignore a failure of the compression here, because building the request throws that error again.
    const leaving = Promise.allSettled([earlier, compression]).then(() => {
      if (this.#leaving.get(nodeId) === leaving) this.#leaving.delete(nodeId);
    });
    this.#leaving.set(nodeId, leaving);
    return leaving;
  }

  #settle(): void {
    // Repeat until the list is empty. A failed batch can fail its transaction, which adds the unsent batches to the
    // list.
    while (this.#sender.settled.length > 0) {
      for (const settled of this.#sender.settled.splice(0)) {
        this.#telemetry.onSettled(settled);
        this.#events.onSettled(settled);
      }
    }
  }

  /**
   * Sets the timer for the next step. A running timer is replaced only by an earlier deadline. A timer that fires too
   * early is harmless, because the step then finds nothing to do.
   */
  #arm(atMs: number, nowMs: number): void {
    if (atMs >= this.#timerAtMs) return;
    this.#timer?.cancel();
    this.#timerAtMs = atMs;
    this.#timer = this.#context.clock.after(Math.max(0, atMs - nowMs), () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      if (!this.#isClosed) this.#run();
    });
  }
}
