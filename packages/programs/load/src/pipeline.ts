/**
 * One connection that keeps up to `window` ready-made requests in flight until the load ends.
 *
 * Each request has a slot. Responses arrive in the order of the requests, so the slots form a ring: the oldest request
 * gets the next response and is sent again immediately. The correlation ID, error codes and size of each response are
 * checked; the first bad response ends the load.
 */
import type { Buffer } from 'node:buffer';
import type { Address } from '@skarab/connections';
import { errorName } from '@skarab/protocol';
import type { Security } from './connect.ts';
import { FrameScanner } from './frame-scanner.ts';
import type { ExpectedResponse } from './ready-made.ts';
import type { Samples } from './samples.ts';
import { openStream, type Stream } from './stream.ts';
import { now } from './time.ts';

const CORRELATION_ID_BYTES = 4;

/** One ready-made request of a connection, with the expected response. */
export interface Slot {
  readonly pieces: readonly Uint8Array[];
  readonly correlationId: number;
  readonly expected: ExpectedResponse;
  /** Called each time before the request is sent. */
  readonly prepare?: () => void;
}

/** State shared by all connections of a load. */
export interface LoadControl {
  /** Returns whether another request may be sent. If so, it counts that request as started. */
  tryStart(): boolean;
  readonly latencies: Samples;
}

export class Pipeline {
  completed = 0;
  receivedBytes = 0;
  #stream!: Stream;
  readonly #slots: readonly Slot[];
  readonly #control: LoadControl;
  readonly #sentAt: Float64Array;
  readonly #scanner: FrameScanner;
  readonly #done = Promise.withResolvers<void>();
  #oldest = 0;
  #inFlight = 0;

  private constructor(slots: readonly Slot[], control: LoadControl) {
    this.#slots = slots;
    this.#control = control;
    this.#sentAt = new Float64Array(slots.length);
    const headBytes = Math.max(
      CORRELATION_ID_BYTES,
      ...slots.flatMap(({ expected }) => expected.errorCodePositions.map((position) => position + 2)),
    );
    this.#scanner = new FrameScanner(headBytes, (head, length) => this.#onResponse(head, length));
  }

  /** Opens the connection. No request is sent until `run` is called. */
  static async connect(
    address: Address,
    security: Security,
    slots: readonly Slot[],
    control: LoadControl,
  ): Promise<Pipeline> {
    const pipeline = new Pipeline(slots, control);
    pipeline.#done.promise.catch(() => {});
    pipeline.#stream = await openStream(address, security, {
      onBytes: (chunk, length) => pipeline.#onBytes(chunk, length),
      onClosed: pipeline.#done.reject,
    });
    return pipeline;
  }

  /**
   * Sends requests until `tryStart` returns false, and resolves after the last response.
   *
   * @throws Error at the first bad response.
   */
  run(): Promise<void> {
    this.#stream.cork();
    for (let i = 0; i < this.#slots.length && this.#control.tryStart(); i++) this.#send(i);
    this.#stream.uncork();
    if (this.#inFlight === 0) this.#done.resolve();
    return this.#done.promise;
  }

  close(): void {
    this.#stream.destroy();
  }

  /** Makes `run` reject. */
  fail(reason: string): void {
    this.#done.reject(new Error(reason));
    this.#stream.destroy();
  }

  #onBytes(chunk: Uint8Array, length: number): void {
    this.receivedBytes += length;
    this.#stream.cork();
    this.#scanner.push(chunk, length);
    this.#stream.uncork();
  }

  #onResponse(head: Buffer, length: number): void {
    const index = this.#oldest;
    const slot = this.#slots[index]!;
    const fault = this.#inFlight === 0 ? 'response without a request' : findFault(slot, head, length);
    if (fault !== undefined) {
      this.fail(fault);
      return;
    }
    this.#control.latencies.add(now() - this.#sentAt[index]!);
    this.completed++;
    this.#inFlight--;
    this.#oldest = index + 1 === this.#slots.length ? 0 : index + 1;
    if (this.#control.tryStart()) this.#send(index);
    else if (this.#inFlight === 0) this.#done.resolve();
  }

  #send(index: number): void {
    const slot = this.#slots[index]!;
    slot.prepare?.();
    for (const piece of slot.pieces) this.#stream.write(piece);
    this.#sentAt[index] = now();
    this.#inFlight++;
  }
}

/** Returns what is wrong with a response, or undefined. */
function findFault({ correlationId, expected }: Slot, head: Buffer, length: number): string | undefined {
  const received = head.readInt32BE(0);
  if (received !== correlationId) return `response with correlation ID ${received}, expected ${correlationId}`;
  for (const position of expected.errorCodePositions) {
    const errorCode = head.readInt16BE(position);
    if (errorCode !== 0) return `the broker returned ${errorName(errorCode)}`;
  }
  return length < expected.minBytes ? `response of ${length} bytes, expected at least ${expected.minBytes}` : undefined;
}
