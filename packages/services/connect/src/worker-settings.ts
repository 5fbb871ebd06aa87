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

// Without the setting all addresses are allowed, which is the opposite of what an empty list seems to say.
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
  values: `texts of at least ${MIN_KEY_LENGTH} characters, separated by commas`,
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
 * Connectors and tasks. The properties `producer.*`, `consumer.*` and `admin.*` go to the Kafka clients of tasks, without their prefix. `key.converter.*`,
 * `value.converter.*` and `header.converter.*` go to the converters, and `config.providers.*` define the providers of placeholders.
 */
export const taskSettings = {
  /** The converter for keys, unless a connector has its own. */
  keyConverter: text('key.converter', JSON_CONVERTER),
  /** The converter for values, unless a connector has its own. */
  valueConverter: text('value.converter', JSON_CONVERTER),
  /** The converter for the values of headers, unless a connector has its own. */
  headerConverter: text('header.converter', 'org.apache.kafka.connect.storage.SimpleHeaderConverter'),
  /** The directories with npm packages that offer further plugins. */
  pluginPath: list('plugin.path', []),
  /** Whether the file source and the file sink exist. By default, they do with `file.connectors.directory`, or if `plugin.path` names the JVM's. */
  hasFileConnectors: restricting<boolean | undefined>({
    ...flag('file.connectors.enable', false),
    fallback: undefined,
  }),
  /** The directories in which the file source and the file sink may read and write. Symbolic links must not lead out of them. */
  fileDirectories: restricting(list('file.connectors.directory', [])),
  /** The directories and files that other settings of connectors may name, such as key stores, certificates and keytabs. File providers without `allowed.paths` read only these for connectors. */
  allowedPaths: restricting(list('connector.allowed.paths', [])),
  /** The addresses that connectors may name, such as `https://api.example.com/v1`, `postgresql://db:5432` or `broker:9092`. A bucket at AWS is `https://s3.amazonaws.com/BUCKET`. By default, or with `*`, all are allowed, but only those that are listed get the worker's own credentials. */
  allowedUrls: restricting(urls),
  /** The exact URLs that connectors may name in `sasl.oauthbearer.*`, or `*`. Those that `KAFKA_OPTS` allows are added. */
  allowedOauthUrls: restricting(list('connector.allowed.oauthbearer.urls', [])),
  /** The time between two commits of a task's offsets. */
  commitIntervalMs: integer('offset.flush.interval.ms', 60_000),
  /** How long a commit waits for Kafka. The next commit makes up for one that takes longer. */
  commitTimeoutMs: integer('offset.flush.timeout.ms', 5000),
  /** How long a connector or task may take to stop. The worker then ends its thread, or abandons it if it has none. */
  stopTimeoutMs: integer('task.shutdown.graceful.timeout.ms', 5000),
  /** Whether failed connectors and tasks restart by themselves. A connector can override this with a setting of the same name. */
  restartsFailed: flag('task.restart.enable', false),
  /** The time before the first restart. It doubles with each failure. It also applies while the other system of a task is away. */
  restartBackoffMs: integer('task.restart.backoff.ms', 1000, 1),
  /** The longest time before a restart. */
  restartBackoffMaxMs: integer('task.restart.backoff.max.ms', 60_000, 1),
  /** Whether sources write in transactions. `preparing` is the first of two steps by which a running cluster gets there. */
  exactlyOnce: choice('exactly.once.source.support', 'disabled', ['disabled', 'preparing', 'enabled']),
  /** Whether sources create their topics as their settings `topic.creation.*` say. */
  createsTopics: flag('topic.creation.enable', true),
  /** Whether the worker records which topics each connector uses. */
  tracksTopics: flag('topic.tracking.enable', true),
  /** Whether a request may clear the topics that a connector has used. */
  allowsTopicReset: flag('topic.tracking.allow.reset', true),
  /** Which settings of Kafka clients a connector may override: all, none, those of the login, or those of the allowlist. */
  overridePolicy: restricting(policy),
  /** With the policy `Allowlist`, the settings that a connector may override. */
  overrideAllowlist: restricting(list('connector.client.config.override.allowlist', [])),
  /** Whether responses show the secrets of configurations, as the JVM's do. Tools that compare configurations, such as Strimzi, need that. */
  showsSecrets: flag('connector.secrets.show', false),
};

/**
 * The cluster of workers. The properties of Kafka's clients, such as `security.protocol`, configure the worker's own connections. Further properties
 * `config.storage.*`, `offset.storage.*` and `status.storage.*` configure the topics when the worker creates them.
 */
