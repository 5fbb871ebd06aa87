import {
  choice,
  flag,
  integer,
  list,
  optionalChoice,
  restricting,
  type Setting,
  type SettingsOf,
  secret,
  text,
} from '@skarab/config/settings';

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';
const HMACS = ['HmacSHA1', 'HmacSHA224', 'HmacSHA256', 'HmacSHA384', 'HmacSHA512'] as const;
const POLICY_CLASS = /^(?:org\.apache\.kafka\.connect\.connector\.policy\.)?(\w+)ConnectorClientConfigOverridePolicy$/;

const policies = choice('connector.client.config.override.policy', 'All', ['All', 'None', 'Principal', 'Allowlist']);
const policy: typeof policies = {
  ...policies,
  parse: (name) => policies.parse(name.trim().replace(POLICY_CLASS, '$1')),
};

// Reject an explicitly empty list. It looks like "allow nothing", but would act like the default, which allows all
// addresses.
const anyUrls = list('connector.allowed.urls', []);
const urls: typeof anyUrls = {
  ...anyUrls,
  exactValues: 'a list of at least one address',
  parse: (value) => (/^[\s,]*$/.test(value) ? value : anyUrls.parse(value)),
};

const MIN_KEY_LENGTH = 32;
const anyKeys = list('connector.secrets.key', []);
const keys: typeof anyKeys = {
  ...anyKeys,
  values: `strings of at least ${MIN_KEY_LENGTH} characters, separated by commas`,
  accepts: (value) => anyKeys.accepts(value) && (value as string[]).every(({ length }) => length >= MIN_KEY_LENGTH),
};

/** A count of partitions or replicas, for which -1 selects the broker's default. */
function count<Fallback extends number | undefined>(name: string, fallback: Fallback) {
  const setting = integer(name, fallback, -1);
  const values = "a positive integer, or -1 for the broker's default";
  const accepts = (value: unknown): boolean => value !== 0 && setting.accepts(value);
  return { ...setting, values, exactValues: values, accepts } satisfies Setting<unknown>;
}

/**
 * Connectors and tasks. The properties `producer.*`, `consumer.*` and `admin.*` are passed to the Kafka clients of
 * tasks, without their prefix. `key.converter.*`, `value.converter.*` and `header.converter.*` are passed to the
 * converters, and `config.providers.*` define the config providers.
 */
