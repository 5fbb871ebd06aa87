/**
 * The dependencies of a producer, consumer or admin client: its connections to the cluster, a clock, a random generator
 * and a logger.
 *
 * Each client has its own connections, so that the long fetches of a consumer never delay the requests of a producer.
 */
import {
  type Clock,
  ConfigError,
  type Logger,
  type Random,
  StateError,
  silentLogger,
  systemClock,
  systemRandom,
  type Uuid,
} from '@skarab/base';
import { type Address, type Bootstrap, ClusterClient, type Dialer, type SeenBrokers } from '@skarab/connections';
import type { SaslClient } from '@skarab/security';
import type { Attributes } from '@skarab/telemetry';
import type { ConnectionSettings } from '../settings/connection-settings.ts';
import { type ClientKind, ClientMetrics } from '../telemetry/client-metrics.ts';
import { ConnectionTelemetry } from '../telemetry/connection-telemetry.ts';
import { MetricsReporter } from '../telemetry/metrics-reporter.ts';
import type { Tracing } from '../telemetry/tracing.ts';
import type { CallTime } from './call-limits.ts';

/** The cluster that clients connect to, and how their connections are secured. */
export interface Endpoint {
  readonly bootstrap: Bootstrap;
  readonly seen: SeenBrokers;
  readonly dialer: Dialer;
  /** The SASL client, or undefined if connections do not authenticate with SASL. */
  readonly sasl: SaslClient | undefined;
}

/**
 * The injectable dependencies of clients. Tests and simulations replace the dialer, the clock and the random generator.
 */
export interface ClientEnvironment {
  /** Opens connections. If this is set, `tls` is ignored. */
  readonly dialer?: Dialer | undefined;
  /** Supplies the time and the timers, so that a simulation can replace them. Default: the system's clock. */
  readonly clock?: Clock | undefined;
  /** Supplies random numbers, such as the jitter of retries. Default: the system's generator. */
  readonly random?: Random | undefined;
  /** Receives the logs of the clients. By default, nothing is logged. */
  readonly logger?: Logger | undefined;
  /** Creates tracing spans, and propagates the trace context in record headers; see `openTelemetry`. Default: none. */
  readonly tracing?: Tracing | undefined;
}

export interface ClientContext {
  readonly cluster: ClusterClient;
  readonly settings: ConnectionSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: ClientMetrics;
  readonly tracing: Tracing | undefined;
  /**
   * Returns the client instance ID, which brokers assign for metrics pushes.
   *
   * @throws StateError if `metricsPush` is disabled.
   * @throws the errors of `MetricsReporter.instanceId`.
   */
  clientInstanceId(limits: CallTime): Promise<Uuid>;
  /** Closes the connections, after a final metrics push if the brokers have subscribed to metrics. Never rejects. */
  close(): Promise<void>;
}

/** How a client presents itself to the cluster. */
export interface ClientDescription {
  readonly kind: ClientKind;
  /** The attributes of the client's metrics, such as `group_id`. */
  readonly resource: Attributes;
  /** Whether brokers may create the topics that the client requests. */
  readonly createsTopics: boolean;
}

export function openContext(
  endpoint: Endpoint,
  settings: ConnectionSettings,
  { kind, resource, createsTopics }: ClientDescription,
  environment: ClientEnvironment,
): ClientContext {
  const { clock = systemClock, random = systemRandom, logger = silentLogger, tracing } = environment;
  const { bootstrap, seen, dialer, sasl } = endpoint;
  const metrics = new ClientMetrics(kind, clock);

  const cluster = new ClusterClient({
    bootstrap,
    seen,
    dialer,
    clientId: settings.clientId,
    clock,
    random,
    createsTopics,
    metadataMaxAgeMs: settings.metadataMaxAgeMs,
    maxIdleMs: settings.connectionsMaxIdleMs,
    rebootstrapAfterMs:
      settings.metadataRecoveryStrategy === 'none' ? undefined : settings.metadataRecoveryRebootstrapTriggerMs,
    resolveTimeoutMs: settings.bootstrapResolveTimeoutMs,
    checksCluster: settings.clusterCheck,
    requestTimeoutMs: settings.requestTimeoutMs,
    retry: { initialMs: settings.retryBackoffMs, maxMs: settings.retryBackoffMaxMs },
    reconnect: { initialMs: settings.reconnectBackoffMs, maxMs: settings.reconnectBackoffMaxMs },
    setupTimeout: { initialMs: settings.connectionSetupTimeoutMs, maxMs: settings.connectionSetupTimeoutMaxMs },
    ...(sasl !== undefined && { sasl }),
    observer: new ConnectionTelemetry(metrics, settings.clientId, () => reporter?.start()),
  });

  const reporter = settings.metricsPush
    ? new MetricsReporter({ cluster, metrics, resource, clock, random })
    : undefined;

  const clientInstanceId = async (limits: CallTime): Promise<Uuid> => {
    if (reporter === undefined) throw new StateError('a client has no instance ID without metricsPush');
    return reporter.instanceId(limits);
  };

  const close = async (): Promise<void> => {
    const lastPush = reporter?.end();
    if (lastPush !== undefined) await lastPush;
    cluster.close();
  };
  const child = logger.child({ clientId: settings.clientId });
  return { cluster, settings, clock, random, logger: child, metrics, tracing, clientInstanceId, close };
}

const MAX_PORT = 65_535;

/** @throws ConfigError unless all servers have the form HOST:PORT. */
export function parseBootstrapServers(
  servers: string | readonly string[] | undefined,
  name = 'bootstrapServers',
): Address[] {
  if (servers == null) throw new ConfigError('bootstrapServers', null, '', 'bootstrapServers is missing');
  const list = typeof servers === 'string' ? servers.split(',') : servers;
  return list.map((server) => {
    // Convert the server to a string first. A JavaScript caller may pass undefined, for example from an environment
    // variable that is not set.
    const text = String(server);
    const [, host, port] = /^(?:\w+:\/\/)?\[?([^\]]+?)\]?:(\d+)$/.exec(text.trim()) ?? [];
    if (host !== undefined && Number(port) <= MAX_PORT) return { host, port: Number(port) };
    throw new ConfigError(name, text, 'must be HOST:PORT');
  });
}
