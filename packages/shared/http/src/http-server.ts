/** Serves routes over HTTP within limits, converts every error into a response, and stops gracefully. */
import { type Clock, type Logger, memoryShare, stackOf, systemClock } from '@skarab/base';
import type { MetricsRegistry } from '@skarab/telemetry';
import { Admission } from './admission/admission.ts';
import { AllowedHosts } from './admission/allowed-hosts.ts';
import type { Authentication } from './admission/authentication.ts';
import { BrowserGuard } from './admission/browser-guard.ts';
import type { CallerLimits } from './admission/caller-limits.ts';
import { Cors, type CorsRules } from './admission/cors.ts';
import { CredentialWatch } from './admission/credential-watch.ts';
import { TrustedProxies } from './admission/trusted-proxies.ts';
import { BodyMemory } from './body-memory.ts';
import type { Caller } from './caller.ts';
import { Exchange } from './exchange.ts';
import { HttpError } from './http-error.ts';
import { defaultHttpLimits, type HttpLimits } from './http-limits.ts';
import { HttpPort, type Incoming, type Outgoing } from './http-port.ts';
import { HttpRequest } from './http-request.ts';
import { type HttpResponse, text } from './http-response.ts';
import { RequestLog } from './request-log.ts';
import type { RequestSpan, RequestTracing } from './request-tracing.ts';
import { type Route, type RouteMatch, RouteTable } from './route-table.ts';
import { sendResponse } from './send-response.ts';
import { type SocketRoute, SocketServer } from './socket-server.ts';
import type { ServerCertificates } from './tls/server-certificates.ts';

/** What the server passes to the handler of a `NodeRoute` besides Node's request and response. */
export interface NodeRequestDetails {
  readonly caller: Caller;
  /**
   * Call this for each chunk of a body that the handler keeps in memory.
   *
   * @throws HttpError 503 if all bodies together take too much memory.
   */
  readonly reserve: (bytes: number) => void;
}

/**
 * A route that passes all requests whose path begins with `prefix` to a plain node:http or node:http2 handler, such as
 * a handler from a library.
 */
export interface NodeRoute {
  readonly prefix: string;
  /** Serves the request. It may throw only before it begins the response; the server then sends an error response. */
  readonly handle: (incoming: Incoming, outgoing: Outgoing, details: NodeRequestDetails) => void | Promise<void>;
  /**
   * Called when the server stops. It should end the handler's streams, which would otherwise be cut off after the grace
   * period.
   */
  readonly onStop?: () => void;
}

export interface HttpServerOptions {
  readonly host: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  readonly routes: readonly Route[];
  readonly sockets?: readonly SocketRoute[];
  readonly nodeRoutes?: readonly NodeRoute[];
  readonly limits?: Partial<HttpLimits>;
  /** The limits that the operator has configured. They override the same fields of `limits`. */
  readonly connectionLimits?: Partial<Pick<HttpLimits, 'maxConnections' | 'maxConnectionsPerAddress'>>;
  /** The certificates with which the server speaks HTTPS. Default: cleartext. */
  readonly certificates?: ServerCertificates;
  /** Authenticates all requests except those for public routes. Default: all callers are anonymous. */
  readonly authentication?: Authentication;
  /** Limits the rate and the concurrency of each caller's requests. Default: no limits. */
  readonly callerLimits?: CallerLimits;
  /** The web pages that may call the server. Default: requests from pages of other origins are refused. */
  readonly cors?: CorsRules;
  /**
   * The allowed values of the Host header, such as `registry.example.com` or `*.example.com`. IP addresses, `ownHosts`
   * and names that cannot exist in the public DNS are always allowed. If this option is not set, a server with TLS or
   * authentication allows all names, and any other server allows no further names.
   */
  readonly allowedHosts?: readonly string[];
  /** The setting that the error for any other host names, if it is not `allowed.hosts`. */
  readonly allowedHostsSetting?: string;
  /** The server's own host names, such as the name that it advertises. */
  readonly ownHosts?: readonly string[];
  /** The address at which browsers reach the server's own pages through a proxy. */
  readonly publicUrl?: string | undefined;
  /** Whether the routes authenticate their callers themselves, such as by a session cookie. Default: false. */
  readonly hasOwnAuthentication?: boolean;
  /** The addresses and networks of the proxies whose `X-Forwarded-For` header is trusted. Default: none. */
  readonly trustedProxies?: readonly string[];
  /**
   * Returns headers to add to each response, given the current time. If the response itself has a header of the same
   * name, that header wins. Default: none.
   */
  readonly headers?: (nowMs: number) => Readonly<Record<string, string[]>>;
  /** Receives the durations of requests. Default: they are not measured. */
  readonly metrics?: MetricsRegistry;
  /** See `requestTracing`. Default: no traces. */
  readonly tracing?: RequestTracing | undefined;
  /** False for servers that must not keep the process from ending. Default: true. */
  readonly keepsProcessAlive?: boolean | undefined;
  /** Builds the response for an error. Default: the error's message as plain text. */
  readonly renderError?: (error: HttpError) => HttpResponse;
  /** The source of time and timers. Default: the system's clock. */
  readonly clock?: Clock;
  readonly logger: Logger;
}

