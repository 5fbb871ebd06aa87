/**
 * A Kafka Connect worker without an HTTP server. It wires together the stores, the group membership, the supervisor and
 * the herder.
 */
import {
  type Clock,
  ConfigError,
  LevelledLogger,
  type Logger,
  type Random,
  reasonInvalidTopicName,
  silentLogger,
  systemClock,
  systemRandom,
} from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { type ConfigProviderFactory, configuredProviders, kafkaProviders } from '@skarab/config';
import { type OptionsOf, resolveSettings } from '@skarab/config/settings';
import { type Plugin, type Properties, withoutPrefix } from '@skarab/connector';
import { withoutEffect } from '@skarab/http';
import type { ServiceEnvironment } from '@skarab/service';
import type { Labels, MetricsRegistry } from '@skarab/telemetry';
import { CLIENT_KINDS } from './core/client-properties.ts';
import { CONVERTER_ROLES, converterUse, type WorkerProfile } from './core/connector-config.ts';
import { hasVersion, isFileConnector, PluginCatalogue } from './core/plugin-catalogue.ts';
import { Herder } from './herder/herder.ts';
import { Leader } from './herder/leader.ts';
import { LeaderRequests } from './herder/leader-requests.ts';
import { Loggers, levelNamed } from './herder/loggers.ts';
import { type Membership, standaloneMembership } from './herder/membership.ts';
import { Supervisor } from './herder/supervisor.ts';
import { WorkerGroup } from './herder/worker-group.ts';
import { addWorkerMetrics } from './herder/worker-metrics.ts';
import type { LeaderPort } from './herder/worker-request.ts';
import { clientErrors } from './job/client-errors.ts';
import type { WorkerContext } from './job/worker-context.ts';
import { confinedProviders } from './plugins/allowlist.ts';
import { builtInPlugins } from './plugins/built-in-plugins.ts';
import { PluginHosts } from './plugins/plugin-hosts.ts';
import { discoverPlugins } from './plugins/plugin-path.ts';
import { httpLeaderPort } from './rest/worker-routes.ts';
import { ConfigCipher } from './store/config-cipher.ts';
import { WorkerStores } from './store/worker-stores.ts';
import { clusterSettings, taskSettings, type WorkerSettings } from './worker-settings.ts';

/** The options that `ConnectWorker` and `ConnectServer` share. */
export interface WorkerOptions extends OptionsOf<typeof taskSettings>, OptionsOf<typeof clusterSettings> {
  /**
   * Worker properties that are passed on to clients and plugins, such as `producer.*`, `value.converter.*` and
   * `config.providers.*`.
   *
   * If the properties include `bootstrap.servers`, task clients are built from the properties alone, as on the JVM.
   * Otherwise, task clients use the brokers and credentials of `kafka`.
   */
  readonly properties?: Properties | undefined;
  /** Additional plugins, which run on the worker's thread. Each replaces a built-in plugin with the same class name. */
  readonly plugins?: readonly Plugin[] | undefined;
  /**
   * Files that connector configurations may refer to in addition to `allowedPaths`, such as the files that `KAFKA_OPTS`
   * allows. Config providers cannot read these files.
   */
  readonly ownPaths?: readonly string[] | undefined;
  /**
   * The file in which a standalone worker stores source offsets. Setting it selects standalone mode, in which the
   * worker has no group and no internal topics.
   */
  readonly offsetFile?: string | undefined;
  /**
   * Options for the Kafka clients that are built from properties, such as the simulator's dialer. Default: the worker's
   * `clock` and `random`.
   */
  readonly clients?: ServiceEnvironment['clients'] | undefined;
  /**
   * Creates the config providers that resolve placeholders. Default: Kafka's file, directory and environment providers.
   */
  readonly providers?: ConfigProviderFactory | undefined;
  /** Called after each rebalance, when the worker has its assignment. It must not throw. */
  readonly onRebalanced?: ((herder: Herder) => void) | undefined;
}

/** The options of `ConnectWorker.start`. */
export interface ConnectWorkerOptions extends WorkerOptions {
  /** The Kafka cluster, with the worker's own credentials. */
  readonly kafka: Kafka;
  /**
   * The URL by which the other workers reach this one, such as `http://10.0.0.7:8083/`. It must be unique in the group.
   */
  readonly url: string;
  /** The `worker_id` that appears in connector and task statuses. Default: the host and port of `url`. */
  readonly workerId?: string | undefined;
  /** Sends this worker's internal requests to the leader. Default: plain HTTP. */
  readonly leaderPort?: LeaderPort | undefined;
  /** Receives the metrics of the worker and its plugins. Default: no metrics. */
  readonly metrics?: MetricsRegistry | undefined;
  /** Labels to add to all of this worker's metrics. Set them if several workers share one registry. */
  readonly metricLabels?: Labels | undefined;
  /** Aborts startup while the worker is still waiting to join its group. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the worker's log messages. Default: no logs. */
  readonly logger?: Logger | undefined;
  /** The source of time and timers. Pass the same clock to `new Kafka()`. Default: the system's clock. */
  readonly clock?: Clock | undefined;
  /** The source of randomness. Default: the system's. */
  readonly random?: Random | undefined;
}

