/**
 * Creates the components that manage a broker's replicas. They fetch from leaders, propose ISR changes and move
 * replicas between log directories.
 */
import type { Clock, Logger } from '@skarab/base';
import type { BrokerConfig, DynamicBrokerConfig, TopicConfig } from '@skarab/config';
import type { Address } from '@skarab/connections';
import type { LogListener, LogManager, PartitionLog, TopicPartition } from '@skarab/log';
import { type ControllerApi, LOST_DIRECTORY } from '@skarab/metadata';
import type { FrameMemory } from '@skarab/protocol';
import type { BrokerRequests } from '../controller/broker-requests.ts';
import { FetcherHost } from '../fetcher/fetcher-host.ts';
import { FetcherManager } from '../fetcher/fetcher-manager.ts';
import type { BrokerLifecycle } from '../lifecycle/broker-lifecycle.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { DamagedReplica } from '../repair/damaged-replica.ts';
import { RepairPeers } from '../repair/repair-peers.ts';
import { ReplicaRepair } from '../repair/replica-repair.ts';
import { AlterPartitionManager } from '../replica/alter-partition-manager.ts';
import { DirectoryAssignments } from '../replica/directory-assignments.ts';
import { DirectoryMover } from '../replica/directory-mover.ts';
import { ReplicaManager } from '../replica/replica-manager.ts';
import { ReplicaSet } from '../replica/replica-set.ts';
import type { IsrUpdate, ReplicationEnvironment } from '../replica/replication-environment.ts';
import { ReplicationQuota, type ReplicationQuotas } from '../replica/replication-quota.ts';
import type { NodeTls } from '../security/node-tls.ts';
import type { InterNodeChannels } from './inter-node-channels.ts';
import { socketBufferBytes } from './socket-buffer-sizes.ts';

interface BrokerReplicationOptions {
  readonly config: DynamicBrokerConfig;
  readonly metadata: MetadataCache;
  readonly logs: LogManager;
  readonly topicConfig: (topic: string) => TopicConfig;
  readonly damaged: readonly DamagedReplica[];
  /** Called when repaired replicas have come online. */
  readonly onReplicasChanged: () => void;
  readonly controller: ControllerApi;
  readonly requests: BrokerRequests;
  readonly lifecycle: BrokerLifecycle;
  readonly interNodeChannels: InterNodeChannels;
  readonly tls: NodeTls;
  readonly remote: ReplicationEnvironment['remote'];
  /** The memory that holds fetch responses from leaders. */
  readonly frameMemory: FrameMemory;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A fetcher's connection has at most one Fetch request and one offset lookup in flight. */
const MAX_IN_FLIGHT = 2;
/** The first AlterPartition version in which proposed ISRs contain broker epochs (KIP-903). */
const ALTER_PARTITION_VERSION = 3;
/** A broker that hangs delays the next attempt of all repairs by this long. */
const REPAIR_TIMEOUT_MS = 10_000;

export class BrokerReplication implements LogListener {
  readonly replicas = new ReplicaSet();
  readonly manager: ReplicaManager;
  readonly repair: ReplicaRepair;
  readonly quotas: ReplicationQuotas;
  readonly mover: DirectoryMover;
  /** Counts the ISR expansions, the ISR shrinks and the failed ISR updates. */
  readonly isrUpdates: Record<IsrUpdate, number> = { expanded: 0, shrunk: 0, failed: 0 };
  readonly #options: BrokerReplicationOptions;
  readonly #assignments: DirectoryAssignments;
  readonly #fetchers: FetcherManager;
  readonly #proposals: AlterPartitionManager;

