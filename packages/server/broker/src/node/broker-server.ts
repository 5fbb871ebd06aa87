/**
 * The broker role of a node, from start to stop.
 *
 * To start, the broker:
 * 1. Loads its logs.
 * 2. Binds its ports.
 * 3. Registers with the controller.
 * 4. Applies the metadata.
 * 5. Serves clients, once it is unfenced.
 *
 * To stop, the broker leaves the cluster, finishes its pending requests, and closes its logs.
 *
 * Source: kafka.server.BrokerServer.
 */

import { randomUuid, StateError, sleep } from '@skarab/base';
import { buildCleanerSettings, type LogManager } from '@skarab/log';
import type { LocalReplica } from '@skarab/metadata';
import { buildLogSettings } from '../config/log-settings.ts';
import type { LocalClient } from '../dispatch/local-client.ts';
import { brokerRegistration } from '../lifecycle/broker-registration.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { type BrokerComponents, createBrokerComponents } from './broker-components.ts';
import type { BrokerOptions } from './broker-stages.ts';
import type { NodeListeners } from './node-listeners.ts';

/** How long pending requests may take to finish when the broker stops. */
const DRAIN_MS = 500;

export class BrokerServer {
  readonly #options: BrokerOptions;
  readonly #components: BrokerComponents;
  readonly #stopWatchingConfig: () => void;

  /**
   * Loads the logs, but binds no port yet.
   *
   * @throws ConfigError if the configuration is invalid.
   * @throws StateError if the broker cannot start in the current state, for example because no controller responds.
   * @throws StorageError if a disk operation fails.
   */
  static async create(options: BrokerOptions): Promise<BrokerServer> {
    return new BrokerServer(options, await createBrokerComponents(options));
  }

