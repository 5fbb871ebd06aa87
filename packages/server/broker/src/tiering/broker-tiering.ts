/**
 * Creates the tiered storage of a broker, and connects it to the broker's metadata, logs and inter-node channels.
 * Loaded only if tiered storage is enabled.
 *
 * Source: kafka.server.BrokerServer.createRemoteLogManager.
 */
import { backoffMs, type KafkaError, sleep } from '@skarab/base';
import { type BrokerConfig, checkTieredDefaults } from '@skarab/config';
import type { NodeChannels } from '@skarab/connections';
import { ApiError, ErrorCode, newCreateTopicsRequest } from '@skarab/protocol';
import { DiskStorage } from '@skarab/storage';
import {
  locationOf,
  openSegmentStore,
  openThreadedStore,
  parseStoreSettings,
  REMOTE_LOG_METADATA_TOPIC,
  RemoteLogManager,
  type SegmentStore,
  type StoreSettings,
  type TieringCluster,
  TieringCounts,
} from '@skarab/tiered';
import type { BrokerRequests } from '../controller/broker-requests.ts';
import { reportWait } from '../lifecycle/startup-wait.ts';
import type { BrokerLogs } from '../node/broker-logs.ts';
import type { InterNodeChannels } from '../node/inter-node-channels.ts';
import type { NodeEnvironment } from '../node/node-environment.ts';
import type { Partition } from '../replica/partition.ts';
import { ReplicationQuota } from '../replica/replication-quota.ts';
import { type MetadataTopicSettings, metadataTopicSettings } from './metadata-topic-settings.ts';
import { addTieringMetrics } from './tiering-metrics.ts';

export interface BrokerTieringOptions
  extends Pick<BrokerLogs, 'metadata' | 'logs'>,
    Pick<
      NodeEnvironment,
      'config' | 'clusterId' | 'storage' | 'objectStore' | 'tiersInThreads' | 'metrics' | 'clock' | 'random' | 'logger'
    > {
  readonly requests: BrokerRequests;
  readonly interNodeChannels: InterNodeChannels;
}

/** The broker components that are available only after the broker has started to serve clients. */
interface RunningBroker {
  readonly replicas: () => Iterable<Partition>;
  readonly catchUp: TieringCluster['catchUp'];
}

const MAX_IN_FLIGHT = 32;
const RECONNECT = { initialMs: 50, maxMs: 1000 };
const STORE_CHECK_RETRY = { initialMs: 100, maxMs: 60_000 };
const MAX_CREATION_DELAY_MS = 5000;
/**
 * Failures to create the metadata topic are logged as warnings only after this delay. Before that, the other brokers of
 * a new cluster may still be starting.
 */
const CREATION_WARNING_MS = 30_000;

export class BrokerTiering {
  readonly manager: RemoteLogManager;
  readonly store: SegmentStore;
  readonly counts = new TieringCounts();
  readonly #options: BrokerTieringOptions;
  readonly #settings: MetadataTopicSettings;
  readonly #quotas: ReturnType<typeof newQuotas>;
  readonly #channels: Readonly<Record<'readers' | 'writers', NodeChannels>>;
  readonly #stopping = new AbortController();
  readonly #location: string;
  /** Why the check of the store has not succeeded yet. */
  #storeError = 'no response yet';
  #broker: RunningBroker | undefined;
  /** The partition count of the metadata topic at the last check; 0 if the topic was missing. */
  #partitionCount: number | undefined;

  /**
   * Creates the components of tiered storage, without contacting the object store or other brokers yet.
   *
   * @throws ConfigError if the tiered storage configuration is invalid.
   */
  static async open(options: BrokerTieringOptions): Promise<BrokerTiering> {
    const { current } = options.config;
    const logger = options.logger.child({ component: 'tiering' });
    checkTieredDefaults(current);
    const settings = metadataTopicSettings(current);
    if (settings.unused.length > 0) {
      const reason = `brokers use ${REMOTE_LOG_METADATA_TOPIC} with their inter-broker listener and user, keep all its records, and never give up creating it`;
      logger.warn({ names: settings.unused }, `these configurations have no effect: ${reason}`);
    }
    const ofStore = parseStoreSettings(current.originals, current.get('remote.log.storage.manager.impl.prefix'));
    // The disk cache needs its own `Storage`. The cache lies outside the log directories, and the node's `Storage` may
    // be restricted to those directories.
    const storage = options.storage.isOnDisk === true ? new DiskStorage() : options.storage;
    const open = options.tiersInThreads === true ? openThreadedStore : openSegmentStore;
    const store = await open(withIndexRetention(ofStore, current), { ...options, storage, logger });
    return new BrokerTiering({ ...options, logger }, settings, store, locationOf(ofStore.provider));
  }

