/** Serves Kafka over HTTP. It wires the features to the HTTP server, and closes the clients of all callers on shutdown. */

import { ConfigError, type Logger, silentLogger, systemClock } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { ANONYMOUS_CALLER, type HttpSecurity, HttpServer, healthRoutes, type RequestTracing } from '@skarab/http';
import { SchemaRegistry, type SchemaRegistryOptions } from '@skarab/serde';
import { MetricsRegistry } from '@skarab/telemetry';
import { CallerClients, type PasswordMechanism } from '../callers/caller-clients.ts';
import type { TokenMechanism } from '../callers/caller-tokens.ts';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import { GatewayNodes } from '../nodes/gateway-nodes.ts';
import { TopicSchemas } from '../records/topic-schemas.ts';
import { renderError } from '../requests/rest-error.ts';
import { type RestProxySettings, restProxyDefaults } from '../rest-proxy/rest-proxy-settings.ts';
import type { WebhookOptions } from '../webhooks/webhook-options.ts';
import { descriptionRoutes } from './api-description.ts';
import { startFeatures } from './features.ts';
import { KafkaHealth } from './kafka-health.ts';

/** The options of `GatewayServer.start`. */
export interface GatewayOptions {
  /** The Kafka cluster, with the gateway's own login. Callers share this login unless the gateway logs in for them. */
  readonly kafka: Kafka;
  /** The same cluster with the options of producers. Default: `kafka`. */
  readonly producers?: Kafka | undefined;
  /** The same cluster with the options of admin clients. Default: `kafka`. */
  readonly admins?: Kafka | undefined;
  /** The schema registry with which records are serialized and deserialized. Default: none. */
  readonly schemaRegistry?: SchemaRegistryOptions | undefined;
  /** Passes the passwords of callers on to Kafka with this SASL mechanism, so that Kafka's ACLs apply to each caller. Default: passwords are not passed on. */
  readonly passwordMechanism?: PasswordMechanism | undefined;
  /** Passes the bearer tokens of callers on to Kafka with OAUTHBEARER. Default: false. */
  readonly passesTokens?: boolean | undefined;
  /**
   * Logs in to Kafka with delegation tokens and this mechanism for callers whose credentials are not passed on, such as callers with a certificate. The gateway
   * needs the permission CreateTokens on their users.
   * Default: such callers share the login of `kafka`, or are refused if the credentials of other callers are passed on.
   */
  readonly tokenMechanism?: TokenMechanism | undefined;
  /** TLS, authentication, and the limits of callers; see `parseHttpProperties` of @skarab/http. Default: everybody may use the gateway, in cleartext. */
  readonly http?: HttpSecurity | undefined;
  /** Traces requests: see `requestTracing` of @skarab/http. Default: no traces. */
  readonly tracing?: RequestTracing | undefined;
  /** The settings of the REST Proxy's consumer instances. See `RestProxySettings` for the defaults. */
  readonly restProxy?: Partial<RestProxySettings> | undefined;
  /** The incoming and outgoing webhooks; see `parseWebhooks`. Default: none. */
  readonly webhooks?: WebhookOptions | undefined;
  /** The base of the URLs in responses. Set it if the gateway is behind a proxy. Default: the host that each request names. */
  readonly advertisedUrl?: string | undefined;
  /** The address to listen on. Default: 127.0.0.1. */
  readonly host?: string | undefined;
  /** The port to listen on, or 0 for any free port. Default: 8082. */
  readonly port?: number | undefined;
  /** Whether the open server keeps the process from ending. Default: true. */
  readonly keepsProcessAlive?: boolean | undefined;
  /** Receives the gateway's log messages. Default: no logs. */
  readonly logger?: Logger | undefined;
}

const STOP_TIMEOUT_MS = 5000;
/** How long the latest version of a subject is cached. Other clients may register a new version at any time. */
const LATEST_SCHEMA_MS = 30_000;
const MAX_BODY_BYTES = 16 << 20;
/** The gateway ignores messages on WebSockets, but each connection buffers a message until it is complete, so the limit is small. */
const MAX_MESSAGE_BYTES = 16 << 10;
/** The limit is high because most connections are idle event streams. */
const MAX_CONNECTIONS = 10_000;

