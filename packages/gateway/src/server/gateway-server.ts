/**
 * Serves Kafka over HTTP: opens the port, and closes the clients of all callers at the end.
 */
import { ConfigError, type Logger, silentLogger, systemClock } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { ANONYMOUS_CALLER, type HttpSecurity, HttpServer, healthRoutes, type RequestTracing } from '@skarab/http';
import { SchemaRegistry, type SchemaRegistryOptions } from '@skarab/serde';
import { MetricsRegistry } from '@skarab/telemetry';
import { KeyedWrites } from '../events/idempotency/keyed-writes.ts';
import { TopicStreams } from '../events/streams/topic-streams.ts';
import { TopicSchemas } from '../events/topic-schemas.ts';
import { FEATURES } from '../features.ts';
import { indexRoute } from '../openapi/index-route.ts';
import { openApiRoute } from '../openapi/openapi-document.ts';
import { Queues } from '../queues/queues.ts';
import { renderError } from '../rest-proxy/rest-error.ts';
import { type RestProxySettings, restProxyDefaults } from '../rest-proxy/rest-proxy-settings.ts';
import type { WebhookOptions } from '../webhooks/webhook-options.ts';
import { CallerClients, type PasswordMechanism } from './caller-clients.ts';
import type { TokenMechanism } from './caller-tokens.ts';
import type { Feature, GatewayContext } from './gateway-context.ts';
import { GatewayNodes } from './gateway-nodes.ts';
import { KafkaHealth } from './kafka-health.ts';

export interface GatewayOptions {
  /** The cluster, with the login for callers that have none of their own. */
  readonly kafka: Kafka;
  /** The same cluster with the options of producers. Default: `kafka`. */
  readonly producers?: Kafka | undefined;
  /** The same cluster with the options of admin clients. Default: `kafka`. */
  readonly admins?: Kafka | undefined;
  /** Default: no schemas. */
  readonly schemaRegistry?: SchemaRegistryOptions | undefined;
  /** How callers with a password log in to Kafka, so that its ACLs decide what they may do. Default: they share the login of `kafka`. */
  readonly passwordMechanism?: PasswordMechanism | undefined;
  /** Whether callers with a token log in to Kafka with it. Default: false. */
  readonly passesTokens?: boolean | undefined;
  /**
   * How the gateway logs in to Kafka with delegation tokens, in the names of callers whose password or token it does not pass on, such as those with a
   * certificate. It needs the permission CreateTokens on their users. Default: they share the login of `kafka`, or are refused if the credentials of
   * others are passed on.
   */
  readonly tokenMechanism?: TokenMechanism | undefined;
  /** TLS, authentication, and the limits of callers; see `parseHttpProperties` of @skarab/http. Default: everybody may use the gateway, in cleartext. */
  readonly http?: HttpSecurity | undefined;
  /** Traces requests: see `requestTracing` of @skarab/http. Default: no traces. */
  readonly tracing?: RequestTracing | undefined;
  /** Default: those of Confluent's REST Proxy. */
  readonly restProxy?: Partial<RestProxySettings> | undefined;
  /** Default: none. See `parseWebhooks`. */
  readonly webhooks?: WebhookOptions | undefined;
  /** The URL of this gateway in responses, if clients reach it by another one than they use, such as one of several behind a proxy. */
  readonly advertisedUrl?: string | undefined;
  /** Default: 127.0.0.1. */
  readonly host?: string | undefined;
  /** 0 for any free port. Default: 8082. */
  readonly port?: number | undefined;
  /** Whether the open server keeps the process from ending. Default: true. */
  readonly keepsProcessAlive?: boolean | undefined;
  /** Default: no logs. */
  readonly logger?: Logger | undefined;
}

const STOP_TIMEOUT_MS = 5000;
/** When the latest version of a subject is looked up again, because other clients may have registered a new one. */
const LATEST_SCHEMA_MS = 30_000;
const MAX_BODY_BYTES = 16 << 20;
/** The messages of WebSockets are ignored, but each connection would keep one in memory until it is complete. */
const MAX_MESSAGE_BYTES = 16 << 10;
/** Most of them are event streams, which wait. */
const MAX_CONNECTIONS = 10_000;

export class GatewayServer implements AsyncDisposable {
  readonly #scheme: 'http' | 'https';
  readonly #host: string;
  readonly #clients: CallerClients;
  readonly #nodes: GatewayNodes;
  readonly #features: readonly Feature[];
  readonly #http: HttpServer;
  #isStopping = false;

