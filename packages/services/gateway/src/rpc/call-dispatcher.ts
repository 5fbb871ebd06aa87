/**
 * Passes node:http and node:http2 requests to the handlers of a ConnectRPC router, which speak gRPC, gRPC-Web and the
 * Connect protocol.
 */
import { Code, ConnectError, type ContextValues, cors } from '@connectrpc/connect';
import { type UniversalHandler, type UniversalServerRequest, uResponseNotFound } from '@connectrpc/connect/protocol';
import { universalRequestFromNodeRequest, universalResponseToNodeResponse } from '@connectrpc/connect-node';
import { type Clock, type Logger, stackOf, type Timer } from '@skarab/base';
import {
  ByteCollector,
  HttpError,
  type Incoming,
  isClosed,
  type NodeRequestDetails,
  type Outgoing,
} from '@skarab/http';
import { toRpcError } from './rpc-error.ts';

export interface CallDispatcherOptions {
  /** The handlers by path, such as `/skarab.v1.RecordService/Produce`. */
  readonly handlers: ReadonlyMap<string, UniversalHandler>;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * A client that reads none of a response for this long is disconnected. Default: 5 minutes, like Kafka's
   * `max.poll.interval.ms`.
   */
  readonly stallMs?: number;
}

const STALL_MS = 300_000;
const MIN_PIECE_BYTES = 16 << 10;

export class CallDispatcher {
  readonly #options: CallDispatcherOptions;

  constructor(options: CallDispatcherOptions) {
    this.#options = options;
  }

  async serve(
    incoming: Incoming,
    outgoing: Outgoing,
    values: ContextValues,
    reserve: NodeRequestDetails['reserve'],
  ): Promise<void> {
    // Stop if the client has already disconnected. The ConnectRPC library would not notice a disconnect that happened
    // before the call.
    if (isClosed(outgoing)) return;
    if (outgoing.hasHeader('access-control-allow-origin'))
      outgoing.setHeader('access-control-expose-headers', cors.exposedHeaders.join(', '));
    const { handlers, logger } = this.#options;

    // Drop the query, because the path is logged and the query may contain secrets.
    const path = incoming.url?.split('?', 1)[0] ?? '';
    const handler = handlers.get(path);

    try {
      const request = universalRequestFromNodeRequest(incoming, outgoing, undefined, values);
      const response = await handler?.({ ...request, body: this.#bodyOf(handler, request, reserve) });
      await universalResponseToNodeResponse(
        response?.body === undefined
          ? (response ?? uResponseNotFound)
          : { ...response, body: this.#disconnectingStalled(response.body, outgoing) },
        outgoing,
      );
    } catch (error) {
      // Aborted means that the client has disconnected, which is not worth logging.
      if (ConnectError.from(error).code === Code.Aborted) return;
      logger.error({ path, error: stackOf(error) }, 'RPC failed');
      outgoing.destroy();
    }
  }

  /**
   * Yields the request body. A client stream is read message by message. Any other body is buffered whole, so its size
   * is reserved against the server's memory limit.
   */
  async *#bodyOf(
    { method }: UniversalHandler,
    { body }: UniversalServerRequest,
    reserve: NodeRequestDetails['reserve'],
  ): AsyncGenerator<Uint8Array> {
    const isWhole = method.methodKind === 'unary' || method.methodKind === 'server_streaming';
    // Join small chunks, because the library keeps each chunk of a whole body as a separate object.
    const collected = new ByteCollector();

    try {
      for await (const chunk of body as AsyncIterable<Uint8Array>) {
        if (isWhole) reserve(chunk.length);
        collected.add(chunk);
        if (!isWhole || collected.size >= MIN_PIECE_BYTES) yield collected.take();
      }
      if (collected.size > 0) yield collected.take();
    } catch (error) {
      if (error instanceof HttpError) throw toRpcError(error, this.#options.logger);
      throw error instanceof ConnectError ? error : new ConnectError('the client has left', Code.Canceled);
    }
  }

  async *#disconnectingStalled(body: AsyncIterable<Uint8Array>, outgoing: Outgoing): AsyncGenerator<Uint8Array> {
    const { stallMs = STALL_MS } = this.#options;
    let deadline: Timer | undefined;
    outgoing.once('close', () => deadline?.cancel());
    for await (const piece of body) {
      deadline = this.#options.clock.after(stallMs, () => outgoing.destroy());
      // The generator resumes only when the client has read this part of the response.
      yield piece;
      deadline.cancel();
    }
  }
}