export const taskSettings = {
  /** The converter for keys, unless a connector has its own. */
  keyConverter: text('key.converter', JSON_CONVERTER),
  /** The converter for values, unless a connector has its own. */
  valueConverter: text('value.converter', JSON_CONVERTER),
  /** The converter for the values of headers, unless a connector has its own. */
  headerConverter: text('header.converter', 'org.apache.kafka.connect.storage.SimpleHeaderConverter'),
  /** The directories that contain npm packages with additional plugins. */
  pluginPath: list('plugin.path', []),
  /**
   * Whether the file source and file sink connectors are available. By default, they are if `file.connectors.directory`
   * is set, or if `plugin.path` names the JVM's file connectors.
   */
  hasFileConnectors: restricting<boolean | undefined>({
    ...flag('file.connectors.enable', false),
    fallback: undefined,
  }),
  /**
   * The directories in which the file source and the file sink may read and write. Symbolic links must not lead out of
   * them.
   */
  fileDirectories: restricting(list('file.connectors.directory', [])),
  /**
   * The directories and files that connector settings may refer to, such as keystores, certificates and keytabs. In
   * connector configurations, a file config provider without `allowed.paths` can read only these paths.
   */
  allowedPaths: restricting(list('connector.allowed.paths', [])),
  /**
   * The directory for files that a connector's configuration gives no place. An Iceberg sink without a catalog writes
   * its tables to the subdirectory `warehouse`. All workers of a cluster must share the directory.
   */
  dataDirectory: text('connector.data.dir', ''),
  /**
   * The addresses that connectors may name, such as `https://api.example.com/v1`, `postgresql://db:5432` or
   * `broker:9092`. A bucket at AWS is `https://s3.amazonaws.com/BUCKET`. By default, or with `*`, all addresses are
   * allowed. The worker's own credentials are sent only to addresses that are listed explicitly.
   */
  allowedUrls: restricting(urls),
  /**
   * The exact URLs that connectors may name in `sasl.oauthbearer.*`, or `*` for any URL. The URLs that `KAFKA_OPTS`
   * allows are allowed too.
   */
  allowedOauthUrls: restricting(list('connector.allowed.oauthbearer.urls', [])),
  /** The interval between offset commits of a task. */
  commitIntervalMs: integer('offset.flush.interval.ms', 60_000),
  /** How long an offset commit waits for Kafka. If it times out, the next commit includes its offsets. */
  commitTimeoutMs: integer('offset.flush.timeout.ms', 5000),
  /**
   * How long a connector or task may take to stop. After that, the worker terminates its thread, or abandons it if it
   * runs on the worker's thread.
   */
  stopTimeoutMs: integer('task.shutdown.graceful.timeout.ms', 5000),
  /**
   * Whether failed connectors and tasks restart by themselves. A connector can override this with a setting of the same
   * name.
   */
  restartsFailed: flag('task.restart.enable', false),
  /**
   * The backoff before the first automatic restart. It doubles with each failure. It also applies while a task's
   * external system is unavailable.
   */
  restartBackoffMs: integer('task.restart.backoff.ms', 1000, 1),
  /** The maximum backoff before an automatic restart. */
  restartBackoffMaxMs: integer('task.restart.backoff.max.ms', 60_000, 1),
  /**
   * Whether source tasks write in transactions, for exactly-once delivery. To enable it on a running cluster, first
   * roll out `preparing`, and then `enabled`.
   */
  exactlyOnce: choice('exactly.once.source.support', 'disabled', ['disabled', 'preparing', 'enabled']),
  /** Whether the worker creates the topics of source connectors, according to their `topic.creation.*` settings. */
  createsTopics: flag('topic.creation.enable', true),
  /** Whether the worker records which topics each connector uses. */
  tracksTopics: flag('topic.tracking.enable', true),
  /** Whether a request may clear the topics that a connector has used. */
  allowsTopicReset: flag('topic.tracking.allow.reset', true),
  /**
   * Which Kafka client settings a connector may override: all, none, only the authentication settings (`Principal`), or
   * those in the allowlist.
   */
  overridePolicy: restricting(policy),
  /** With the policy `Allowlist`, the settings that a connector may override. */
  overrideAllowlist: restricting(list('connector.client.config.override.allowlist', [])),
  /**
   * Whether REST responses include the secrets in connector configurations, as the JVM's do. Tools that compare
   * configurations, such as Strimzi, need this.
   */
  showsSecrets: flag('connector.secrets.show', false),
};

/**
 * The cluster of workers. The properties of Kafka's clients, such as `security.protocol`, configure the worker's own
 * connections. Additional properties `config.storage.*`, `offset.storage.*` and `status.storage.*` configure the topics
 * when the worker creates them.
 */
