/** The state of one request while it is served, and the resources to release when it ends. */

import { formatPrincipal } from '@skarab/security';
import type { Admission } from './admission/admission.ts';
import { networkOf } from './admission/client-network.ts';
import type { CredentialWatch } from './admission/credential-watch.ts';
import type { Body, BodyMemory } from './body-memory.ts';
import { ANONYMOUS_CALLER, type Caller } from './caller.ts';
import { HttpError } from './http-error.ts';
import type { Incoming } from './http-port.ts';

/**
 * The reason for aborting a request whose client has disconnected. No client receives this error, so one shared
 * instance suffices. nginx logs the same status, 499, for such requests.
 */
const CLIENT_GONE = new HttpError(499, 'the client has gone');

export class Exchange {
  readonly incoming: Incoming;
  /** The path of the URL, without the query. */
  readonly path: string;
  /** The client's IP address. It is read early, because a closed socket no longer reports it. */
  readonly address: string | undefined;
  /** The path pattern of the matching route, or '' until a route is found. */
  route = '';
  caller: Caller = ANONYMOUS_CALLER;
  /** True for streams and WebSockets, which last until one side ends them. */
  isEndless = false;
  #controller: AbortController | undefined;
  #isAborted = false;
  #leave: (() => void) | undefined;
  #unwatch: (() => void) | undefined;
  #isOver = false;
  /** The memory pool to which a buffered body is charged. Set it before the route's handler runs. */
  memory: BodyMemory | undefined;
  #body: Body | undefined;

  constructor(incoming: Incoming, address: string | undefined) {
    this.incoming = incoming;
    // A request meant for a proxy has an absolute URL, which may contain a password, so keep only path and
    // query. Source: RFC 9112, 3.2.2.
    if (incoming.url?.startsWith('/') !== true)
      incoming.url = String(incoming.url).replace(/^https?:\/\/[^/?]*\/?/i, '/');
    const { url = '' } = incoming;
    this.address = address;
    const end = url.indexOf('?');
    this.path = end < 0 ? url : url.slice(0, end);
  }

  get query(): URLSearchParams {
    return new URLSearchParams(this.incoming.url?.slice(this.path.length));
  }

  /**
   * A signal that is aborted, with an HttpError as its reason, when the response is no longer needed. It is created on
   * demand, because most requests have no work to abort.
   */
  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#isAborted) this.#controller.abort(CLIENT_GONE);
    return this.#controller.signal;
  }

  abort(): void {
    this.#isAborted = true;
    this.#controller?.abort(CLIENT_GONE);
  }

  /**
   * Authenticates the caller and applies the caller's limits.
   *
   * @throws HttpError if the request must not be served.
   */
  async admit(admission: Admission): Promise<void> {
    const { caller, leave } = await admission.enter(this.incoming, this.address ?? '');
    this.caller = caller;
    if (this.#isOver) leave();
    else this.#leave = leave;
  }

  /** Calls `close` if the caller's credentials expire or are revoked before the request ends. */
  watchCredentials(watch: CredentialWatch, close: () => void): void {
    if (!this.#isOver) this.#unwatch = watch.add(this.caller, close);
  }

  /**
   * Reserves memory for a part of the body until the request ends.
   *
   * @throws HttpError 503 if not enough memory is available.
   */
  reserve(bytes: number): void {
    if (this.#isOver) return;
    const { incoming, caller, address } = this;
    this.#body ??= {
      owner: caller === ANONYMOUS_CALLER ? networkOf(address) : formatPrincipal(caller.principal),
      expectedBytes: Number(incoming.headers['content-length'] ?? 0),
      isUnfinished: () => !incoming.complete,
      abort: () => ('stream' in incoming ? incoming.stream : incoming).destroy(),
    };
    this.memory?.take(this.#body, bytes);
  }

  /** Call this once when the response is sent or the client has gone. */
  end(): void {
    this.#isOver = true;
    this.#leave?.();
    this.#unwatch?.();
    if (this.#body !== undefined) this.memory?.release(this.#body);
  }
}
