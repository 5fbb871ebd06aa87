/**
 * The request object that handlers receive. Its body is read only on demand, either buffered up to a size limit or as a
 * stream.
 */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { type Clock, withDeadline } from '@skarab/base';
import { networkOf } from './admission/client-network.ts';
import { ByteCollector } from './byte-collector.ts';
import type { Caller } from './caller.ts';
import type { Exchange } from './exchange.ts';
import { HttpError } from './http-error.ts';
import type { HttpLimits } from './http-limits.ts';

/** The request that a handler receives. Read its body at most once, with `bytes`, `json` or `chunks`. */
export class HttpRequest {
  readonly method: string;
  /** The path and query, as the client sent them. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  /** Values of the `:name` segments of the route's path, decoded. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly caller: Caller;
  /** The server's clock, for handlers that wait or yield to the event loop. */
  readonly clock: Clock;
  readonly #exchange: Exchange;
  readonly #limits: HttpLimits;

  constructor(exchange: Exchange, params: Readonly<Record<string, string>>, limits: HttpLimits, clock: Clock) {
    const { incoming, query, caller } = exchange;
    this.method = incoming.method ?? '';
    this.url = incoming.url ?? '';
    this.headers = incoming.headers;
    this.params = params;
    this.query = query;
    this.caller = caller;
    this.clock = clock;
    this.#exchange = exchange;
    this.#limits = limits;
  }

  /** The client's IPv4 address or IPv6 network. Per-client limits use it as their key. */
  get network(): string {
    return networkOf(this.#exchange.address);
  }

  /**
   * A signal that aborts when the client disconnects or the server shuts down.
   * On shutdown, it aborts immediately for WebSockets and for responses with an `AsyncIterable` body. For other
   * requests, it aborts at the end of the grace period.
   */
  get signal(): AbortSignal {
    return this.#exchange.signal;
  }

  /** Names the caller for the request log, if the handler has authenticated it by other means, such as a session. */
  attributeTo(caller: Caller): void {
    this.#exchange.caller = caller;
  }

  /**
   * Reads the whole body. Call it only once.
   *
   * @throws HttpError 413 if the body is too large.
   * @throws HttpError 503 if all bodies together take too much memory.
   * @throws HttpError 408 if the body arrives too slowly.
   * @throws HttpError 400 if the client aborts the request.
   */
  async bytes(): Promise<Uint8Array> {
    if (Number(this.headers['content-length'] ?? 0) > this.#limits.maxBodyBytes) throw this.#tooLarge();
    return await withDeadline(this.clock, this.#limits.requestMs, this.#readAll(), (): never => {
      throw new HttpError(408, 'the request body arrives too slowly', { connection: 'close' });
    });
  }

  /**
   * Reads the whole body. Over HTTP/1.1 it listens to stream events, because Node's async iterators take three times as
   * long. Over HTTP/2 it needs an iterator to notice that the client has left.
   */
  #readAll(): Promise<Uint8Array> {
    return this.#exchange.incoming.httpVersionMajor === 1 ? this.#collect() : this.#iterate();
  }

  #collect(): Promise<Uint8Array> {
    const incoming = this.#exchange.incoming as IncomingMessage;
    const parts = this.#newBodyCollector();

    return new Promise((resolve, reject) => {
      const onData = (chunk: Uint8Array): void => {
        try {
          parts.add(chunk);
        } catch (error) {
          incoming.off('data', onData);
          reject(error);
        }
      };

      let hasEnded = false;
      const onGone = (): void => {
        // The `close` event also follows a complete request. Create the error only for an incomplete request, because
        // creating one for each request would be expensive.
        if (!hasEnded) reject(incomplete());
      };

      if (incoming.destroyed) onGone();
      incoming
        .on('data', onData)
        .once('end', () => {
          hasEnded = true;
          resolve(parts.whole());
        })
        .once('error', onGone)
        .once('close', onGone);
    });
  }

  async #iterate(): Promise<Uint8Array> {
    const parts = this.#newBodyCollector();
    for await (const chunk of this.chunks()) parts.add(chunk);
    return parts.whole();
  }

  /**
   * Creates a buffer for the body that enforces the memory limits. Its `add` throws HttpError 413 if the body is too
   * large, and 503 if all bodies together take too much memory.
   */
  #newBodyCollector(): { readonly add: (chunk: Uint8Array) => void; readonly whole: () => Uint8Array } {
    const collected = new ByteCollector();
    return {
      add: (chunk) => {
        try {
          if (collected.size + chunk.length > this.#limits.maxBodyBytes) throw this.#tooLarge();
          this.#exchange.reserve(chunk.length);
        } catch (error) {
          // Free the memory now, because the listeners keep the collector alive as long as the request exists.
          collected.clear();
          throw error;
        }
        collected.add(chunk);
      },
      whole: () => collected.take(),
    };
  }

  /**
   * Yields the chunks of the body as they arrive, without a limit on total size or duration.
   *
   * @throws HttpError 400 if the client aborts the request.
   */
  async *chunks(): AsyncIterable<Uint8Array> {
    try {
      yield* this.#exchange.incoming.iterator({ destroyOnReturn: false }) as AsyncIterable<Uint8Array>;
    } catch {
      throw incomplete();
    }
  }

  /**
   * Reads the body as JSON.
   *
   * @throws the same errors as `bytes`.
   * @throws HttpError 400 if the body is not valid JSON.
   */
  async json(): Promise<unknown> {
    const bytes = await this.bytes();
    try {
      return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    } catch {
      throw new HttpError(400, 'the request body is not valid JSON');
    }
  }

  #tooLarge(): HttpError {
    // Many clients read the response only after sending the whole body, so read and discard the rest until the request
    // times out.
    this.#exchange.incoming.resume();
    return new HttpError(413, `the request body exceeds ${this.#limits.maxBodyBytes} bytes`);
  }
}

function incomplete(): HttpError {
  return new HttpError(400, 'the request body is incomplete');
}