export const clusterSettings = {
  /** The group that the workers of one cluster share. No consumer may use it. */
  groupId: text('group.id', 'connect-cluster'),
  /** The compacted topic with the configurations of connectors and tasks. Each cluster needs its own. */
  configTopic: text('config.storage.topic', 'connect-configs'),
  /** The replicas of that topic. By default, there are three, or as many as there are brokers. */
  configReplicas: count('config.storage.replication.factor', undefined),
  /** The compacted topic with the offsets of sources. Each cluster needs its own. */
  offsetTopic: text('offset.storage.topic', 'connect-offsets'),
  /** The partitions of that topic, and of the offsets topics of single connectors. */
  offsetPartitions: count('offset.storage.partitions', 25),
  /** The replicas of these topics. By default, there are three, or as many as there are brokers. */
  offsetReplicas: count('offset.storage.replication.factor', undefined),
  /** The compacted topic with the states of connectors and tasks. Each cluster needs its own. */
  statusTopic: text('status.storage.topic', 'connect-status'),
  /** The partitions of that topic. */
  statusPartitions: count('status.storage.partitions', 5),
  /** The replicas of that topic. By default, there are three, or as many as there are brokers. */
  statusReplicas: count('status.storage.replication.factor', undefined),
  /**
   * The key with which the secrets of configurations are encrypted in the config topic, such as the output of `openssl rand -base64 32`. All workers need it, and
   * none may be a JVM worker. Further keys only decrypt.
   */
  secretKeys: restricting(secret(keys)),
  /** How the workers rebalance. With `eager`, all tasks stop for it. `sessioned` is `compatible` with signed requests between workers. */
  protocol: choice('connect.protocol', 'sessioned', ['eager', 'compatible', 'sessioned']),
  /** How long the work of a worker that has left waits for its return, before the others take it over. */
  rebalanceDelayMs: integer('scheduled.rebalance.max.delay.ms', 300_000),
  /** How long the group waits for a heartbeat before it removes a worker. A worker without contact stops its tasks after this time. */
  sessionTimeoutMs: integer('session.timeout.ms', 10_000, 1),
  /** The time between heartbeats. */
  heartbeatIntervalMs: integer('heartbeat.interval.ms', 3000, 1),
  /** How long a rebalance waits for a worker. */
  rebalanceTimeoutMs: integer('rebalance.timeout.ms', 60_000, 1),
  /** How long a worker waits for a configuration that another worker has read, before it joins the group again. */
  syncTimeoutMs: integer('worker.sync.timeout.ms', 3000),
  /** The algorithm of the session key, with which workers sign their requests to the leader. */
  keyAlgorithm: choice('inter.worker.key.generation.algorithm', 'HmacSHA256', HMACS),
  /** The size of the session key, in bits. By default, it is that of the algorithm's hash. */
  keyBits: integer('inter.worker.key.size', undefined, 40, 65_536),
  /** How long a session key is used. With 0, it is never replaced. */
  keyTtlMs: integer('inter.worker.key.ttl.ms', 3_600_000),
  /** The algorithm with which this worker signs. */
  signatureAlgorithm: choice('inter.worker.signature.algorithm', 'HmacSHA256', HMACS),
  /** The algorithms that this worker accepts in signatures. */
  verificationAlgorithms: restricting(list('inter.worker.verification.algorithms', ['HmacSHA256'])),
};

/**
 * Addresses, and the standalone worker. `listeners` may have several addresses, separated by commas. The properties `listeners.https.ssl.*` replace `ssl.*`
 * for them, and so do `admin.listeners.https.ssl.*` for `admin.listeners`.
 */
export const addressSettings = {
  /** Some brokers of the Kafka cluster, as HOST:PORT, separated by commas. */
  bootstrapServers: text('bootstrap.servers', 'localhost:9092'),
  /** The host name by which other workers reach this one. It means the same as `host.name`. */
  advertisedHost: text('rest.advertised.host.name', undefined),
  /** The port by which other workers reach this one. By default, it is the one that it listens on. */
  advertisedPort: integer('rest.advertised.port', undefined, 1, 65_535),
  /** The scheme by which other workers reach this one. The first listener that has it is advertised. By default, it is `http` if a listener has that. */
  advertisedScheme: optionalChoice('rest.advertised.listener', ['http', 'https']),
  /** The addresses that serve `/admin/loggers` instead of `listeners`. An empty value switches these routes off. */
  adminListeners: restricting(text('admin.listeners', undefined)),
  /** Headers for all responses, such as `add X-Frame-Options: DENY, "set Cache-Control: no-cache, no-store"`. `setDate` and `addDate` take milliseconds from now. */
  responseHeaders: restricting(text('response.http.headers.config', '')),
  /** Kafka's `BasicAuthSecurityRestExtension` switches on `authentication.method=BASIC` with the JAAS entry `KafkaConnect`. Other classes are refused. */
  extensions: restricting(list('rest.extension.classes', [])),
  /** The file in which a standalone worker stores the offsets of sources. */
  offsetFile: text('offset.storage.file.filename', undefined),
};

export type TaskSettings = SettingsOf<typeof taskSettings>;
export type WorkerSettings = TaskSettings & SettingsOf<typeof clusterSettings>;
