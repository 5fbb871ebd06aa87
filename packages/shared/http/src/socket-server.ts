/** Upgrades requests to WebSockets, and passes each WebSocket to its route. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Clock } from '@skarab/base';
import type { Admission } from './admission/admission.ts';
import type { BrowserGuard } from './admission/browser-guard.ts';
import type { Cors } from './admission/cors.ts';
import type { CredentialWatch } from './admission/credential-watch.ts';
import type { TrustedProxies } from './admission/trusted-proxies.ts';
import { ANONYMOUS_CALLER } from './caller.ts';
import { Exchange } from './exchange.ts';
import { HttpError } from './http-error.ts';
import type { HttpLimits } from './http-limits.ts';
import { HttpRequest } from './http-request.ts';
import type { HttpResponse } from './http-response.ts';
import type { RequestLog } from './request-log.ts';
import { RouteTable } from './route-table.ts';
import { type SendOptions, sendResponse } from './send-response.ts';
import type { WebSocketChannel, WebSockets } from './web-sockets.ts';

/** Requests for `path` become WebSockets. */
export interface SocketRoute {
  readonly path: string;
  /** Serves one connection, which is closed when the promise settles. */
  readonly connect: (request: HttpRequest, socket: WebSocketChannel) => Promise<void>;
}

interface SocketServerOptions {
  readonly admission: Admission;
  readonly cors: Cors;
  readonly guard: BrowserGuard;
  readonly proxies: TrustedProxies;
  readonly credentials: CredentialWatch;
  readonly limits: HttpLimits;
  readonly log: RequestLog;
  readonly clock: Clock;
  /** Returns the response for an error, and logs the error if it is unexpected. */
  readonly onError: (exchange: Exchange, error: unknown) => HttpResponse;
}

const SWITCHING_PROTOCOLS = 101;
/** Source: RFC 6455, 7.4.1. */
const GOING_AWAY = 1001;
const POLICY_VIOLATION = 1008;
const UNEXPECTED_ERROR = 1011;

export class SocketServer {
  readonly #options: SocketServerOptions;
  readonly #routes: RouteTable<SocketRoute & { readonly method: string }>;
  /** The WebSocket library is loaded when the first WebSocket is opened. */
  #webSockets: WebSockets | undefined;
  readonly #exchanges = new Set<Exchange>();
  #isStopping = false;

  constructor(routes: readonly SocketRoute[], options: SocketServerOptions) {
    this.#options = options;
    this.#routes = new RouteTable(routes.map((route) => ({ ...route, method: 'GET' })));
  }

  /** Takes over a connection with a request for an upgrade. */
  readonly onUpgrade = (incoming: IncomingMessage, socket: Duplex, head: Buffer): void => {
    const exchange = new Exchange(incoming, this.#options.proxies.clientOf(incoming));
    exchange.isEndless = true;
    const { clock, limits } = this.#options;
    const startMs = clock.monotonicMs();
    let status = SWITCHING_PROTOCOLS;
    this.#exchanges.add(exchange);

    // Ignore errors. An error closes the connection, and the listener for `close` cleans up.
    socket.on('error', () => {});
    socket.once('close', () => {
      this.#exchanges.delete(exchange);
      exchange.abort();
      exchange.end();
      this.#options.log.add(exchange, status, true, clock.monotonicMs() - startMs);
    });

    void this.#accept(exchange, incoming, socket, head)
      .catch((error: unknown) => {
        const response = this.#options.onError(exchange, error);
        status = response.status;
        return refuse(incoming, socket, response, { acceptsGzip: false, stallMs: limits.stallMs, clock });
      })
      // Sending the error response fails if the connection is still busy with the response to an earlier request.
      .catch(() => socket.destroy());
  };

  stop(): void {
    this.#isStopping = true;
    for (const exchange of this.#exchanges) exchange.abort();
    this.#webSockets?.closeAll(GOING_AWAY);
  }

  /** @throws HttpError if the upgrade is refused. */
  async #accept(exchange: Exchange, incoming: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { admission, cors, guard, credentials, limits, clock } = this.#options;
    const { headers } = incoming;
    guard.check(incoming);
    await exchange.admit(admission);
    // Refuse authenticated cross-origin WebSockets. A WebSocket has no CORS preflight, and browsers open it with the
    // credentials that they have stored.
    if (exchange.caller !== ANONYMOUS_CALLER && guard.isCrossOrigin(headers) && !cors.allowsCredentials(headers.origin))
      throw new HttpError(403, 'a page needs its own entry in access.control.allow.origin to use credentials');
    exchange.watchCredentials(credentials, () => socket.destroy());

    const { route, params } = this.#routes.find('GET', exchange.path);
    exchange.route = route.path;
    const request = new HttpRequest(exchange, params, limits, clock);
    const module = await import('./web-sockets.ts');
    this.#webSockets ??= new module.WebSockets(limits.maxMessageBytes ?? limits.maxBodyBytes, clock);
    const onOpen = (channel: WebSocketChannel): void => void this.#connect(route, request, exchange, channel);
    this.#webSockets.accept(incoming, socket, head, onOpen);
  }

  async #connect(
    route: SocketRoute,
    request: HttpRequest,
    exchange: Exchange,
    channel: WebSocketChannel,
  ): Promise<void> {
    if (this.#isStopping) channel.close(GOING_AWAY);
    try {
      await route.connect(request, channel);
      channel.close();
    } catch (error) {
      this.#options.onError(exchange, error);
      if (error instanceof HttpError) channel.close(POLICY_VIOLATION, error.message);
      else channel.close(UNEXPECTED_ERROR, 'internal error');
    }
  }
}

/** Sends an error response on the raw socket that node:http has handed over for an upgrade. */
async function refuse(
  incoming: IncomingMessage,
  socket: Duplex,
  response: HttpResponse,
  options: SendOptions,
): Promise<void> {
  const { ServerResponse } = process.getBuiltinModule('node:http');
  const outgoing = new ServerResponse(incoming);
  outgoing.on('error', () => {});
  outgoing.shouldKeepAlive = false;
  outgoing.assignSocket(socket as Socket);
  outgoing.once('finish', () => socket.end());
  await sendResponse(outgoing, response, options);
}