/**
 * Serves a Kafka cluster over HTTP: the calls below `/v1`, gRPC, and the API of Confluent's REST Proxy.
 *
 * @example
 * await using gateway = await GatewayServer.start({ kafka: new Kafka({ bootstrapServers: 'localhost:9092' }) });
 * await fetch(`${gateway.url}/v1/topics/orders/records`, { method: 'POST', body: 'hello' });
 */
export class GatewayServer implements AsyncDisposable {
  readonly #scheme: 'http' | 'https';
  readonly #host: string;
  readonly #clients: CallerClients;
  readonly #nodes: GatewayNodes;
  readonly #features: readonly Feature[];
  readonly #http: HttpServer;
  #isStopping = false;

  /** Starts a gateway, and resolves when it listens. It does not wait for Kafka. Errors: ConfigError, TransportError LISTEN. */
  static async start(options: GatewayOptions): Promise<GatewayServer> {
    checkCallersAreKnown(options);
    const server = new GatewayServer(options);
    try {
      await server.#http.start();
    } catch (error) {
      // The constructor has already started the outgoing webhooks.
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
      passwordMechanism,
      passesTokens,
      tokenMechanism,
      clock,
      logger,
    });
    const schemas = schemaRegistry && new SchemaRegistry({ latestTtlMs: LATEST_SCHEMA_MS, ...schemaRegistry });
    this.#nodes = new GatewayNodes({ kafka, clock, logger });
    const context: GatewayContext = {
      clients: this.#clients,
      nodes: this.#nodes,
      schemas,
      clock,
      logger,
      topicSchemas: schemas && new TopicSchemas(schemas, clock),
      baseUrl: ({ headers }) => {
        const host = headers.host ?? headers[':authority'];
        return options.advertisedUrl ?? (host === undefined ? this.url : `${this.#scheme}://${host}`);
      },
    };
    this.#features = startFeatures(context, {
      restProxy: { ...restProxyDefaults, ...options.restProxy },
      webhooks: options.webhooks ?? {},
    });
    const health = new KafkaHealth({ admin: () => this.#clients.of(ANONYMOUS_CALLER).admin(), clock, logger });
    const featureRoutes = this.#features.flatMap((feature) => feature.routes ?? []);
    const routes = [
      ...healthRoutes(metrics, () => (this.#isStopping ? 'the gateway is stopping' : health.reasonNotReady())),
      ...featureRoutes,
    ];
    this.#http = new HttpServer({
      host,
      port,
      keepsProcessAlive,
      logger,
      renderError,
      limits: { maxBodyBytes: MAX_BODY_BYTES, maxMessageBytes: MAX_MESSAGE_BYTES, maxConnections: MAX_CONNECTIONS },
      ...options.http,
      metrics,
      tracing: options.tracing,
      routes: [...routes, ...descriptionRoutes(routes, clock)],
      sockets: this.#features.flatMap(({ sockets = [] }) => sockets),
      nodeRoutes: this.#features.flatMap(({ nodeRoutes = [] }) => nodeRoutes),
    });
  }

  /** The URL for clients on this machine, such as `http://127.0.0.1:8082`. */
  get url(): string {
    const host = /^(0\.0\.0\.0|::|)$/.test(this.#host) ? 'localhost' : this.#host;
    return `${this.#scheme}://${host.includes(':') ? `[${host}]` : host}:${this.#http.port}`;
  }

  /** Stops listening, gives pending requests up to 5 s to finish, and closes the Kafka clients of all callers. */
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

/** A gateway that logs in for its callers must refuse anonymous callers, who would get the gateway's own permissions. Errors: ConfigError. */
function checkCallersAreKnown({ passwordMechanism, passesTokens, tokenMechanism, http }: GatewayOptions): void {
  const actsForCallers = passwordMechanism !== undefined || passesTokens === true || tokenMechanism !== undefined;
  if (!actsForCallers || http?.authentication?.allowsAnonymous === false) return;
  const text = 'the gateway can log in to Kafka for its callers only if it knows them: set authentication.method';
  throw new ConfigError('authentication.method', null, text, text);
}
