/** Observes the requests on a connection by parsing the headers of the frames that are sent and received. */
import { Buffer } from 'node:buffer';
import type { Dialer, SocketChannel, SocketEvents } from '@skarab/connections';
import { ApiKey } from '@skarab/protocol';
import { type NetworkObserver, ObservedRequests } from './observed-requests.ts';

/** The bytes at the start of a response that hold the frame size and the correlation ID. */
const RESPONSE_HEADER_BYTES = 8;
/**
 * The bytes at the start of a request that hold the frame size, the API key, the API version and the correlation ID.
 */
const REQUEST_HEADER_BYTES = 12;

export function observedDialer(dialer: Dialer, clientId: string, observe: NetworkObserver): Dialer {
  return {
    dial(address, events) {
      const requests = new ObservedRequests(address, clientId, observe);
      return observedSocket(dialer.dial(address, observedEvents(events, requests)), requests);
    },
  };
}

function observedEvents(events: SocketEvents, requests: ObservedRequests): SocketEvents {
  const frames = new ResponseFrames((correlationId, size) => requests.onResponse(correlationId, size));
  return {
    onOpen: () => events.onOpen(),
    onBytes: (chunk, length) => {
      frames.read(chunk, length);
      events.onBytes(chunk, length);
    },
    space: () => events.space?.(),
    onFilled: (length) => {
      frames.skip(length);
      events.onFilled?.(length);
    },
    onClosed: (...reason) => {
      requests.onClosed();
      events.onClosed(...reason);
    },
  };
}

/** Wraps a socket to observe its requests. This assumes that each `write` call contains exactly one request. */
function observedSocket(socket: SocketChannel, requests: ObservedRequests): SocketChannel {
  return {
    write(chunks, onWritten) {
      const [first] = chunks;
      if (first !== undefined && first.length >= REQUEST_HEADER_BYTES) {
        const header = Buffer.from(first.buffer, first.byteOffset, REQUEST_HEADER_BYTES);
        const apiKey = header.readInt16BE(4);
        // A Produce request with acks=0 has no response. The client waits for its bytes to be written instead, so
        // `onWritten` identifies such a request.
        const hasResponse = apiKey !== ApiKey.PRODUCE || onWritten === undefined;
        if (hasResponse) requests.onSent(header.readInt32BE(8), apiKey, header.readInt16BE(6));
      }
      socket.write(chunks, onWritten);
    },
    close(code) {
      if (code === 'TIMEOUT') requests.onTimeout();
      socket.close(code);
    },
  };
}

/** Finds the starts of frames in a stream of bytes. */
class ResponseFrames {
  readonly #header = Buffer.alloc(RESPONSE_HEADER_BYTES);
  #headerLength = 0;
  /** How many bytes of the current frame are still to come. */
  #remaining = 0;
  readonly #onFrame: (correlationId: number, size: number) => void;

  constructor(onFrame: (correlationId: number, size: number) => void) {
    this.#onFrame = onFrame;
  }

  read(chunk: Buffer, length: number): void {
    let at = 0;

    while (at < length) {
      if (this.#remaining > 0) {
        const skipped = Math.min(this.#remaining, length - at);
        this.#remaining -= skipped;
        at += skipped;
        continue;
      }

      const copied = chunk.copy(
        this.#header,
        this.#headerLength,
        at,
        Math.min(length, at + RESPONSE_HEADER_BYTES - this.#headerLength),
      );
      this.#headerLength += copied;
      at += copied;
      if (this.#headerLength < RESPONSE_HEADER_BYTES) return;

      const size = this.#header.readInt32BE(0);
      this.#headerLength = 0;
      this.#remaining = size - 4;
      this.#onFrame(this.#header.readInt32BE(4), size);
    }
  }

  /**
   * Skips `length` bytes of the current frame. Call this for bytes that were received without being passed to this
   * class.
   */
  skip(length: number): void {
    this.#remaining -= length;
  }
}