  private constructor(
    options: BrokerTieringOptions,
    settings: MetadataTopicSettings,
    store: SegmentStore,
    location: string,
  ) {
    const { config, logs, storage, clock, random, logger } = options;
    this.#options = options;
    this.#settings = settings;
    this.store = store;
    this.#location = location;
    this.#quotas = newQuotas(config.current);
    this.#channels = { readers: this.#newChannels('consumer'), writers: this.#newChannels('producer') };

    const environment = {
      config: () => config.current,
      cluster: this.#cluster(),
      store,
      quotas: this.#quotas,
      counts: this.counts,
      nowMs: () => logs.clock.nowMs(),
      clock,
      random,
      logger,
      signal: this.#stopping.signal,
    };

    this.manager = new RemoteLogManager(environment, {
      ...this.#channels,
      partitionCount: settings.topic.numPartitions,
      appendTimeoutMs: settings.appendTimeoutMs,
      storage,
      logDir: logs.onlineDirectories()[0]!,
    });
    this.onConfigChanged();
    addTieringMetrics(options.metrics, this);
  }

  /**
   * Must be called once the broker's listeners are open, because the broker connects to itself to read the metadata
   * topic.
   */
  start(broker: RunningBroker): void {
    this.#broker = broker;
    this.onMetadataChanged();
    this.manager.start();
    const wait = { what: `the object store at ${this.#location}`, obstacle: () => this.#storeError };
    void reportWait(wait, this.#checkStore(), { ...this.#options, signal: this.#stopping.signal });
  }

  /** Must be called when topics, leaders or the configurations of topics have changed. */
  onMetadataChanged(): void {
    if (this.#broker === undefined) return;
    this.manager.setReplicas(this.#broker.replicas());
    this.#checkTopic();
  }

  onConfigChanged(): void {
    const { current } = this.#options.config;
    this.#quotas.copy.setRate(current.get('remote.log.manager.copy.max.bytes.per.second'));
    this.#quotas.fetch.setRate(current.get('remote.log.manager.fetch.max.bytes.per.second'));
    this.store.limitIndexCache(current.get('remote.log.index.file.cache.total.size.bytes'));
    this.manager.onConfigChanged();
  }

  /** Stops all tasks and closes all connections, without writing anything. */
  async stop(): Promise<void> {
    this.#broker = undefined;
    this.#stopping.abort();
    this.manager.stop();
    for (const channels of Object.values(this.#channels)) channels.close();
    await this.store.close();
  }

  /**
   * Checks the object store in the background. A node starts even if the store is unavailable, because the node can
   * serve its local records meanwhile.
   */
  async #checkStore(): Promise<void> {
    const { signal } = this.#stopping;
    const { config, clock, logger } = this.#options;
    const { nodeId } = config.current;

    // The node uses the same name for its probe object at every start. So if a crash has left a probe object behind,
    // the next check deletes it.
    const name = `${this.#options.clusterId}-${nodeId}`;
    let hasReported = false;

    for (let failures = 0; !signal.aborted; failures++) {
      try {
        await this.store.check(signal, name);
        if (hasReported) logger.info({}, 'the store of tiered storage works again');
        return;
      } catch (error) {
        const { retriable, message } = error as KafkaError;
        this.#storeError = message;
        if (!hasReported && !signal.aborted && (failures > 0 || !retriable)) {
          hasReported = true;
          logger.error({}, `tiered storage does not work: ${message}`);
        }
        await sleep(clock, backoffMs(STORE_CHECK_RETRY, failures), signal);
      }
    }
  }

  /**
   * Creates `__remote_log_metadata` whenever it is missing. Without that topic no segment can be offloaded, and the
   * disks would fill up.
   */
  #checkTopic(): void {
    const { metadata, logger } = this.#options;
    const { name, numPartitions } = this.#settings.topic;
    const before = this.#partitionCount;
    const count = metadata.topic(name)?.partitions.length ?? 0;
    this.#partitionCount = count;
    if (count === before || count === numPartitions) return;
    if (count === 0) {
      const loss = 'so remote records cannot be read until skarab rebuild-tiered has listed their segments again';
      if (before !== undefined) logger.error({}, `${name} has been deleted, ${loss}; creating it again`);
      void this.#createTopic();
      return;
    }
    const advice =
      'set rlmm.config.remote.log.metadata.topic.num.partitions to the number with which the topic was created';
    logger.error(
      {},
      `tiered storage does not work: ${name} has ${count} partitions instead of ${numPartitions}; ${advice}`,
    );
  }

  async #createTopic(): Promise<void> {
    const { metadata, requests, clock, logger } = this.#options;
    const { topic, retryIntervalMs } = this.#settings;
    const { signal } = this.#stopping;
    const request = newCreateTopicsRequest({ timeoutMs: CREATION_WARNING_MS, topics: [topic] });
    let warnAtMs = clock.monotonicMs() + CREATION_WARNING_MS;

    for (let failures = 0; metadata.topic(topic.name) === undefined && !signal.aborted; failures++) {
      try {
        const { errorCode, errorMessage } = (await requests.createTopics(request, undefined)).topics[0]!;
        if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode, errorMessage);
      } catch (error) {
        if (clock.monotonicMs() >= warnAtMs) {
          warnAtMs = clock.monotonicMs() + CREATION_WARNING_MS;
          const advice = 'start more brokers, or lower rlmm.config.remote.log.metadata.topic.replication.factor';
          logger.warn({ error: String(error) }, `cannot create ${topic.name}, so nothing is tiered; ${advice}`);
        }
      }
      await sleep(clock, backoffMs({ initialMs: retryIntervalMs, maxMs: MAX_CREATION_DELAY_MS }, failures), signal);
    }
  }

  #cluster(): TieringCluster {
    const { metadata, logs } = this.#options;
    return {
      metadataTopic: () => {
        const topic = metadata.topic(REMOTE_LOG_METADATA_TOPIC);
        return topic && { id: topic.id, leaders: topic.partitions.map(({ leader }) => leader) };
      },
      topicIds: () => metadata.newestImage.topics.byId,
      hasTopic: (id) => metadata.newestImage.topics.byId.has(id),
      catchUp: async () => this.#broker?.catchUp(),
      cleanedOffset: ({ log }) => logs.cleaner?.firstDirtyOffset(log) ?? null,
      persistLogStart: ({ log }) => logs.persistLogStart(log.topicPartition),
    };
  }

  #newChannels(role: string): NodeChannels {
    const { config, interNodeChannels, metadata } = this.#options;
    const { current } = config;
    const purpose = {
      clientId: `__remote_log_metadata_client_${current.nodeId}_${role}`,
      maxInFlight: MAX_IN_FLIGHT,
      requestTimeoutMs: current.get('request.timeout.ms'),
      reconnect: RECONNECT,
    };
    const listenerName = current.listeners.interBroker.name;
    return interNodeChannels.channels(purpose, (id) =>
      metadata.newestImage.cluster.brokers.get(id)?.listeners.get(listenerName),
    );
  }
}

/**
 * Applies `remote.log.index.file.cache.ttl.ms` to the index cache. In JVM Kafka this cache is on disk. Here it is in
 * memory, so the setting may lower the time for which indexes are cached, but never raise it.
 */
function withIndexRetention(settings: StoreSettings, config: BrokerConfig): StoreSettings {
  const { caches } = settings;
  const ttlMs = config.get('remote.log.index.file.cache.ttl.ms');
  const indexRetentionMs = ttlMs < 0 ? caches.indexRetentionMs : Math.min(caches.indexRetentionMs, ttlMs);
  return { ...settings, caches: { ...caches, indexRetentionMs } };
}

function newQuotas(config: BrokerConfig): Readonly<Record<'copy' | 'fetch', ReplicationQuota>> {
  const quota = (count: number, seconds: number) =>
    new ReplicationQuota(config.nodeId, { count, sizeMs: seconds * 1000 });
  return {
    copy: quota(
      config.get('remote.log.manager.copy.quota.window.num'),
      config.get('remote.log.manager.copy.quota.window.size.seconds'),
    ),
    fetch: quota(
      config.get('remote.log.manager.fetch.quota.window.num'),
      config.get('remote.log.manager.fetch.quota.window.size.seconds'),
    ),
  };
}
