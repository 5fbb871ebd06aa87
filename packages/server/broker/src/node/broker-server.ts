/**
 * The broker role of a node, from start to stop.
 *
 * ```
 *  load the logs ─► bind the ports ─► register ─► apply the metadata ─► unfenced: serve clients
 *  leave the cluster ─► finish pending requests ─► close the logs
 * ```
 * Source: kafka.server.BrokerServer.
 */

import { randomUuid, StateError, sleep } from '@skarab/base';
import { cleanerSettingsOf, type LogManager } from '@skarab/log';
import type { LocalReplica } from '@skarab/metadata';
import { logSettingsOf } from '../config/log-settings.ts';
import type { LocalClient } from '../dispatch/local-client.ts';
import { brokerRegistration } from '../lifecycle/broker-registration.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { type BrokerParts, createBrokerParts } from './broker-parts.ts';
import type { BrokerOptions } from './broker-stages.ts';
import type { NodeListeners } from './node-listeners.ts';

/** Time for pending requests when the broker stops. */
const DRAIN_MS = 500;

export class BrokerServer {
  readonly #options: BrokerOptions;
  readonly #parts: BrokerParts;
  readonly #stopWatchingConfig: () => void;

  /** Loads the logs, but binds no port yet. Errors: `ConfigError`, `StateError`, `StorageError`. */
  static async create(options: BrokerOptions): Promise<BrokerServer> {
    return new BrokerServer(options, await createBrokerParts(options));
  }