  constructor(options: BrokerReplicationOptions) {
    const { config, logs, controller, requests, lifecycle, clock, logger } = options;
    const { nodeId } = config.current;
    this.#options = options;
    this.quotas = newQuotas(config.current);
    this.#setRates();

    const brokerEpoch = (): number => lifecycle.brokerEpoch;
    const assignments = new DirectoryAssignments({
      brokerId: nodeId,
      brokerEpoch,
      send: (request) => requests.assignReplicasToDirs(request),
      clock,
      logger,
    });

    const mover = new DirectoryMover({
      logs,
      quota: this.quotas.alterLogDirs,
      backoffMs: () => config.current.get('replica.fetch.backoff.ms'),
      clock,
      logger,
      assign: (partition, directory, onAssigned) => assignments.assign(partition, directory, onAssigned),
    });
    this.#assignments = assignments;
    this.mover = mover;

    this.#proposals = new AlterPartitionManager({
      nodeId,
      brokerEpoch,
      send: (request) => controller.alterPartition({ requestVersion: ALTER_PARTITION_VERSION }, request),
      clock,
      logger,
    });

    this.#fetchers = new FetcherManager({
      fetcherCount: () => config.current.get('num.replica.fetchers'),
      createFetcher: (leaderId, fetcherId) => this.#createFetcher(leaderId, fetcherId),
    });

    this.repair = this.#createRepair();
    this.manager = new ReplicaManager({
      nodeId,
      repair: this.repair,
      environment: this.#environment(),
      fetchers: this.#fetchers,
      isShuttingDown: () => lifecycle.state === 'shuttingDown',
      quotas: this.quotas,
      replicas: this.replicas,
      logs,
      configFor: options.topicConfig,
      onDirectoryChosen: (partition, directory) => assignments.assign(partition, directory),
      onFutureFound: (partition, future) => mover.resume(partition, future),
      clock,
      logger,
    });
  }

  /** The largest lag of a followed partition behind its leader's high watermark, in offsets. */
  get maxLag(): number {
    return this.#fetchers.maxLag;
  }

  /** See `FetcherManager.minFetchRate`. */
  get minFetchRate(): number {
    return this.#fetchers.minFetchRate;
  }

  /** Starts checking periodically for lagging followers, and repairing damaged replicas. */
  start(): void {
    this.manager.start();
    this.repair.start();
  }

  /** Stops fetching from leaders and proposing ISR changes. */
  stop(): void {
    this.manager.stop();
    this.repair.stop();
    this.#fetchers.stop();
    this.#proposals.stop();
  }

  /** Stops moving replicas between log directories. Resolves once their logs are no longer used. */
  async stopMoves(): Promise<void> {
    await this.mover.stop();
    this.#assignments.stop();
  }

  onAppended(log: PartitionLog): void {
    const { topic, partition: index } = log.topicPartition;
    const partition = this.replicas.get(topic, index);
    if (partition?.log !== log) return;
    partition.onWritten();
    if (!partition.isLeader) this.#fetchers.onLogChanged(partition);
  }

  onTrimmed({ topic, partition: index }: TopicPartition): void {
    const partition = this.replicas.get(topic, index);
    if (partition === undefined) return;
    partition.watchers.onChanged();
    this.#fetchers.onLogChanged(partition);
  }

  /** Applies changed dynamic configurations of the broker. */
  onConfigChanged(changed: ReadonlySet<string>): void {
    if (changed.has('num.replica.fetchers')) this.#fetchers.rearrange();
    this.#setRates();
  }

  #setRates(): void {
    const { current } = this.#options.config;
    this.quotas.leader.setRate(Number(current.get('leader.replication.throttled.rate')));
    this.quotas.follower.setRate(Number(current.get('follower.replication.throttled.rate')));
    this.quotas.alterLogDirs.setRate(Number(current.get('replica.alter.log.dirs.io.max.bytes.per.second')));
  }

  #environment(): ReplicationEnvironment {
    const { config, logs, metadata, lifecycle, clock } = this.#options;

    return {
      nodeId: config.current.nodeId,
      remote: this.#options.remote,
      brokerEpoch: () => lifecycle.brokerEpoch,
      aliveBrokerEpoch: (brokerId) => {
        const broker = metadata.newestImage.cluster.brokers.get(brokerId);
        return broker === undefined || broker.fenced ? undefined : broker.epoch;
      },
      isShuttingDown: (brokerId) => metadata.newestImage.cluster.brokers.get(brokerId)?.inControlledShutdown === true,
      lagTimeMaxMs: () => config.current.get('replica.lag.time.max.ms'),
      monotonicMs: () => clock.monotonicMs(),
      persistLogStart: (topicPartition) => logs.persistLogStart(topicPartition),
      proposeIsr: (proposal, onResult) => this.#proposals.submit(proposal, onResult),
      onIsrUpdate: (update) => {
        this.isrUpdates[update]++;
      },
    };
  }

  #createRepair(): ReplicaRepair {
    const { config, interNodeChannels, controller, topicConfig, logger } = this.#options;
    const { nodeId } = config.current;
    const purpose = {
      clientId: `broker-${nodeId}-repair`,
      maxInFlight: MAX_IN_FLIGHT,
      reconnect: { initialMs: 0, maxMs: 0 },
      requestTimeoutMs: REPAIR_TIMEOUT_MS,
    };
    const channels = interNodeChannels.channels(purpose, (brokerId) => this.#addressOf(brokerId));

    return new ReplicaRepair({
      ...this.#options,
      environment: this.#environment(),
      replicas: this.replicas,
      peers: new RepairPeers(nodeId, channels, controller, logger),
      configFor: topicConfig,
      reportAsLost: ({ topicId, partition }) => this.#assignments.assign({ topicId, index: partition }, LOST_DIRECTORY),
      onRepaired: (replica) => this.manager.apply(replica),
    });
  }

  #createFetcher(leaderId: number, fetcherId: number): FetcherHost {
    const { config, logs, lifecycle, clock, interNodeChannels, frameMemory, logger } = this.#options;
    const { current } = config;
    const requestTimeoutMs = current.get('replica.socket.timeout.ms');

    const purpose = {
      clientId: `broker-${current.nodeId}-fetcher-${fetcherId}`,
      maxInFlight: MAX_IN_FLIGHT,
      // No reconnect backoff is needed, because fetchers wait for replica.fetch.backoff.ms after a failure.
      reconnect: { initialMs: 0, maxMs: 0 },
      requestTimeoutMs,
      frameMemory,
      dialer: this.#options.tls.bulkDialerTo(current.listeners.interBroker.name, {
        receiveBytes: socketBufferBytes(current, 'replica.socket.receive.buffer.bytes'),
      }),
    };
    const channel = interNodeChannels.channelTo(purpose, leaderId, () => this.#addressOf(leaderId));

    return new FetcherHost({
      nodeId: current.nodeId,
      brokerEpoch: () => lifecycle.brokerEpoch,
      channel,
      maxWaitMs: current.get('replica.fetch.wait.max.ms'),
      minBytes: current.get('replica.fetch.min.bytes'),
      maxBytes: current.get('replica.fetch.response.max.bytes'),
      requestTimeoutMs,
      maxPartitionBytes: () => config.current.get('replica.fetch.max.bytes'),
      backoffMs: () => config.current.get('replica.fetch.backoff.ms'),
      skipsTiered: () => config.current.get('follower.fetch.last.tiered.offset.enable'),
      quota: this.quotas.follower,
      flushStaged: () => logs.host.writer.flushStaged(),
      clock,
      logger: logger.child({ component: 'fetcher', leader: leaderId }),
    });
  }

  /** Returns the address of a broker even if it is fenced, because a fenced broker may just be restarting. */
  #addressOf(brokerId: number): Address | undefined {
    const { config, metadata } = this.#options;
    return metadata.newestImage.cluster.brokers.get(brokerId)?.listeners.get(config.current.listeners.interBroker.name);
  }
}

function newQuotas(config: BrokerConfig): ReplicationQuotas {
  const { nodeId } = config;
  const windows = {
    count: config.get('replication.quota.window.num'),
    sizeMs: config.get('replication.quota.window.size.seconds') * 1000,
  };
  const moveWindows = {
    count: config.get('alter.log.dirs.replication.quota.window.num'),
    sizeMs: config.get('alter.log.dirs.replication.quota.window.size.seconds') * 1000,
  };
  return {
    leader: new ReplicationQuota(nodeId, windows),
    follower: new ReplicationQuota(nodeId, windows),
    alterLogDirs: new ReplicationQuota(nodeId, moveWindows),
  };
}