  /** Errors: ConfigError, TransportError LISTEN. */
  static async start(options: GatewayOptions): Promise<GatewayServer> {
    checkCallersAreKnown(options);
    const server = new GatewayServer(options);
    try {
      await server.#http.start();
    } catch (error) {
      // Webhooks are being sent already.
      await server.close();
      throw error;
    }
    return server;
  }

  private constructor(options: GatewayOptions) {
    const { kafka, producers = kafka, admins = kafka, schemaRegistry, passwordMechanism, tokenMechanism } = options;
    const { host = '127.0.0.1', port = 8082, keepsProcessAlive, passesTokens = false, logger = silentLogger } = options;
    const clock = systemClock;
    const metrics = new MetricsRegistry();
    this.#scheme = options.http?.certificates === undefined ? 'http' : 'https';
    this.#host = host;
    this.#clients = new CallerClients({
      cluster: { kafka, producers, admins },
      ...{ passwordMechanism, passesTokens, tokenMechanism, clock, logger },
    });
    const schemas = schemaRegistry && new SchemaRegistry({ latestTtlMs: LATEST_SCHEMA_MS, ...schemaRegistry });
    this.#nodes = new GatewayNodes({ kafka, clock, logger });
    const context: GatewayContext = {
      ...{ clients: this.#clients, nodes: this.#nodes, schemas, clock, logger },
      topicSchemas: schemas && new TopicSchemas(schemas, clock),
      restProxy: { ...restProxyDefaults, ...options.restProxy },
      webhooks: options.webhooks ?? {},
      baseUrl: ({ headers }) => {
        const host = headers.host ?? headers[':authority'];
        return options.advertisedUrl ?? (host === undefined ? this.url : `${this.#scheme}://${host}`);
      },
    };
    const shared = {
      streams: new TopicStreams(context),
      keyedWrites: new KeyedWrites(context),
      queues: new Queues(context),
    };
    this.#features = [...FEATURES.map((feature) => feature({ ...context, ...shared })), ...Object.values(shared)];
    const health = new KafkaHealth({ admin: () => this.#clients.of(ANONYMOUS_CALLER).admin(), clock, logger });
    const featureRoutes = this.#features.flatMap((feature) => feature.routes ?? []);
    const routes = [
      ...healthRoutes(metrics, () => (this.#isStopping ? 'the gateway is stopping' : health.reasonNotReady())),
      ...featureRoutes,
      indexRoute(featureRoutes),
    ];
    this.#http = new HttpServer({
      ...{ host, port, keepsProcessAlive, logger, renderError },
      limits: { maxBodyBytes: MAX_BODY_BYTES, maxMessageBytes: MAX_MESSAGE_BYTES, maxConnections: MAX_CONNECTIONS },
      ...{ ...options.http, metrics, tracing: options.tracing },
      routes: [...routes, openApiRoute(routes)],
      sockets: this.#features.flatMap(({ sockets = [] }) => sockets),
      nodeRoutes: this.#features.flatMap(({ nodeRoutes = [] }) => nodeRoutes),
    });
  }

  /** Such as `http://127.0.0.1:8082`, for clients on this machine. */
  get url(): string {
    const host = /^(0\.0\.0\.0|::|)$/.test(this.#host) ? 'localhost' : this.#host;
    return `${this.#scheme}://${host.includes(':') ? `[${host}]` : host}:${this.#http.port}`;
  }

  /** Finishes requests in flight, and closes the clients of all callers. */
  async close(): Promise<void> {
    this.#isStopping = true;
    await this.#http.stop(STOP_TIMEOUT_MS);
    await Promise.all(this.#features.map((feature) => feature.close?.()));
    await Promise.all([this.#nodes.close(), this.#clients.close()]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Whoever expects the ACLs of the cluster to decide must not serve anonymous callers, which have the permissions of the gateway. Errors: ConfigError. */
function checkCallersAreKnown({ passwordMechanism, passesTokens, tokenMechanism, http }: GatewayOptions): void {
  const actsForCallers = passwordMechanism !== undefined || passesTokens === true || tokenMechanism !== undefined;
  if (!actsForCallers || http?.authentication?.allowsAnonymous === false) return;
  const text = 'the gateway can log in to Kafka for its callers only if it knows them: set authentication.method';
  throw new ConfigError('authentication.method', null, text, text);
}
