/** Serves Kafka over HTTP. It wires the features together, and closes the clients of all callers on shutdown. */

import { ConfigError } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { type OptionsOf, resolveSettings } from '@skarab/config/settings';
import { ANONYMOUS_CALLER } from '@skarab/http';
import { SchemaRegistry, type SchemaRegistryOptions } from '@skarab/serde';
import { KafkaHealth, Service, type ServiceContext, type ServiceLogic, type ServiceOptions } from '@skarab/service';
import type { TokenMechanism } from '@skarab/service/callers';
import { CallerClients, type PasswordMechanism } from '@skarab/service/callers';
import type { GatewayContext } from '../context/gateway-context.ts';
import { gatewayService } from '../definition.ts';
import { GatewayNodes } from '../nodes/gateway-nodes.ts';
import { TopicSchemas } from '../records/topic-schemas.ts';
import { renderError } from '../requests/rest-error.ts';
import { restProxySettings } from '../rest-proxy/rest-proxy-settings.ts';
import type { WebhookOptions } from '../webhooks/webhook-options.ts';
import { descriptionRoutes } from './api-description.ts';
import { startFeatures } from './features.ts';

/** The options of `GatewayServer.start`. */
export interface GatewayOptions extends ServiceOptions {
  /**
   * The Kafka cluster, with the gateway's own credentials. Callers share these credentials unless the gateway
   * authenticates on their behalf.
   */
  readonly kafka: Kafka;
  /** The same cluster, with the options for producers. Default: `kafka`. */
  readonly producers?: Kafka | undefined;
  /** The same cluster, with the options for admin clients. Default: `kafka`. */
  readonly admins?: Kafka | undefined;
  /** The schema registry with which records are serialized and deserialized. Default: none. */
  readonly schemaRegistry?: SchemaRegistryOptions | undefined;
  /**
   * Passes the passwords of callers on to Kafka with this SASL mechanism, so that Kafka's ACLs apply to each caller.
   * Default: passwords are not passed on.
   */
  readonly passwordMechanism?: PasswordMechanism | undefined;
  /** Passes the bearer tokens of callers on to Kafka with OAUTHBEARER. Default: false. */
  readonly passesTokens?: boolean | undefined;
  /**
   * The SASL mechanism for authenticating to Kafka with delegation tokens. The gateway uses tokens for callers whose
   * credentials it does not pass on, such as mTLS callers. It needs the CreateTokens permission on their users.
   *
   * Without this option, those callers share the credentials of `kafka`. The exception is a gateway that passes on
   * passwords or bearer tokens: it rejects those callers.
   */
  readonly tokenMechanism?: TokenMechanism | undefined;
  /** The settings of the REST Proxy's consumer instances. */
  readonly restProxy?: OptionsOf<typeof restProxySettings> | undefined;
  /** The incoming and outgoing webhooks; see `parseWebhooks`. Default: none. */
  readonly webhooks?: WebhookOptions | undefined;
  /**
   * The base of the URLs in responses. Set it if the gateway is behind a proxy. Default: `advertisedHost`, or else the
   * host that each request names.
   */
  readonly advertisedUrl?: string | undefined;
}

const OWN_OPTIONS: readonly (keyof GatewayOptions)[] = [
  'producers',
  'admins',
  'schemaRegistry',
  'passwordMechanism',
  'passesTokens',
  'tokenMechanism',
  'restProxy',
  'webhooks',
  'advertisedUrl',
];
/** How long the latest version of a subject is cached. Other clients may register a new version at any time. */
const LATEST_SCHEMA_MS = 30_000;
const MAX_BODY_BYTES = 16 << 20;
/**
 * The maximum size of an incoming WebSocket message. The gateway ignores these messages, but each connection still
 * buffers one until it is complete. So the limit is small.
 */
const MAX_MESSAGE_BYTES = 16 << 10;
/** The limit is high because most connections are idle event streams. */
const MAX_CONNECTIONS = 10_000;