  private constructor(options: BrokerOptions, components: BrokerComponents) {
    this.#options = options;
    this.#components = components;
    components.logs.host.onLogDirFailure((directory, error) => this.#onLogDirFailure(directory, error));
    components.logs.directories.cordon(options.config.current.cordonedLogDirs);
    this.#stopWatchingConfig = options.config.onChange(({ changed }) => this.#onConfigChanged(changed));
  }

  get listeners(): NodeListeners {
    return this.#components.listeners;
  }

  get logs(): LogManager {
    return this.#components.logs;
  }

  get replicas(): ReplicaSet {
    return this.#components.replication.replicas;
  }

  /** Undefined unless tiered storage is enabled. */
  get tiering(): BrokerComponents['tiering'] {
    return this.#components.tiering;
  }

  /** The replicas that stay offline because their records are missing. `replicas` does not include them. */
  get missingReplicas(): LocalReplica[] {
    return this.#components.replication.repair.damaged;
  }

  /** The reason why this broker does not serve clients now; undefined if it serves them. */
  get reasonNotReady(): string | undefined {
    const state = this.#components.lifecycle.state;
    return state === 'running' ? undefined : `the broker is ${state}`;
  }

  /** See `BrokerLifecycle.sendHeartbeat`. */
  sendHeartbeat(): void {
    this.#components.lifecycle.sendHeartbeat();
  }

  /** Calls the broker's APIs without a connection. */
  get localClient(): LocalClient {
    return this.#components.localClient;
  }

  /** Holds all requests of clients until `resume`. */
  pause(): void {
    this.#components.dispatcher.pause();
  }

  resume(): void {
    this.#components.dispatcher.resume();
  }

  /**
   * For tests: removes all records and committed offsets of the given topics, which must have no followers. Their
   * offsets start at 0 again. Consumers stay in their groups, and continue where `auto.offset.reset` tells them to.
   */
  emptyTopics(topics: readonly { readonly id: string; readonly name: string }[]): void {
    this.#components.coordinators.groups.onTopicsDeleted(topics);
    for (const { name } of topics) for (const partition of this.replicas.ofTopic(name)) partition.restartAtZero();
  }

  /**
   * Binds the ports.
   *
   * @throws TransportError LISTEN if a port cannot be bound.
   */
  bind(): Promise<void> {
    return this.listeners.bind();
  }

  /**
   * Joins the cluster and starts to serve clients.
   *
   * @throws StateError if the controller rejects this broker.
   */
  async start(): Promise<void> {
    const { config, clusterId, subscribe, waitForController, random } = this.#options;
    const { lifecycle } = this.#components;
    const registration = brokerRegistration({
      config: config.current,
      clusterId,
      incarnationId: randomUuid(random.bytes),
      listeners: this.listeners.advertised(),
      logs: this.logs,
      hasLostLogs: this.#components.hasLostLogs,
    });

    // Register before subscribing to the metadata, because the replicas need the new broker epoch.
    await waitForController('register this broker', lifecycle.register(registration), () => lifecycle.lastError);
    subscribe(this.#components.publisher);
    await waitForController('unfence this broker', this.#whenUnfenced(), () => lifecycle.lastError);
    this.#components.replication.start();
    this.listeners.open();
    this.#components.tiering?.start({
      replicas: () => this.replicas.all(),
      catchUp: async () => this.whenPublished((await this.#options.committedOffset()) - 1),
    });
  }

  /** Leaves the cluster, finishes pending requests, and closes the logs cleanly. */
  async stop(): Promise<void> {
    const { current } = this.#options.config;
    if (current.get('controlled.shutdown.enable'))
      await this.#components.lifecycle.shutDown(current.get('request.timeout.ms'));
    else this.#components.lifecycle.stop();
    this.#stopWatchingConfig();
    this.#components.coordinators.stop();
    this.#components.replication.stop();
    await this.#components.tiering?.stop();
    await this.listeners.stop(DRAIN_MS);
    await this.#components.tiering?.manager.save();
    this.#components.purgatory.stop();
    this.#components.clientMetrics?.stop();
    this.#components.spans?.stop();
    await this.#components.replication.stopMoves();
    this.#options.unsubscribe(this.#components.publisher);
    await this.logs.close(this.#components.lifecycle.brokerEpoch);
  }

  /**
   * Stops like a killed process: notifies no other node and writes nothing. The caller must then detach its storage and
   * clock.
   */
  async kill(): Promise<void> {
    this.#components.lifecycle.stop();
    this.#options.unsubscribe(this.#components.publisher);
    this.#components.replication.stop();
    this.#components.coordinators.closePeers();
    this.#components.clientMetrics?.stop();
    this.#components.spans?.stop();
    void this.#components.tiering?.stop();
    this.listeners.dropConnections();
    await this.listeners.stop(0);
  }

  #onLogDirFailure(directory: string, error: unknown): void {
    const { config, onFatal } = this.#options;
    this.#components.replication.manager.onLogDirFailure(directory);
    const timeoutMs = config.current.get('log.dir.failure.timeout.ms');
    for (const id of this.logs.directories.ids('offline')) {
      this.#components.lifecycle.reportOfflineDirectory(id, timeoutMs, () =>
        onFatal(
          new StateError(
            `cannot report the failure of log directory ${directory} to the controller within ${timeoutMs} ms`,
          ),
        ),
      );
    }
    // Losing the last log directory is fatal. If the failed directory was the metadata log directory, `openBrokerLogs`
    // has already reported the fatal error.
    if (this.logs.onlineDirectories().length === 0 && directory !== config.current.metadataLogDir) onFatal(error);
  }

  /**
   * Applies changed dynamic configurations of the broker. They also affect the topics, because broker configurations
   * are the defaults of topic configurations.
   */
  #onConfigChanged(changed: ReadonlySet<string>): void {
    for (const topic of this.replicas.topics()) this.#components.replication.manager.onTopicConfigChanged(topic);
    this.#components.replication.onConfigChanged(changed);
    this.#components.tiering?.onConfigChanged();
    this.logs.host.settings = buildLogSettings(this.#options.config.current);
    this.logs.directories.cordon(this.#options.config.current.cordonedLogDirs);
    if (changed.has('cordoned.log.dirs')) this.sendHeartbeat();
    if (changed.has('listeners')) void this.listeners.update();
    const concernsCleaner = [...changed].some((name) => name.startsWith('log.cleaner.'));
    if (concernsCleaner)
      this.logs.cleaner?.updateSettings(buildCleanerSettings((name) => this.#options.config.current.get(name)));
  }

  /** Resolves once the metadata up to `offset` is visible to clients. */
  whenPublished(offset: number): Promise<void> {
    return this.#components.publisher.whenPublished(offset);
  }

  /**
   * Resolves once the metadata that clients see shows this broker as unfenced. That metadata may lag behind the
   * heartbeat response that unfenced the broker.
   */
  async #whenUnfenced(): Promise<void> {
    const { nodeId } = this.#options.config.current;
    await this.#components.lifecycle.whenRunning();
    while (this.#components.metadata.image.cluster.brokers.get(nodeId)?.fenced !== false) {
      await sleep(this.#options.clock, 1);
    }
  }
}