  private constructor(options: BrokerOptions, parts: BrokerParts) {
    this.#options = options;
    this.#parts = parts;
    parts.logs.host.onLogDirFailure((directory, error) => this.#onLogDirFailure(directory, error));
    parts.logs.directories.cordon(options.config.current.cordonedLogDirs);
    this.#stopWatchingConfig = options.config.onChange(({ changed }) => this.#onConfigChanged(changed));
  }

  get listeners(): NodeListeners {
    return this.#parts.listeners;
  }

  get logs(): LogManager {
    return this.#parts.logs;
  }

  get replicas(): ReplicaSet {
    return this.#parts.replication.replicas;
  }

  /** Undefined unless tiered storage is enabled. */
  get tiering(): BrokerParts['tiering'] {
    return this.#parts.tiering;
  }

  /** The replicas that stay offline because their records are missing. They are not among `replicas`. */
  get missingReplicas(): LocalReplica[] {
    return this.#parts.replication.manager.missing;
  }

  /** The reason why clients are not served now; undefined if they are. */
  get reasonNotReady(): string | undefined {
    const state = this.#parts.lifecycle.state;
    return state === 'running' ? undefined : `the broker is ${state}`;
  }

  /** See `BrokerLifecycle.sendHeartbeat`. */
  sendHeartbeat(): void {
    this.#parts.lifecycle.sendHeartbeat();
  }

  /** Calls the broker's APIs without a connection. */
  get localClient(): LocalClient {
    return this.#parts.localClient;
  }

  /** Holds all requests of clients until `resume`. */
  pause(): void {
    this.#parts.dispatcher.pause();
  }

  resume(): void {
    this.#parts.dispatcher.resume();
  }

  /**
   * Removes all records and committed offsets of topics without followers; offsets start at 0 again. Consumers stay in their groups and continue at
   * their default position. For tests.
   */
  emptyTopics(topics: readonly { readonly id: string; readonly name: string }[]): void {
    this.#parts.coordinators.groups.onTopicsDeleted(topics);
    for (const { name } of topics) for (const partition of this.replicas.ofTopic(name)) partition.restartAtZero();
  }

  /** Binds the ports. Errors: TransportError LISTEN. */
  bind(): Promise<void> {
    return this.listeners.bind();
  }

  /** Joins the cluster and starts to serve clients. Errors: `StateError` if the controller rejects this broker. */
  async start(): Promise<void> {
    const { config, clusterId, subscribe, random } = this.#options;
    const registration = brokerRegistration({
      config: config.current,
      clusterId,
      incarnationId: randomUuid(random.bytes),
      listeners: this.listeners.advertised(),
      logs: this.logs,
      hasLostLogs: this.#parts.hasLostLogs,
    });
    // The metadata must include this registration: replicas depend on the new broker epoch.
    await this.#parts.lifecycle.register(registration);
    subscribe(this.#parts.publisher);
    await this.#parts.lifecycle.whenRunning();
    await this.#whenUnfenced();
    this.#parts.replication.start();
    this.listeners.open();
    this.#parts.tiering?.start({
      replicas: () => this.replicas.all(),
      catchUp: async () => this.whenPublished((await this.#options.committedOffset()) - 1),
    });
  }

  /** Leaves the cluster, finishes pending requests, and closes the logs cleanly. */
  async stop(): Promise<void> {
    const { current } = this.#options.config;
    if (current.get('controlled.shutdown.enable'))
      await this.#parts.lifecycle.shutDown(current.get('request.timeout.ms'));
    else this.#parts.lifecycle.stop();
    this.#stopWatchingConfig();
    this.#parts.coordinators.stop();
    this.#parts.replication.stop();
    await this.#parts.tiering?.stop();
    await this.listeners.stop(DRAIN_MS);
    await this.#parts.tiering?.manager.save();
    this.#parts.purgatory.stop();
    this.#parts.clientMetrics?.stop();
    this.#parts.spans?.stop();
    await this.#parts.replication.stopMoves();
    this.#options.unsubscribe(this.#parts.publisher);
    await this.logs.close(this.#parts.lifecycle.brokerEpoch);
  }

  /** Stops like a killed process: notifies no other node and writes nothing. The caller must then detach its storage and clock. */
  async kill(): Promise<void> {
    this.#parts.lifecycle.stop();
    this.#options.unsubscribe(this.#parts.publisher);
    this.#parts.replication.stop();
    this.#parts.coordinators.closePeers();
    this.#parts.clientMetrics?.stop();
    this.#parts.spans?.stop();
    void this.#parts.tiering?.stop();
    this.listeners.dropConnections();
    await this.listeners.stop(0);
  }

  #onLogDirFailure(directory: string, error: unknown): void {
    const { config, onFatal } = this.#options;
    this.#parts.replication.manager.onLogDirFailure(directory);
    const timeoutMs = config.current.get('log.dir.failure.timeout.ms');
    for (const id of this.logs.directories.ids('offline')) {
      this.#parts.lifecycle.reportOfflineDirectory(id, timeoutMs, () =>
        onFatal(
          new StateError(
            `cannot report the failure of log directory ${directory} to the controller within ${timeoutMs} ms`,
          ),
        ),
      );
    }
    // `openBrokerLogs` handles the failure of the metadata log directory.
    if (this.logs.onlineDirectories().length === 0 && directory !== config.current.metadataLogDir) onFatal(error);
  }

  /** Applies changed dynamic configurations of the broker. They are also the defaults of its topics. */
  #onConfigChanged(changed: ReadonlySet<string>): void {
    for (const topic of this.replicas.topics()) this.#parts.replication.manager.onTopicConfigChanged(topic);
    this.#parts.replication.onConfigChanged(changed);
    this.#parts.tiering?.onConfigChanged();
    this.logs.host.settings = logSettingsOf(this.#options.config.current);
    this.logs.directories.cordon(this.#options.config.current.cordonedLogDirs);
    if (changed.has('cordoned.log.dirs')) this.sendHeartbeat();
    if (changed.has('listeners')) void this.listeners.update();
    const concernsCleaner = [...changed].some((name) => name.startsWith('log.cleaner.'));
    if (concernsCleaner)
      this.logs.cleaner?.updateSettings(cleanerSettingsOf((name) => this.#options.config.current.get(name)));
  }

  /** Resolves once the metadata up to `offset` is visible to clients. */
  whenPublished(offset: number): Promise<void> {
    return this.#parts.publisher.whenPublished(offset);
  }

  /** Resolves once the metadata that clients see shows this broker as unfenced. It may lag behind the heartbeat response. */
  async #whenUnfenced(): Promise<void> {
    const { nodeId } = this.#options.config.current;
    while (this.#parts.metadata.image.cluster.brokers.get(nodeId)?.fenced !== false) {
      await sleep(this.#options.clock, 1);
    }
  }
}
