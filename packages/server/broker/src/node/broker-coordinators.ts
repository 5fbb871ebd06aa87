/**
 * Creates the group, transaction and share coordinators of a broker, and connects them to its replicas and to other
 * brokers.
 */
import type { Clock, Logger, Random } from '@skarab/base';
import type { DynamicBrokerConfig } from '@skarab/config';
import { MAX_BATCH_ITEMS, type NodeChannels } from '@skarab/connections';
import {
  GroupCoordinator,
  newTransactionCoordinatorConfig,
  ShareCoordinator,
  shareCoordinatorConfigFrom,
  type TopicPartition,
  TransactionCoordinator,
} from '@skarab/coordinator';
import type { MetadataDelta, MetadataImage } from '@skarab/metadata';
import { compressionTypeOf } from '@skarab/records';
import type { BrokerRequests } from '../controller/broker-requests.ts';
import type { ProducerIds } from '../controller/producer-ids.ts';
import { buildClusterChange, buildClusterImage } from '../coordinator/cluster-image.ts';
import type { CoordinatorDriver } from '../coordinator/coordinator-driver.ts';
import { buildGroupCoordinatorConfig, createGroupConfigs } from '../coordinator/group-configs.ts';
import { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { LocalMarkers } from '../coordinator/local-markers.ts';
import { MarkerSender } from '../coordinator/marker-sender.ts';
import { remoteMarkers } from '../coordinator/remote-markers.ts';
import { remoteTransactions } from '../coordinator/remote-transactions.ts';
import { ReplicaCoordinatorLog } from '../coordinator/replica-coordinator-log.ts';
import { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import { TransactionCoordinatorHost } from '../coordinator/transaction-coordinator-host.ts';
import type { TransactionMarkers } from '../coordinator/transaction-markers.ts';
import { TransactionVerification } from '../coordinator/transaction-verification.ts';
import type { AutoTopicCreation } from '../metadata/auto-topic-creation.ts';
import {
  CONSUMER_OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Purgatory } from '../replica/purgatory.ts';
import type { PartitionListener, ReplicaManager } from '../replica/replica-manager.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { BATCHES_PER_BROKER, DeadLetterQueues } from '../share/dead-letters/dead-letter-queues.ts';
import { DeadLetterTopics } from '../share/dead-letters/dead-letter-topics.ts';
import { EndOffsets } from '../share/end-offsets.ts';
import { remoteShareState } from '../share/remote-share-state.ts';
import { ShareConsumers } from '../share/share-consumers.ts';
import { shareGroupSettings, shareVersionOf } from '../share/share-group-settings.ts';
import { SharePartitionManager } from '../share/share-partition-manager.ts';
import { SharePersister } from '../share/share-persister.ts';
import type { InterNodeChannels } from './inter-node-channels.ts';

interface CoordinatorDependencies {
  readonly config: DynamicBrokerConfig;
  readonly metadata: MetadataCache;
  /** Returns the latest metadata, even if it is not visible to clients yet. */
  readonly newestImage: () => MetadataImage;
  readonly replicas: ReplicaSet;
  readonly replicaManager: ReplicaManager;
  readonly purgatory: Purgatory;
  readonly producerIds: ProducerIds;
  readonly requests: BrokerRequests;
  readonly autoTopicCreation: AutoTopicCreation;
  /** Creates the connections to other brokers. */
  readonly interNodeChannels: InterNodeChannels;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const TRANSACTION_VERSION_FEATURE = 'transaction.version';
/** The reconnect backoff is short, because callers also back off between requests. */
const RECONNECT = { initialMs: 50, maxMs: 50 };
/**
 * The maximum number of requests in flight to one share coordinator. A batch can need one request for each of its
 * groups, and there are five request types.
 */
const SHARE_STATE_REQUESTS_IN_FLIGHT = 5 * MAX_BATCH_ITEMS;

export class BrokerCoordinators {
  readonly groups: GroupCoordinatorHost;
  readonly transactions: TransactionCoordinatorHost;
  /** Writes transaction markers to the partitions that this broker leads. */
  readonly markers: TransactionMarkers;
  readonly verification: TransactionVerification;
  readonly shares: ShareCoordinatorHost;
  readonly shareConsumers: ShareConsumers;
  readonly sharePersister: SharePersister;
  readonly deadLetterQueues: DeadLetterQueues;
  /** Looks up the end offsets from which the lag of share groups is computed. */
  readonly endOffsets: EndOffsets;
  readonly #markerPeers: NodeChannels;
  readonly #verificationPeers: NodeChannels;
  readonly #sharePeers: NodeChannels;
  readonly #endOffsetPeers: NodeChannels;
  readonly #deadLetterPeers: NodeChannels;

  constructor(deps: CoordinatorDependencies) {
    this.#markerPeers = peersFor(deps, 'transaction-markers');
    this.#verificationPeers = peersFor(deps, 'transaction-verification');
    this.#sharePeers = peersFor(deps, 'share-state', SHARE_STATE_REQUESTS_IN_FLIGHT);
    this.#endOffsetPeers = peersFor(deps, 'end-offsets');
    this.#deadLetterPeers = peersFor(deps, 'dead-letters', BATCHES_PER_BROKER);
    this.deadLetterQueues = createDeadLetterQueues(deps, this.#deadLetterPeers);
    this.shares = createShares(deps);
    this.sharePersister = createPersister(deps, this.shares, this.#sharePeers);
    this.endOffsets = createEndOffsets(deps, this.#endOffsetPeers);
    this.groups = createGroups(deps, this.sharePersister);
    this.markers = this.#createMarkers(deps);
    this.transactions = this.#createTransactions(deps);
    this.verification = this.#createVerification(deps);
    this.shareConsumers = createShareConsumers(deps, this.sharePersister, this.deadLetterQueues);
    deps.replicaManager.listen(CONSUMER_OFFSETS_TOPIC, listenerOf(this.groups.driver));
    deps.replicaManager.listen(TRANSACTION_STATE_TOPIC, listenerOf(this.transactions.driver));
    deps.replicaManager.listen(SHARE_GROUP_STATE_TOPIC, listenerOf(this.shares.driver));
  }

  /** Called when an image has become visible to clients. */
  onPublished(image: MetadataImage, delta: MetadataDelta): void {
    this.groups.onMetadataUpdate(buildClusterImage(image), buildClusterChange(delta, image));
    this.shares.onFeatureChanged(hasShareGroups(image));
    this.shareConsumers.onFeatureChanged(hasShareGroups(image));
  }

  /** Deletes the offsets and share states of deleted topics. */
  onTopicsDeleted(topics: readonly { readonly id: string; readonly name: string }[]): void {
    this.groups.onTopicsDeleted(topics);
    this.shares.onTopicsDeleted(topics);
  }

  /** Completes all pending requests and stops the coordinators. */
  stop(): void {
    this.transactions.driver.stop();
    this.shareConsumers.partitions.removeAll();
    this.shares.driver.stop();
    this.groups.driver.stop();
    this.closePeers();
  }

  /** Closes the connections to other brokers. */
  closePeers(): void {
    this.#markerPeers.close();
    this.#verificationPeers.close();
    this.#sharePeers.close();
    this.#endOffsetPeers.close();
    this.#deadLetterPeers.close();
    this.deadLetterQueues.isClosed = true;
  }

  #createMarkers({ replicas, purgatory, config, clock }: CoordinatorDependencies): TransactionMarkers {
    return new LocalMarkers({
      replicas,
      endInOffsets: (partition, end) => this.groups.endTransaction(partition, end),
      purgatory,
      timeoutMs: () => config.current.get('request.timeout.ms'),
      clock,
    });
  }

  #createTransactions(deps: CoordinatorDependencies): TransactionCoordinatorHost {
    const { config, replicas, producerIds, metadata, newestImage, clock, logger } = deps;
    const { current } = config;
    const log = new ReplicaCoordinatorLog(
      TRANSACTION_STATE_TOPIC,
      replicas,
      clock,
      current.get('transaction.state.log.load.buffer.size'),
    );

    const transactions = new TransactionCoordinator({
      config: newTransactionCoordinatorConfig({
        idExpirationMs: current.get('transactional.id.expiration.ms'),
        maxTimeoutMs: current.get('transaction.max.timeout.ms'),
        abortTimedOutIntervalMs: current.get('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
        removeExpiredIntervalMs: current.get('transaction.remove.expired.transaction.cleanup.interval.ms'),
        isTwoPhaseCommitEnabled: current.get('transaction.two.phase.commit.enable'),
        writeTimeoutMs: current.get('request.timeout.ms'),
      }),
      partitionCount: () =>
        newestImage().topics.byName.get(TRANSACTION_STATE_TOPIC)?.partitions.length ??
        current.get('transaction.state.log.num.partitions'),
      maxBatchBytes: () => log.maxBatchBytes(),
      takeProducerId: () => producerIds.takeNow(),
      transactionVersion: () => metadata.image.features.finalizedVersions.get(TRANSACTION_VERSION_FEATURE) ?? 0,
      logger: logger.child({ component: 'transactions' }),
    });

    const markers = new MarkerSender({
      nodeId: current.nodeId,
      replicas,
      local: this.markers,
      remote: remoteMarkers(this.#markerPeers, logger),
      leaderOf: (at) => leaderOf(newestImage(), at),
    });
    return new TransactionCoordinatorHost({ transactions, log, markers, producerIds, clock, logger });
  }

  #createVerification({ config, replicas, metadata, clock, logger }: CoordinatorDependencies): TransactionVerification {
    return new TransactionVerification({
      nodeId: config.current.nodeId,
      remote: remoteTransactions(this.#verificationPeers, logger),
      replicas,
      metadata,
      transactions: this.transactions,
      isEnabled: () => config.current.get('transaction.partition.verification.enable'),
      retryBackoffMs: () => config.current.get('add.partitions.to.txn.retry.backoff.ms'),
      retryMaxMs: () =>
        Math.min(
          config.current.get('add.partitions.to.txn.retry.backoff.max.ms'),
          config.current.get('request.timeout.ms'),
        ),
      clock,
    });
  }
}

function createGroups(deps: CoordinatorDependencies, persister: SharePersister): GroupCoordinatorHost {
  const { config, replicas, newestImage, random, clock, logger } = deps;
  const log = new ReplicaCoordinatorLog(
    CONSUMER_OFFSETS_TOPIC,
    replicas,
    clock,
    config.current.get('offsets.load.buffer.size'),
  );

  return new GroupCoordinatorHost({
    groups: new GroupCoordinator({
      config: buildGroupCoordinatorConfig(config.current),
      groupConfigs: createGroupConfigs(config, newestImage),
      partitionCount: config.current.get('offsets.topic.num.partitions'),
      maxBatchBytes: () => log.maxBatchBytes(),
      random,
      logger: logger.child({ component: 'groups' }),
    }),
    log,
    compression: compressionTypeOf(config.current.get('offsets.topic.compression.codec')),
    initializeShareStates: (states) => persister.initializeAll(states),
    clock,
    logger,
  });
}

function createShares({ config, replicas, metadata, clock, logger }: CoordinatorDependencies): ShareCoordinatorHost {
  const { current } = config;
  const log = new ReplicaCoordinatorLog(
    SHARE_GROUP_STATE_TOPIC,
    replicas,
    clock,
    current.get('share.coordinator.load.buffer.size'),
  );

  const shares = new ShareCoordinator({
    config: shareCoordinatorConfigFrom((name) => {
      const value = current.values.raw(name);
      return typeof value === 'number' ? value : undefined;
    }),
    partitionCount: current.get('share.coordinator.state.topic.num.partitions'),
    maxBatchBytes: () => log.maxBatchBytes(),
    topics: { partitionCountOf: (topicId) => metadata.topicById(topicId)?.partitions.length ?? null },
    logger: logger.child({ component: 'share state' }),
  });
  const codec = current.get('share.coordinator.state.topic.compression.codec');

  return new ShareCoordinatorHost({
    shares,
    log,
    prune: (partition, offset) => log.deleteBefore(partition, offset),
    compression: compressionTypeOf(codec),
    clock,
    logger,
  });
}

function createPersister(
  { config, metadata, newestImage, autoTopicCreation, clock, logger }: CoordinatorDependencies,
  local: ShareCoordinatorHost,
  peers: NodeChannels,
): SharePersister {
  const ensureTopic = (): void => {
    if (metadata.topic(SHARE_GROUP_STATE_TOPIC) === undefined) autoTopicCreation.request([SHARE_GROUP_STATE_TOPIC]);
  };
  return new SharePersister({
    nodeId: config.current.nodeId,
    local,
    remote: remoteShareState(peers, logger),
    leaderOf: (partition) => leaderOf(newestImage(), { topic: SHARE_GROUP_STATE_TOPIC, partition }),
    ensureTopic,
    clock,
    logger,
  });
}

function createEndOffsets({ config, replicas, newestImage }: CoordinatorDependencies, peers: NodeChannels): EndOffsets {
  const { nodeId } = config.current;
  return new EndOffsets({ nodeId, replicas, peers, leaderOf: (at) => leaderOf(newestImage(), at) });
}

function createDeadLetterQueues(deps: CoordinatorDependencies, peers: NodeChannels): DeadLetterQueues {
  const { config, newestImage, requests, replicas, purgatory, clock, logger } = deps;
  const topics = new DeadLetterTopics({
    config,
    image: newestImage,
    leaderOf: (at) => leaderOf(newestImage(), at),
    createTopics: (request) => requests.createTopics(request, undefined),
    replicas,
    purgatory,
    peers,
  });
  return new DeadLetterQueues(topics, clock, logger.child({ component: 'dead letters' }));
}

function createShareConsumers(
  deps: CoordinatorDependencies,
  persister: SharePersister,
  deadLetterQueues: DeadLetterQueues,
): ShareConsumers {
  const { config, metadata, newestImage, replicas, purgatory, clock } = deps;
  return new ShareConsumers({
    partitions: new SharePartitionManager({
      replicas,
      settings: shareGroupSettings(config, newestImage),
      persister,
      deadLetterQueues,
      clock,
    }),
    metadata,
    purgatory,
    maxSessions: config.current.get('group.share.max.share.sessions'),
    maxBytes: () => config.current.get('fetch.max.bytes'),
    isEnabled: () => hasShareGroups(metadata.image),
  });
}

function hasShareGroups(image: MetadataImage): boolean {
  return shareVersionOf(image) >= 1;
}

function peersFor(
  { config, newestImage, interNodeChannels }: CoordinatorDependencies,
  name: string,
  maxInFlight = 1,
): NodeChannels {
  const { current } = config;
  const clientId = `${name}-${current.nodeId}`;
  const purpose = { clientId, maxInFlight, requestTimeoutMs: current.get('request.timeout.ms'), reconnect: RECONNECT };
  const listenerName = current.listeners.interBroker.name;
  return interNodeChannels.channels(purpose, (brokerId) =>
    newestImage().cluster.brokers.get(brokerId)?.listeners.get(listenerName),
  );
}

/**
 * Returns the leader of a partition; -1 if it has none or the leader is fenced, undefined if the partition does not
 * exist.
 */
function leaderOf(image: MetadataImage, { topic, partition }: TopicPartition): number | undefined {
  const leader = image.topics.byName.get(topic)?.partitions[partition]?.leader;
  const isUnavailable = leader !== undefined && image.cluster.brokers.get(leader)?.fenced !== false;
  return isUnavailable ? -1 : leader;
}

function listenerOf(
  driver: Pick<CoordinatorDriver<never>, 'onElected' | 'onResigned' | 'onCommitted'>,
): PartitionListener {
  return {
    onElected: (partition) => driver.onElected(partition.index, partition.leaderEpoch),
    onResigned: (partition) => driver.onResigned(partition.index, null),
    onHighWatermark: (partition) => driver.onCommitted(partition.index, partition.log.highWatermark),
  };
}
