/**
 * One connection that keeps up to `window` ready-made requests in flight until the load ends.
 *
 * Responses arrive in the order of the requests, so the slots are a ring: the oldest request gets the next response and is sent again immediately.
 * The correlation ID, error codes and size of each response are checked; the first bad one ends the load.
 * Independent of `@skarab/connections` on purpose: a load generator must cost less than the broker that it measures.
 */
import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Address } from '@skarab/connections';
import { errorName } from '@skarab/protocol';
import { now } from '../process/time.ts';
import type { Samples } from '../stats/samples.ts';
import { FrameScanner } from './frame-scanner.ts';
import type { ExpectedResponse } from './ready-made.ts';

const RECEIVE_BUFFER_BYTES = 256 * 1024;
const CORRELATION_ID_BYTES = 4;

/** One ready-made request of a connection, with the expected response. */
export interface Slot {
  readonly pieces: readonly Uint8Array[];
  readonly correlationId: number;
  readonly expected: ExpectedResponse;
  /** Called before the request is sent, each time. */
  readonly prepare?: () => void;
}

/** State shared by all connections of a load. */
export interface LoadControl {
  /** Returns true and counts a request if another one may be sent. */
  tryStart(): boolean;
  readonly latencies: Samples;
}

export class Pipeline {
  completed = 0;
  receivedBytes = 0;
  readonly #socket: Socket;
  readonly #slots: readonly Slot[];
  readonly #control: LoadControl;
  readonly #sentAt: Float64Array;
  readonly #scanner: FrameScanner;
  readonly #done = Promise.withResolvers<void>();
  #oldest = 0;
  #inFlight = 0;

  private constructor(address: Address, slots: readonly Slot[], control: LoadControl) {
    this.#slots = slots;
    this.#control = control;
    this.#sentAt = new Float64Array(slots.length);
    const headBytes = Math.max(
      CORRELATION_ID_BYTES,
      ...slots.flatMap(({ expected }) => expected.errorCodePositions.map((position) => position + 2)),
    );
    this.#scanner = new FrameScanner(headBytes, (head, length) => this.#onResponse(head, length));
    this.#socket = connect({
      ...address,
      noDelay: true,
      onread: {
        buffer: Buffer.allocUnsafeSlow(RECEIVE_BUFFER_BYTES),
        callback: (length, chunk) => this.#onBytes(length, chunk),
      },
    });
    this.#socket.on('error', (error) => this.#done.reject(error));
    this.#socket.on('close', () => this.#done.reject(new Error('the broker closed the connection')));
  }

  /** Connects without sending a request. */
  static async connect(address: Address, slots: readonly Slot[], control: LoadControl): Promise<Pipeline> {
    const pipeline = new Pipeline(address, slots, control);
    pipeline.#done.promise.catch(() => {});
    await once(pipeline.#socket, 'connect');
    return pipeline;
  }

  /** Sends requests until `tryStart` returns false; resolves after the last response. Errors: rejects at the first bad response. */
  run(): Promise<void> {
    this.#socket.cork();
    for (let i = 0; i < this.#slots.length && this.#control.tryStart(); i++) this.#send(i);
    this.#socket.uncork();
    if (this.#inFlight === 0) this.#done.resolve();
    return this.#done.promise;
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Makes `run` reject. */
  fail(reason: string): void {
    this.#done.reject(new Error(reason));
    this.#socket.destroy();
  }

  #onBytes(length: number, chunk: Uint8Array): boolean {
    this.receivedBytes += length;
    this.#socket.cork();
    this.#scanner.push(chunk, length);
    this.#socket.uncork();
    return true;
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
    for (const piece of slot.pieces) this.#socket.write(piece);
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
