/**
 * The lifecycle that all services share. A service starts listening, and then opens its `ServiceLogic`. It serves
 * health checks and metrics until it is closed.
 */
import { hostname } from 'node:os';
import {
  type Clock,
  ConfigError,
  type Logger,
  nearest,
  type Random,
  silentLogger,
  systemClock,
  systemRandom,
} from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { OptionsOf } from '@skarab/config/settings';
import {
  type HttpRequest,
  type HttpSecurity,
  HttpServer,
  type HttpServerOptions,
  healthRoutes,
  type RequestTracing,
  type Route,
} from '@skarab/http';
import { MetricsRegistry } from '@skarab/telemetry';
import type { serviceSettings } from './service-settings.ts';

/** The options that every service has. */
export interface ServiceOptions extends OptionsOf<typeof serviceSettings> {
  /** The Kafka cluster, with the service's own credentials. */
  readonly kafka: Kafka;
  /** The address to listen on. Default: 127.0.0.1. */
  readonly host?: string | undefined;
  /** The port to listen on, or 0 for any free port. Default: the service's usual port. */
  readonly port?: number | undefined;
  /**
   * TLS, authentication and per-caller limits, as the service's property file configures them. Default: no
   * authentication and no TLS.
   */
  readonly http?: HttpSecurity | undefined;
  /** Records a trace span for each request. Default: no tracing. */
  readonly tracing?: RequestTracing | undefined;
  /** Whether the open server keeps the process from ending. Default: true. */
  readonly keepsProcessAlive?: boolean | undefined;
  /** Receives the service's log messages. Default: no logs. */
  readonly logger?: Logger | undefined;
  /**
   * The source of time and timers, for tests and simulations. Pass the same clock to `new Kafka()`. Default: the
   * system's clock.
   */
  readonly clock?: Clock | undefined;
  /** The source of randomness, for tests and simulations only. Default: the system's randomness. */
  readonly random?: Random | undefined;
}

/** The dependencies that `Service` passes to a `ServiceLogic`. */
export interface ServiceContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The metrics that `/metrics` serves. */
  readonly metrics: MetricsRegistry;
  /**
   * The health and metrics routes, which are served in addition to the logic's own routes. The logic gets them so that
   * it can list them in its OpenAPI document.
   */
  readonly healthRoutes: readonly Route[];
  /**
   * Returns the advertised address, at which other hosts reach this node. The port is known once the service listens.
   */
  address(): { readonly scheme: 'http' | 'https'; readonly host: string; readonly port: number };
  /** Returns the URL for clients on the same host. */
  url(): string;
  /** Reports that the service cannot continue. It is then no longer ready, and `Service.failed` rejects. */
  fail(error: Error): void;
}

/** The part that each service implements: its routes and its lifecycle hooks. */
export interface ServiceLogic {
  readonly api: Pick<
    HttpServerOptions,
    'routes' | 'sockets' | 'nodeRoutes' | 'limits' | 'renderError' | 'ownHosts' | 'publicUrl' | 'hasOwnAuthentication'
  >;
  /**
   * Called before `/metrics` is served, for a service that authenticates users itself. It rejects to deny the request.
   */
  authorizeMetrics?(request: HttpRequest): Promise<void>;
  /** Called once the service listens, before the first request. Startup is complete when the promise resolves. */
  open?(): Promise<void>;
  /**
   * Returns why `/readyz` responds with 503, or undefined if the service is ready. The reason is public, so it must
   * reveal nothing sensitive.
   */
  reasonNotReady(): string | undefined | Promise<string | undefined>;
  /** Called after the last request has ended, and also if the start has failed. */
  close(): Promise<void>;
}

/** The facts about one kind of service that the `Service` class needs. */
export interface ServiceKind {
  /** The service's name in messages, in lower case, such as `schema registry`. */
  readonly title: string;
  readonly defaultPort: number;
}

const COMMON_OPTIONS: readonly (keyof ServiceOptions)[] = [
  'kafka',
  'host',
  'port',
  'advertisedHost',
  'http',
  'tracing',
  'keepsProcessAlive',
  'logger',
  'clock',
  'random',
];
const STOP_TIMEOUT_MS = 5000;
const WILDCARD = /^(0\.0\.0\.0|::|)$/;