/**
 * A worker of Kafka Connect that a program embeds. `ConnectServer` adds the REST API.
 *
 * @example
 * await using worker = await ConnectWorker.start({ kafka, url: 'http://127.0.0.1:8083/', fileDirectories: ['data'] });
 * await worker.herder.put('lines', { 'connector.class': 'FileStreamSource', file: 'data/lines.txt', topic: 'lines' });
 */
export class ConnectWorker implements AsyncDisposable {
  /** The herder, which creates, changes and describes connectors. */
  readonly herder: Herder;
  /** Rejects when the worker can no longer read one of its internal topics. It must then be closed. */
  readonly failed: Promise<never>;
  /** The ID of the Kafka cluster. */
  readonly clusterId: string;
  /** @internal */
  readonly loggers: Loggers;
  readonly #stores: WorkerStores;
  readonly #membership: Membership;
  readonly #leader: Leader;
  readonly #supervisor: Supervisor;
  readonly #joined = Promise.withResolvers<void>();
  #closing: Promise<void> | undefined;

  private constructor(options: ConnectWorkerOptions, { settings, stores, hosts, failed, root }: WorkerResources) {
    const { kafka, url, leaderPort = httpLeaderPort(), metrics, metricLabels = {} } = options;
    const { clock, random, logger } = hosts.workerContext;
    const onRebalanced = (): void => this.#onRebalanced(options);
    const settle = (): Promise<void> => this.#supervisor.settle();
    const membership =
      options.offsetFile === undefined
        ? new WorkerGroup({ kafka, clock, logger, settings, stores, url, settle, onRebalanced })
        : standaloneMembership(stores.config);

    const workerId = options.workerId ?? url.replace(/^\w+:\/\/|\/$/g, '');
    const dependencies = { kafka, clock, random, logger, settings, workerId, stores, hosts, membership };
    this.failed = failed;
    this.clusterId = stores.clusterId;
    this.loggers = new Loggers(root.levels, clock);
    this.#stores = stores;
    this.#membership = membership;
    this.#leader = new Leader(dependencies);

    const linkDependencies = { ...dependencies, requests: new LeaderRequests(dependencies, this.#leader, leaderPort) };
    this.#supervisor = new Supervisor(linkDependencies);
    this.herder = new Herder(linkDependencies, this.#leader, this.#supervisor);
    if (metrics !== undefined) addWorkerMetrics(metrics, metricLabels, dependencies, this.#supervisor);
    this.#listen();
    if (options.offsetFile !== undefined) onRebalanced();
  }

  /**
   * Starts a worker, and resolves when it has joined its group.
   *
   * @throws ConfigError
   * @throws AdminError
   * @throws StateError
   * @throws the signal's abort reason.
   */
  static async start(options: ConnectWorkerOptions): Promise<ConnectWorker> {
    const worker = new ConnectWorker(options, await openResources(options));
    const { signal } = options;
    const onAbort = (): void => worker.#joined.reject(signal?.reason);
    signal?.addEventListener('abort', onAbort);
    try {
      signal?.throwIfAborted();
      await Promise.race([worker.#joined.promise, worker.failed]);
      return worker;
    } catch (error) {
      await worker.close();
      throw error;
    } finally {
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /**
   * Whether the worker has had no contact with its group coordinator for `session.timeout.ms`. It then stops its
   * connectors and tasks, and rejoins when the coordinator is reachable again.
   */
  get hasLostCoordinator(): boolean {
    return this.#membership.hasLostCoordinator;
  }

  /**
   * Sends the next heartbeat early. Call it when another worker did not respond, so that this worker learns about a new
   * leader sooner. @internal
   */
  heartbeatNow(): void {
    this.#membership.heartbeatNow();
  }

  /** Stops all connectors and tasks, lets the tasks store their offsets, and then leaves the group. */
  close(): Promise<void> {
    this.#closing ??= (async () => {
      await this.#supervisor.close();
      await Promise.all([this.#leader.close(), this.#membership.close()]);
      await this.#stores.close();
    })();
    return this.#closing;
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #listen(): void {
    let isScheduled = false;
    // Debounced, so that config records that arrive together cause only one reconciliation.
    const onChanged = (): void => {
      isScheduled = false;
      this.#supervisor.reconcile();
      if (this.#closing === undefined) this.#membership.onConfigChanged();
    };
    this.#stores.listener = {
      onStatus: (job) => this.#supervisor.repairStatus(job),
      onConfig: (command) => {
        if (command?.kind === 'restart') this.#supervisor.restartAll(command.connector, command);
        const level = command?.kind === 'logLevel' ? levelNamed(command.level) : undefined;
        if (command?.kind === 'logLevel' && level !== undefined) this.loggers.set(command.namespace, level);
        if (!isScheduled) void Promise.resolve().then(onChanged);
        isScheduled = true;
      },
    };
  }

  #onRebalanced({ onRebalanced }: WorkerOptions): void {
    if (this.#closing !== undefined) return;
    this.#stores.statuses.table.onGeneration(this.#membership.generation);
    this.#supervisor.reconcile();
    for (const { job } of this.#supervisor.jobs()) this.#supervisor.repairStatus(job);
    this.#leader.onRebalanced();
    this.#joined.resolve();
    onRebalanced?.(this.herder);
  }
}

/** The settings, stores and plugins that a worker opens before it joins its group. */
interface WorkerResources {
  readonly settings: WorkerSettings;
  readonly stores: WorkerStores;
  readonly hosts: PluginHosts;
  readonly failed: Promise<never>;
  readonly root: LevelledLogger;
}

async function openResources(options: ConnectWorkerOptions): Promise<WorkerResources> {
  const { kafka, properties = {}, offsetFile, clock = systemClock, random = systemRandom } = options;
  const { clients = { clock: options.clock, random: options.random }, providers = kafkaProviders(process.env) } =
    options;
  const root = LevelledLogger.over(options.logger ?? silentLogger);
  const logger = root.child({ component: 'org.apache.kafka.connect.runtime' });
  const settings = { ...resolveSettings(taskSettings, options), ...resolveSettings(clusterSettings, options) };
  const cluster =
    offsetFile === undefined ? { groupId: settings.groupId, offsetTopic: settings.offsetTopic } : undefined;
  const allowedPaths = [...settings.allowedPaths, ...(options.ownPaths ?? []), settings.dataDirectory].filter(Boolean);
  const profile: WorkerProfile = { settings: { ...settings, allowedPaths }, properties, cluster };
  checkProfile(profile, settings);

  // As on the JVM, the file connectors are not available by default. A `plugin.path` that names the JVM's file
  // connectors enables them.
  const hasFileConnectors =
    settings.hasFileConnectors ??
    (settings.fileDirectories.length > 0 ||
      settings.pluginPath.some((entry) => /connect-file|filestream/i.test(entry)));
  const plugins = new PluginCatalogue([
    ...builtInPlugins(options.plugins).filter(({ className }) => hasFileConnectors || !isFileConnector(className)),
    ...(await discoverPlugins(settings.pluginPath, clock, logger)),
  ]);

  for (const role of CONVERTER_ROLES) {
    const { setting, className, type } = converterUse(role, {}, profile);
    const { version } = plugins.require(setting, className, [type]);
    const required = properties[`${setting}.plugin.version`]?.trim() || version;
    if (!hasVersion(version, required))
      throw new ConfigError(`${setting}.plugin.version`, required, `the plugin has the version ${version}`);
  }

  const workerContext = { plugins, clock, random, logger, kafka, clients } satisfies WorkerContext;
  const hosts = new PluginHosts(
    workerContext,
    profile,
    configuredProviders(new Map(Object.entries(properties)), confinedProviders(providers, settings)),
  );
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  failed.catch(() => {});

  const cipher = cluster && new ConfigCipher(settings.secretKeys, hosts.secrets, random);
  const stores = new WorkerStores({ ...workerContext, cipher, settings, properties, offsetFile, fail });
  await stores.open().catch(async (error: unknown) => {
    await stores.close();
    throw error;
  });
  return { settings, stores, hosts, failed, root };
}

function checkProfile({ properties, cluster }: WorkerProfile, settings: WorkerSettings): void {
  if (settings.pluginPath.length > 0 && properties['bootstrap.servers'] === undefined)
    throw new ConfigError(
      'pluginPath',
      null,
      '',
      'pluginPath needs bootstrap.servers in the option properties, because threads cannot share `kafka`',
    );

  if (settings.overrideAllowlist.length > 0 && settings.overridePolicy !== 'Allowlist')
    throw withoutEffect(
      taskSettings.overrideAllowlist.kafkaName,
      `it needs ${taskSettings.overridePolicy.kafkaName}=Allowlist`,
    );

  const [rejected] = CLIENT_KINDS.flatMap((kind) =>
    clientErrors(kind, `${kind}.`, withoutPrefix(properties, `${kind}.`)),
  );
  if (rejected !== undefined) throw rejected;

  for (const name of ['configTopic', 'offsetTopic', 'statusTopic'] as const) {
    const reason = reasonInvalidTopicName(settings[name]);
    if (reason !== null) throw new ConfigError(clusterSettings[name].kafkaName, settings[name], reason);
  }

  const { configTopic, offsetTopic, statusTopic } = settings;
  if (cluster !== undefined && new Set([configTopic, offsetTopic, statusTopic]).size < 3) {
    const text = 'config.storage.topic, offset.storage.topic and status.storage.topic must name three different topics';
    throw new ConfigError('config.storage.topic', null, text, text);
  }

  if (cluster?.groupId === '') throw new ConfigError('group.id', '', 'must not be empty');
  if (cluster === undefined && settings.exactlyOnce !== 'disabled')
    throw new ConfigError(
      'exactly.once.source.support',
      settings.exactlyOnce,
      'only a distributed worker can write exactly once',
    );
}
