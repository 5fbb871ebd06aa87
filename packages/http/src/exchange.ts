/**
 * A request while it is served: what is known about it so far, and the work that ends with it.
 */

import { canonicalAddress, formatPrincipal } from '@skarab/security';
import type { Admission } from './admission/admission.ts';
import { networkOf } from './admission/client-network.ts';
import type { Body, BodyMemory } from './body-memory.ts';
import { ANONYMOUS_CALLER, type Caller } from './caller.ts';
import { HttpError } from './http-error.ts';
import type { Incoming } from './http-port.ts';

/** Nobody receives it, so the log needs no details. The status is that of nginx. */
const CLIENT_GONE = new HttpError(499, 'the client has gone');

export class Exchange {
  readonly incoming: Incoming;
  /** Without parameters. */
  readonly path: string;
  /** Of the client. It is unknown once the connection is closed. */
  readonly address: string | undefined;
  /** The path of the route; '' until it is found. */
  route = '';
  caller: Caller = ANONYMOUS_CALLER;
  /** True for streams and WebSockets, which end when one side wants that. */
  isEndless = false;
  #controller: AbortController | undefined;
  #isAborted = false;
  #leave: (() => void) | undefined;
  #isOver = false;
  /** For a body that is read as a whole. Set it before the route is called. */
  memory: BodyMemory | undefined;
  #body: Body | undefined;

  constructor(incoming: Incoming) {
    this.incoming = incoming;
    // Clients of proxies send whole URLs, which may contain passwords. Source: RFC 9112, 3.2.2.
    if (incoming.url?.startsWith('/') !== true)
      incoming.url = String(incoming.url).replace(/^https?:\/\/[^/?]*\/?/i, '/');
    const { url = '', socket } = incoming;
    this.address = socket.remoteAddress && canonicalAddress(socket.remoteAddress);
    const end = url.indexOf('?');
    this.path = end < 0 ? url : url.slice(0, end);
  }

  get query(): URLSearchParams {
    return new URLSearchParams(this.incoming.url?.slice(this.path.length));
  }

  /** Aborts with an HttpError when the response is no longer needed. Most requests have no work to abort, so it is created on demand. */
  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#isAborted) this.#controller.abort(CLIENT_GONE);
    return this.#controller.signal;
  }

  abort(): void {
    this.#isAborted = true;
    this.#controller?.abort(CLIENT_GONE);
  }

  /** Errors: HttpError if the request must not be served. */
  async admit(admission: Admission): Promise<void> {
    const { caller, leave } = await admission.enter(this.incoming);
    this.caller = caller;
    if (this.#isOver) leave();
    else this.#leave = leave;
  }

  /** Reserves memory for a part of the body until the request ends. Errors: HttpError 503. */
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
    if (this.#body !== undefined) this.memory?.release(this.#body);
  }
}
