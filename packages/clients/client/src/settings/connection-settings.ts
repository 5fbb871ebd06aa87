/**
 * The settings of connections and metadata, which all clients share.
 */
import { choice, flag, integer, type OptionsOf, type SettingsOf, text } from '@skarab/config/settings';

/** The settings that apply to all clients. */
export const connectionSettings = {
  /** Names this client in the logs, metrics and quotas of the brokers. */
  clientId: text('client.id', 'skarab'),
  /** How long a request may take before its connection is closed. */
  requestTimeoutMs: integer('request.timeout.ms', 30_000),
  /** How long to wait before a failed request is retried. Doubles with each failure, up to `retryBackoffMaxMs`. */
  retryBackoffMs: integer('retry.backoff.ms', 100),
  /** The longest wait before a failed request is retried. */
  retryBackoffMaxMs: integer('retry.backoff.max.ms', 1000),
  /** How long to wait before reconnecting to a broker. Doubles with each failure, up to `reconnectBackoffMaxMs`. */
  reconnectBackoffMs: integer('reconnect.backoff.ms', 50),
  /** The longest wait before reconnecting to a broker. */
  reconnectBackoffMaxMs: integer('reconnect.backoff.max.ms', 1000),
  /** How long opening a connection may take. Doubles with each failure, up to `connectionSetupTimeoutMaxMs`. */
  connectionSetupTimeoutMs: integer('socket.connection.setup.timeout.ms', 10_000),
  /** The longest time that opening a connection may take. */
  connectionSetupTimeoutMaxMs: integer('socket.connection.setup.timeout.max.ms', 30_000),
  /**
   * A connection that was idle for longer is replaced before it is used again, because brokers close idle connections.
   */
  connectionsMaxIdleMs: integer('connections.max.idle.ms', 540_000),
  /** Metadata is requested again after this time, so that new partitions are found even without errors. */
  metadataMaxAgeMs: integer('metadata.max.age.ms', 300_000),
  /**
   * How long a new client waits until a name in `bootstrapServers` resolves. Then its calls fail at once with
   * BOOTSTRAP_UNRESOLVED, as long as none resolves. By default, unlike in Java, each call retries until its own
   * timeout.
   */
  bootstrapResolveTimeoutMs: integer('bootstrap.resolve.timeout.ms', undefined, 0, Number.MAX_SAFE_INTEGER),
  /** What to do when no known broker can be reached: connect to the bootstrap servers again, or keep trying. */
  metadataRecoveryStrategy: choice('metadata.recovery.strategy', 'rebootstrap', ['rebootstrap', 'none']),
  /**
   * With `rebootstrap`, how long metadata requests may fail before the client starts again with the bootstrap servers.
   */
  metadataRecoveryRebootstrapTriggerMs: integer('metadata.recovery.rebootstrap.trigger.ms', 300_000),
  /**
   * Whether a new connection names the cluster and the broker that it is meant for. If the address has passed to
   * another node, the client starts again with the bootstrap servers. Requires `rebootstrap` and Kafka 4.4.
   */
  clusterCheck: flag('metadata.cluster.check.enable', true),
  /** Whether the client sends its metrics to brokers that ask for them. */
  metricsPush: flag('enable.metrics.push', true),
};

export type ConnectionSettings = SettingsOf<typeof connectionSettings>;
export type ConnectionOptions = OptionsOf<typeof connectionSettings>;