/**
 * Serves a Kafka cluster over HTTP: the `/v1` API, gRPC, and the API of Confluent's REST Proxy.
 *
 * @example
 * await using gateway = await GatewayServer.start({ kafka: new Kafka({ bootstrapServers: 'localhost:9092' }) });
 * await fetch(`${gateway.url}/v1/topics/orders/records`, { method: 'POST', body: 'hello' });
 */
export class GatewayServer extends Service {
  /**
   * Starts a gateway, by default on port 8082, and resolves when it listens. It does not wait for Kafka.
   *
   * @throws ConfigError
   * @throws TransportError LISTEN.
   */
  static async start(options: GatewayOptions): Promise<GatewayServer> {
    checkCallersAreKnown(options);
    return new GatewayServer(gatewayService, options, OWN_OPTIONS, (service) => gatewayLogic(options, service)).open();
  }
}

function gatewayLogic(options: GatewayOptions, service: ServiceContext): ServiceLogic {
  const { kafka, producers = kafka, admins = kafka, schemaRegistry, webhooks = {} } = options;
  const { passwordMechanism, passesTokens = false, tokenMechanism } = options;
  const { clock, random, logger, metrics } = service;
  const restProxy = resolveSettings(restProxySettings, options.restProxy ?? {});
  const cluster = { kafka, producers, admins };

  const clients = new CallerClients({
    cluster,
    passwordMechanism,
    passesTokens,
    tokenMechanism,
    clock,
    random,
    logger,
  });
  metrics.gauge('gateway_callers', 'Callers that have Kafka clients of their own', () => clients.count);
  const schemas = schemaRegistry && new SchemaRegistry({ latestTtlMs: LATEST_SCHEMA_MS, ...schemaRegistry });
  const nodes = new GatewayNodes({ kafka, clock, random, logger });

  const context: GatewayContext = {
    clients,
    nodes,
    schemas,
    clock,
    random,
    logger,
    metrics,
    topicSchemas: schemas && new TopicSchemas(schemas, clock),
    baseUrl: ({ headers }) => {
      const { scheme, host, port } = service.address();
      const own = `${host.includes(':') ? `[${host}]` : host}:${port}`;
      const hostAndPort = options.advertisedHost ? own : (headers.host ?? headers[':authority']);
      return options.advertisedUrl ?? (hostAndPort === undefined ? service.url() : `${scheme}://${hostAndPort}`);
    },
  };

  const features = startFeatures(context, { restProxy, webhooks });
  const health = new KafkaHealth({ admin: () => clients.of(ANONYMOUS_CALLER).admin(), clock, logger });
  const routes = features.flatMap((feature) => feature.routes ?? []);

  return {
    api: {
      routes: [...routes, ...descriptionRoutes([...service.healthRoutes, ...routes], clock)],
      sockets: features.flatMap(({ sockets = [] }) => sockets),
      nodeRoutes: features.flatMap(({ nodeRoutes = [] }) => nodeRoutes),
      limits: { maxBodyBytes: MAX_BODY_BYTES, maxMessageBytes: MAX_MESSAGE_BYTES, maxConnections: MAX_CONNECTIONS },
      renderError,
      publicUrl: URL.parse(options.advertisedUrl ?? '')?.href,
    },
    reasonNotReady: () => health.reasonNotReady(),
    close: async () => {
      await Promise.all(features.map((feature) => feature.close?.()));
      await Promise.all([nodes.close(), clients.close()]);
    },
  };
}

/**
 * Checks that a gateway that authenticates on behalf of its callers does not accept anonymous callers. They would get
 * the gateway's own permissions.
 *
 * @throws ConfigError
 */
function checkCallersAreKnown({ passwordMechanism, passesTokens, tokenMechanism, http }: GatewayOptions): void {
  const actsForCallers = passwordMechanism !== undefined || passesTokens === true || tokenMechanism !== undefined;
  if (!actsForCallers || http?.authentication?.allowsAnonymous === false) return;
  const text = 'the gateway can authenticate to Kafka for its callers only if it knows them: set authentication.method';
  throw new ConfigError('authentication.method', null, text, text);
}