const NO_ORIGINS: CorsRules = { origins: [], methods: [], headers: [] };

/**
 * A server for HTTP/1.1, HTTP/2 and WebSockets on one port.
 *
 * @example
 * const routes = [{ method: 'GET', path: '/hello', handle: () => text(200, 'hello') }];
 * const server = new HttpServer({ host: '127.0.0.1', port: 8080, routes, logger });
 * await server.start();
 */
export class HttpServer {
  readonly #options: HttpServerOptions;
  readonly #clock: Clock;
  readonly #limits: HttpLimits;
  readonly #routes: RouteTable;
  readonly #sockets: SocketServer | undefined;
  readonly #admission: Admission;
  readonly #cors: Cors;
  readonly #guard: BrowserGuard;
  readonly #proxies: TrustedProxies;
  readonly #credentials: CredentialWatch;
  readonly #log: RequestLog;
  readonly #port: HttpPort;
  readonly #memory: BodyMemory;
  /**
   * Public routes have their own pool, so that unauthenticated clients cannot use up the memory of authenticated
   * callers.
   */
  readonly #publicMemory: BodyMemory;
  /** The requests whose response is not complete yet. */
  readonly #exchanges = new Set<Exchange>();
  #isStopping = false;

  constructor(options: HttpServerOptions) {
    const { routes, sockets = [], keepsProcessAlive = true, certificates, clock = systemClock, logger } = options;
    this.#clock = clock;
    this.#options = options;

    // The memory limit for all bodies must be at least the size of the largest allowed body, even in a container with
    // little memory.
    const share = memoryShare(1 / 4, defaultHttpLimits.maxTotalBodyBytes);
    const maxTotalBodyBytes = Math.max(share, options.limits?.maxBodyBytes ?? 0);
    this.#limits = { ...defaultHttpLimits, maxTotalBodyBytes, ...options.limits, ...options.connectionLimits };
    this.#memory = new BodyMemory(this.#limits.maxTotalBodyBytes);
    this.#publicMemory = new BodyMemory(Math.max(this.#limits.maxTotalBodyBytes / 4, this.#limits.maxBodyBytes));

    const upgrades = sockets.map(({ path }) => ({ method: 'GET', path, handle: requireUpgrade }));
    this.#routes = new RouteTable([...routes, ...upgrades]);
    this.#admission = new Admission(options.authentication, options.callerLimits, clock, (incoming) =>
      this.#port.onAdmitted(incoming),
    );
    this.#cors = new Cors(options.cors ?? NO_ORIGINS);
    this.#guard = browserGuardOf(options, this.#cors);
    this.#proxies = new TrustedProxies(options.trustedProxies ?? []);
    this.#credentials = new CredentialWatch(clock);
    this.#log = new RequestLog(logger, options.metrics);