/** A running service. Besides its own API, it serves `/healthz`, `/readyz` and `/metrics`. */
export class Service implements AsyncDisposable {
  /** Rejects when the service cannot continue. It then stays alive but not ready, until you close it. */
  readonly failed: Promise<never>;
  readonly #options: ServiceOptions;
  readonly #title: string;
  readonly #host: string;
  readonly #scheme: 'http' | 'https';
  readonly #logic: ServiceLogic;
  readonly #http: HttpServer;
  /** The bound port, which stays known after the service has closed. */
  #port = 0;
  #failure: Error | undefined;
  #closing: Promise<void> | undefined;

  /**
   * `ownOptions` names the options that this service accepts in addition to `ServiceOptions`.
   *
   * @throws ConfigError
   */
  protected constructor(
    kind: ServiceKind,
    options: ServiceOptions,
    ownOptions: readonly string[],
    createLogic: (context: ServiceContext) => ServiceLogic,
  ) {
    checkNames([...COMMON_OPTIONS, ...ownOptions], options);
    if (options.kafka == null)
      throw new ConfigError('kafka', null, '', 'The option kafka is missing; pass new Kafka({ bootstrapServers })');

    const { host = '127.0.0.1', port = kind.defaultPort, keepsProcessAlive, tracing } = options;
    const { clock = systemClock, random = systemRandom, logger = silentLogger } = options;
    const { promise, reject } = Promise.withResolvers<never>();

    // Avoid an unhandled rejection, because callers need not await `failed`.
    promise.catch(() => {});
    this.failed = promise;
    this.#options = options;
    this.#title = kind.title;
    this.#host = host;
    this.#scheme = options.http?.certificates === undefined ? 'http' : 'https';

    const metrics = new MetricsRegistry();
    const authorizeMetrics = (request: HttpRequest) => this.#logic.authorizeMetrics?.(request);
    const health = healthRoutes(metrics, () => this.#reasonNotReady(), clock, authorizeMetrics);
    const advertisedHost =
      options.advertisedHost?.replace(/^\[(.*)\]$/, '$1') || (WILDCARD.test(host) ? hostname() : host);

    this.#logic = createLogic({
      clock,
      random,
      logger,
      metrics,
      healthRoutes: health,
      address: () => ({ scheme: this.#scheme, host: advertisedHost, port: this.#port }),
      url: () => this.url,
      fail: (error) => {
        if (this.#closing !== undefined) return;
        this.#failure ??= error;
        reject(error);
      },
    });

    const { api } = this.#logic;
    const routes = [...health, ...api.routes];

    this.#http = new HttpServer({
      ...api,
      ...options.http,
      routes,
      host,
      ownHosts: [advertisedHost, ...(api.ownHosts ?? [])],
      port,
      keepsProcessAlive,
      metrics,
      tracing,
      clock,
      logger,
    });
  }

  /** The URL for clients on the same host, such as `http://127.0.0.1:8081`. */
  get url(): string {
    const host = WILDCARD.test(this.#host) ? 'localhost' : this.#host;
    return `${this.#scheme}://${host.includes(':') ? `[${host}]` : host}:${this.#port}`;
  }

  /** Reloads the TLS certificate files now. Without this call, changed files are picked up within seconds. */
  reloadCertificates(): void {
    this.#options.http?.certificates?.reload();
  }

  /** Stops listening, gives pending requests up to 5 s to finish, and closes the service's Kafka clients. */
  close(): Promise<void> {
    this.#closing ??= this.#http.stop(STOP_TIMEOUT_MS).then(() => this.#logic.close());
    return this.#closing;
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Starts listening, and opens the logic. If either fails, it closes the service.
   *
   * @throws TransportError LISTEN.
   * @throws the errors of `ServiceLogic.open`.
   */
  protected async open(): Promise<this> {
    try {
      await this.#http.start();
      this.#port = this.#http.port;
      await this.#logic.open?.();
      return this;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async #reasonNotReady(): Promise<string | undefined> {
    const reason =
      this.#failure?.message ?? (this.#closing === undefined ? await this.#logic.reasonNotReady() : undefined);
    // The service may have begun to stop while `reasonNotReady` of its logic was running.
    return this.#closing === undefined ? reason : `the ${this.#title} is stopping`;
  }
}

/**
 * Rejects unknown options, because a misspelled one may be meant to restrict access.
 *
 * @throws ConfigError
 */
function checkNames(names: readonly string[], options: object): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || names.includes(name)) continue;
    const similar = nearest(name, names);
    const hint = similar === undefined ? `the options are ${names.join(', ')}` : `did you mean ${similar}?`;
    throw new ConfigError(name, null, '', `Unknown option ${name}; ${hint}`);
  }
}