export const clusterSettings = {
  /** The group that the workers of one cluster share. No consumer may use it. */
  groupId: text('group.id', 'connect-cluster'),
  /** The compacted topic with the configurations of connectors and tasks. Each cluster needs its own. */
  configTopic: text('config.storage.topic', 'connect-configs'),
  /** The replication factor of the config topic. The default is 3, or the number of brokers if that is lower. */
  configReplicas: count('config.storage.replication.factor', undefined),
  /** The compacted topic with the offsets of sources. Each cluster needs its own. */
  offsetTopic: text('offset.storage.topic', 'connect-offsets'),
  /** The partition count of the offsets topic, and of per-connector offsets topics. */
  offsetPartitions: count('offset.storage.partitions', 25),
  /** The replication factor of the offsets topics. The default is 3, or the number of brokers if that is lower. */
  offsetReplicas: count('offset.storage.replication.factor', undefined),
  /** The compacted topic with the states of connectors and tasks. Each cluster needs its own. */
  statusTopic: text('status.storage.topic', 'connect-status'),
  /** The partition count of the status topic. */
  statusPartitions: count('status.storage.partitions', 5),
  /** The replication factor of the status topic. The default is 3, or the number of brokers if that is lower. */
  statusReplicas: count('status.storage.replication.factor', undefined),
  /**
   * Whether the worker creates missing internal topics, including the offsets topics of connectors. If it may not, a
   * missing topic is an error, so that a mistyped name or a deleted topic cannot start an empty cluster.
   * `connect-internal-topics.sh` creates the three topics of the cluster.
   */
  createsInternalTopics: flag('internal.topics.automatic.creation.enable', true),
  /**
   * The key that encrypts connector secrets in the config topic, such as the output of `openssl rand -base64 32`. All
   * workers need it, and none may be a JVM worker. Additional keys in the list are used only to decrypt.
   */
  secretKeys: restricting(secret(keys)),
  /**
   * The rebalance protocol. With `eager`, every rebalance stops all tasks. `compatible` is incremental, and `sessioned`
   * also signs the requests between workers.
   */
  protocol: choice('connect.protocol', 'sessioned', ['eager', 'compatible', 'sessioned']),
  /**
   * How long the connectors and tasks of a departed worker stay unassigned, in case it returns, before other workers
   * take them over.
   */
  rebalanceDelayMs: integer('scheduled.rebalance.max.delay.ms', 300_000),
  /**
   * How long the group waits for a heartbeat before it removes a worker. A worker without contact stops its tasks after
   * this time.
   */
  sessionTimeoutMs: integer('session.timeout.ms', 10_000, 1),
  /** The time between heartbeats. */
  heartbeatIntervalMs: integer('heartbeat.interval.ms', 3000, 1),
  /** How long a rebalance waits for a worker. */
  rebalanceTimeoutMs: integer('rebalance.timeout.ms', 60_000, 1),
  /** How long a worker waits to catch up with the config topic after a rebalance, before it rejoins the group. */
  syncTimeoutMs: integer('worker.sync.timeout.ms', 3000),
  /** The algorithm of the session key, with which workers sign their requests to the leader. */
  keyAlgorithm: choice('inter.worker.key.generation.algorithm', 'HmacSHA256', HMACS),
  /** The size of the session key, in bits. The default depends on the algorithm. */
  keyBits: integer('inter.worker.key.size', undefined, 40, 65_536),
  /** How long a session key is used. With 0, it is never replaced. */
  keyTtlMs: integer('inter.worker.key.ttl.ms', 3_600_000),
  /** The algorithm with which this worker signs its requests to the leader. */
  signatureAlgorithm: choice('inter.worker.signature.algorithm', 'HmacSHA256', HMACS),
  /** The algorithms that this worker accepts in signatures. */
  verificationAlgorithms: restricting(list('inter.worker.verification.algorithms', ['HmacSHA256'])),
};

/**
 * Addresses, and the standalone worker. `listeners` may have several addresses, separated by commas. The properties
 * `listeners.https.ssl.*` replace `ssl.*` for `listeners`, and `admin.listeners.https.ssl.*` replace `ssl.*` for
 * `admin.listeners`.
 */
export const addressSettings = {
  /** The bootstrap servers of the Kafka cluster, as HOST:PORT, separated by commas. */
  bootstrapServers: text('bootstrap.servers', 'localhost:9092'),
  /** The host name that this worker advertises to other workers. It is an alias of `host.name`. */
  advertisedHost: text('rest.advertised.host.name', undefined),
  /** The port that this worker advertises to other workers. By default, it is the port that it listens on. */
  advertisedPort: integer('rest.advertised.port', undefined, 1, 65_535),
  /**
   * The URL scheme that this worker advertises to other workers. The first listener with this scheme is advertised. By
   * default, an `http` listener is preferred.
   */
  advertisedScheme: optionalChoice('rest.advertised.listener', ['http', 'https']),
  /** The addresses that serve `/admin/loggers` instead of `listeners`. An empty value switches these routes off. */
  adminListeners: restricting(text('admin.listeners', undefined)),
  /**
   * Headers for all responses, such as `add X-Frame-Options: DENY, "set Cache-Control: no-cache, no-store"`. The value
   * of `setDate` and `addDate` is an offset from the current time, in milliseconds.
   */
  responseHeaders: restricting(text('response.http.headers.config', '')),
  /**
   * Kafka's `BasicAuthSecurityRestExtension` enables `authentication.method=BASIC` with the JAAS entry `KafkaConnect`.
   * Other classes are rejected.
   */
  extensions: restricting(list('rest.extension.classes', [])),
  /** The file in which a standalone worker stores the offsets of sources. */
  offsetFile: text('offset.storage.file.filename', undefined),
};

export type TaskSettings = SettingsOf<typeof taskSettings>;
export type WorkerSettings = TaskSettings & SettingsOf<typeof clusterSettings>;