    if (sockets.length > 0)
      this.#sockets = new SocketServer(sockets, {
        admission: this.#admission,
        cors: this.#cors,
        guard: this.#guard,
        proxies: this.#proxies,
        credentials: this.#credentials,
        limits: this.#limits,
        log: this.#log,
        clock,
        onError: (exchange, error) => this.#errorResponse(exchange, error),
      });

    this.#port = new HttpPort({
      limits: this.#limits,
      tls: certificates?.options,
      keepsProcessAlive,
      clock,
      logger,
      onRequest: (incoming, outgoing) => void this.#serve(incoming, outgoing),
      onUpgrade: this.#sockets?.onUpgrade,
    });
  }

  /** The bound port. */
  get port(): number {
    return this.#port.number;
  }

  /**
   * Starts listening, and watches the certificate files for changes.
   *
   * @throws TransportError LISTEN.
   */
  async start(): Promise<void> {
    await this.#port.listen(this.#options.host, this.#options.port);
    this.#options.certificates?.watch((tls) => this.#port.replaceTls(tls));
  }

  /** Stops accepting connections, lets pending requests finish for up to `graceMs`, and then closes all connections. */
  async stop(graceMs: number): Promise<void> {
    this.#isStopping = true;
    this.#options.certificates?.stop();
    const closed = this.#port.close();
    if (this.#exchanges.size === 0) this.#port.closeHttp1();
    for (const exchange of this.#exchanges) if (exchange.isEndless) exchange.abort();
    for (const { onStop } of this.#options.nodeRoutes ?? []) onStop?.();
    this.#sockets?.stop();
    const deadline = this.#clock.after(graceMs, () => this.#port.destroy());
    await closed;
    deadline.cancel();
  }

  /**
   * Code path: gateway-request, step 1 — computes and sends the response, and tracks the request for logs, metrics and
   * traces.
   */
  async #serve(incoming: Incoming, outgoing: Outgoing): Promise<void> {
    const exchange = new Exchange(incoming, this.#proxies.clientOf(incoming));
    exchange.memory = this.#memory;
    const span = this.#options.tracing?.(incoming.method ?? '', incoming.headers);
    this.#track(exchange, outgoing, span);
    const respond = (): Promise<HttpResponse | undefined> => this.#respond(exchange, outgoing);

    try {
      const response = await (span === undefined ? respond() : span.run(respond));
      if (response === undefined) return;
      if (this.#isStopping && incoming.httpVersionMajor === 1) outgoing.setHeader('connection', 'close');
      exchange.isEndless = typeof response.body === 'object' && Symbol.asyncIterator in response.body;
      if (exchange.isEndless && this.#isStopping) exchange.abort();
      if (exchange.isEndless) exchange.watchCredentials(this.#credentials, () => outgoing.destroy());
      const { stallMs } = this.#limits;
      await sendResponse(outgoing, response, { acceptsGzip: acceptsGzip(incoming), stallMs, clock: this.#clock });
    } catch (error) {
      this.#logFailure(exchange, error);
      outgoing.destroy();
    }
  }

  #track(exchange: Exchange, outgoing: Outgoing, span: RequestSpan | undefined): void {
    const startMs = this.#clock.monotonicMs();
    let isSent = false;
    this.#exchanges.add(exchange);
    outgoing.once('finish', () => {
      // Check the stream too, because over HTTP/2, `finish` is emitted even if the client has left.
      isSent = !('stream' in outgoing) || (outgoing.stream.writableFinished && !outgoing.stream.aborted);
    });

    // Ignore errors. An error closes the connection, and the listener for `close` cleans up.
    outgoing.on('error', () => {});
    outgoing.once('close', () => {
      this.#exchanges.delete(exchange);
      if (!isSent) exchange.abort();
      exchange.end();
      span?.end(exchange.route, outgoing.statusCode);
      this.#log.add(exchange, outgoing.statusCode, isSent, this.#clock.monotonicMs() - startMs);
      if (!exchange.incoming.complete) this.#dropRest(exchange.incoming);
      if (this.#isStopping && this.#exchanges.size === 0) this.#port.closeHttp1();
    });
  }

  /**
   * Computes the response to a request. Returns undefined if the request belongs to a `NodeRoute`, whose handler
   * responds by itself.
   */
  async #respond(exchange: Exchange, outgoing: Outgoing): Promise<HttpResponse | undefined> {
    const { incoming, path } = exchange;
    const { method = '', headers } = incoming;
    const common = { ...this.#options.headers?.(this.#clock.nowMs()), ...this.#cors.headersFor(headers) };
    for (const [name, value] of Object.entries(common)) outgoing.setHeader(name, value);
    const preflight = this.#cors.preflightHeaders(method, headers);
    if (preflight !== undefined) return { status: 200, headers: preflight, body: '' };

    try {
      const nodeRoute = this.#options.nodeRoutes?.find(({ prefix }) => path.startsWith(prefix));
      if (nodeRoute === undefined) {
        const { route, params } = await this.#admittedRoute(exchange, method);
        return await route.handle(new HttpRequest(exchange, params, this.#limits, this.#clock));
      }

      exchange.route = nodeRoute.prefix;
      this.#guard.check(incoming);
      await exchange.admit(this.#admission);
      exchange.watchCredentials(this.#credentials, () => outgoing.destroy());
      const reserve = (bytes: number): void => exchange.reserve(bytes);
      await nodeRoute.handle(incoming, outgoing, { caller: exchange.caller, reserve });
      return undefined;
    } catch (error) {
      return this.#errorResponse(exchange, error);
    }
  }

  /**
   * Finds the route and admits the caller. Admission comes before a 404 or 405, so that refused callers cannot learn
   * which paths exist.
   *
   * Code path: gateway-request, step 2 — finds the route by method and path.
   *
   * @throws HttpError
   */
  async #admittedRoute(exchange: Exchange, method: string): Promise<RouteMatch<Route>> {
    let found: RouteMatch<Route>;
    try {
      found = this.#routes.find(method, exchange.path);
    } catch (error) {
      this.#guard.check(exchange.incoming);
      await exchange.admit(this.#admission);
      throw error;
    }
    exchange.route = found.route.path;
    this.#guard.check(exchange.incoming, found.route.isPage);
    if (found.route.isPublic === true) exchange.memory = this.#publicMemory;
    else await exchange.admit(this.#admission);
    return found;
  }

  /**
   * Reads and discards the part of a body that the handler did not read, so that the connection stays usable. Gives up
   * after `requestMs`.
   */
  #dropRest(incoming: Incoming): void {
    incoming.resume();
    const deadline = this.#clock.after(this.#limits.requestMs, () => incoming.destroy());
    incoming.once('close', () => deadline.cancel());
  }

  #errorResponse(exchange: Exchange, error: unknown): HttpResponse {
    if (!(error instanceof HttpError)) this.#logFailure(exchange, error);
    return this.#render(error instanceof HttpError ? error : new HttpError(500, 'internal error'));
  }

  #render(error: HttpError): HttpResponse {
    const { renderError = ({ status, message }) => text(status, `${message}\n`) } = this.#options;
    const response = renderError(error);
    return { ...response, headers: { ...response.headers, ...error.headers } };
  }

  #logFailure({ incoming, path }: Exchange, error: unknown): void {
    this.#options.logger.error({ method: incoming.method, path, error: stackOf(error) }, 'HTTP request failed');
  }
}

/**
 * Creates the guard against browser-based attacks. With TLS or authentication, the Host header is not checked by
 * default, because a DNS rebinding attacker has neither the server's certificate nor any credentials.
 */
function browserGuardOf(options: HttpServerOptions, cors: Cors): BrowserGuard {
  const { host, allowedHosts, ownHosts = [], publicUrl, certificates, authentication, hasOwnAuthentication } = options;
  const isProtected =
    certificates !== undefined || authentication?.allowsAnonymous === false || hasOwnAuthentication === true;
  const own = publicUrl === undefined ? undefined : new URL(publicUrl);
  const names = [...ownHosts, ...(own === undefined ? [] : [own.hostname]), ...(allowedHosts ?? [])];
  const hosts = isProtected && allowedHosts === undefined ? undefined : new AllowedHosts(host, names);
  return new BrowserGuard({ hosts, hostsSetting: options.allowedHostsSetting, cors, ownOrigin: own?.origin });
}

function requireUpgrade(): never {
  throw new HttpError(426, 'only WebSockets are served here', { connection: 'upgrade', upgrade: 'websocket' });
}

function acceptsGzip({ headers }: Incoming): boolean {
  return /\bgzip\b(?!;q=0(\.0*)?(,|$))/.test(String(headers['accept-encoding'] ?? ''));
}
