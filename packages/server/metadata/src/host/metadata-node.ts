/**
 * The metadata of one node: connects its replica of the metadata log with the state, the controller and the publishers.
 *
 * 1. The `Controller` turns requests into records, and appends them to the `RaftNode`.
 * 2. The `RaftNode` delivers committed batches to the `ControllerState`.
 * 3. The resulting changes go to the publishers and the `SnapshotGenerator`.
 *
 * All of this runs on one event loop. Source: kafka.server.SharedServer, kafka.server.ControllerServer,
 * org.apache.kafka.image.loader.MetadataLoader.
 */
import { type Clock, type Logger, type Random, StateError, type Steps, type Uuid } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import {
  type CommittedBatch,
  DEFAULT_RETENTION,
  type LeaderAndEpoch,
  type QuorumConfig,
  type QuorumView,
  type RaftApiKey,
  type RaftApis,
  type RaftListener,
  type RaftLog,
  RaftNode,
  type RaftTransport,
  type RequestContext,
  type RetentionLimits,
  type SnapshotContents,
  VoterSet,
} from '@skarab/raft';
import type { Storage } from '@skarab/storage';
import type { BootstrapMetadata } from '../core/bootstrap/bootstrap-metadata.ts';
import type { BrokerIdAndEpoch } from '../core/controller/broker-heartbeats.ts';
import type { ConfigSchema } from '../core/controller/config-schema.ts';
import { ControllerState } from '../core/controller/controller-state.ts';
import { Deciders } from '../core/controller/deciders.ts';
import { failure } from '../core/controller/decision.ts';
import type { DelegationTokenSettings } from '../core/controller/delegation-token-control.ts';
import type { TopicDefaults } from '../core/controller/topic-creation.ts';
import { supportedFeatureRanges } from '../core/feature/feature.ts';
import { METADATA_VERSION_FEATURE } from '../core/feature/metadata-version.ts';
import { unsupportedLevel, type VersionRange } from '../core/feature/version-range.ts';
import type { MetadataImage } from '../core/image/metadata-image.ts';
import type { MetadataPublisher } from '../core/publisher.ts';
import type { MutationUsage } from '../core/quota/mutation-quotas.ts';
import type { MetadataRecord } from '../core/record/metadata-record.ts';
import { decodeMetadataRecord } from '../core/record/serde.ts';
import type { RegisteredEndpoint } from '../core/registration/endpoint.ts';
import type { MetadataUpdate } from '../core/state-machine.ts';
import { Controller, type ControllerTimes } from './controller.ts';
import type { ControllerApi } from './controller-api.ts';
import { ControllerRegistrar } from './controller-registration.ts';
import { Publishers } from './publishers.ts';
import { SnapshotGenerator, type SnapshotLimits } from './snapshot-generator.ts';

/** A voter of `controller.quorum.voters`. */
interface StaticVoter {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

/** Address of a voter's controller listener. */
export interface VoterAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export interface MetadataNodeOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  /** ID of the directory that contains the metadata log, from its `meta.properties`. */
  readonly directoryId: Uuid;
  /** False for a node with only the broker role, which is an observer of the quorum. Default true. */
  readonly isController?: boolean;
  /** The advertised controller listeners with their bound ports; voters use the first one. Empty for a broker. */
  readonly endpoints: readonly RegisteredEndpoint[];
  /**
   * The name of the controller listener that voters use. Defaults to the name of the first entry in `endpoints`, so it
   * is required if `endpoints` is empty.
   */
  readonly controllerListener?: string;
  /** `controller.quorum.voters`; empty for a dynamic quorum. */
  readonly staticVoters: readonly StaticVoter[];
  /** `controller.quorum.bootstrap.servers`. */
  readonly bootstrapServers?: readonly { readonly host: string; readonly port: number }[];
  /** Other `controller.quorum.*` configurations. */
  readonly quorum?: Partial<QuorumConfig>;
  /** `controller.quorum.append.linger.ms`; default 0, one fsync per event-loop turn. */
  readonly appendLingerMs?: number;
  /** Sends raft requests to other nodes. A node without peers needs none. */
  readonly transport?: RaftTransport;
  /** How long the raft leader may take to hand over its leadership when the node stops. */
  readonly shutdownTimeoutMs?: number;
  readonly log: RaftLog;
  readonly storage: Storage;
  /** The directory of the metadata log, `…/__cluster_metadata-0`. */
  readonly directory: string;
  /** Null if the directory has none. The node then fails if it becomes the first leader of a new cluster. */
  readonly bootstrap: BootstrapMetadata | null;
  readonly configSchema: ConfigSchema;
  /** Content of the node's properties file. */
  readonly staticConfig: ReadonlyMap<string, string>;
  /** `num.partitions` and `default.replication.factor`. */
  readonly topicDefaults: TopicDefaults;
  /** `delete.topic.enable`. */
  readonly isTopicDeletionEnabled: boolean;
  /** `delegation.token.*`; by default delegation tokens are disabled. */
  readonly delegationTokens?: DelegationTokenSettings;
  /** `unstable.feature.versions.enable`. */
  readonly areUnstableFeaturesEnabled?: boolean;
  readonly times?: Partial<ControllerTimes>;
  /** `controller.quota.window.num` × `controller.quota.window.size.seconds`. */
  readonly mutationBurstSeconds?: number;
  readonly snapshots?: Partial<SnapshotLimits>;
  readonly retention?: Partial<RetentionLimits>;
  /** How long the files of deleted snapshots stay on disk, so that other nodes can finish fetching them. */
  readonly fileDeleteDelayMs?: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called once after a fatal error: the metadata log failed, or contains records that this node can't apply. */
  readonly onFault: (error: Error) => void;
}

const DEFAULT_TIMES: ControllerTimes = {
  brokerSessionTimeoutMs: 9000,
  maxIdleIntervalMs: 500,
  leaderImbalanceCheckIntervalMs: 300_000,
  uncleanElectionCheckIntervalMs: 300_000,
  tokenExpiryCheckIntervalMs: 3_600_000,
};
const NO_TOKENS: DelegationTokenSettings = { hmac: null, maxLifetimeMs: 604_800_000, expiryTimeMs: 86_400_000 };
const DEFAULT_MUTATION_BURST_SECONDS = 11;
const DEFAULT_SNAPSHOTS: SnapshotLimits = { maxBytes: 20 * 1024 * 1024, maxIntervalMs: 3_600_000 };
const FILE_DELETE_DELAY_MS = 60_000;
/** Records to decode before yielding to the event loop. */
const RECORDS_PER_TURN = 500;

export class MetadataNode implements RaftListener {
  readonly #options: MetadataNodeOptions;
  readonly #state: ControllerState;
  readonly #raft: RaftNode;
  readonly #controller: Controller;
  readonly #publishers: Publishers;
  readonly #snapshots: SnapshotGenerator;
  readonly #registrar: ControllerRegistrar;
  readonly #supportedFeatures: ReadonlyMap<string, VersionRange>;
  /** True once the whole metadata log is loaded. Publishers and snapshots start only then. */
  #isLoaded = false;
  /** The published image includes everything before this offset. */
  #publishedOffset = 0;
  #waiting: { readonly offset: number; readonly resolve: (image: MetadataImage) => void }[] = [];
  #loadedBytes = 0;
  #fault: Error | null = null;

  constructor(options: MetadataNodeOptions) {
    const { clock, logger, random, nodeId } = options;
    this.#options = options;
    const times = { ...DEFAULT_TIMES, ...options.times };
    this.#state = new ControllerState(times.brokerSessionTimeoutMs);
    this.#raft = this.#createRaft();
    const supportedFeatures = supportedFeatureRanges(options.areUnstableFeaturesEnabled);
    this.#supportedFeatures = supportedFeatures;

    this.#controller = new Controller({
      nodeId,
      state: this.#state,
      deciders: this.#createDeciders(supportedFeatures),
      raft: this.#raft,
      bootstrap: options.bootstrap,
      times,
      mutationBurstSeconds: options.mutationBurstSeconds ?? DEFAULT_MUTATION_BURST_SECONDS,
      random,
      clock,
      logger: logger.child({ component: 'controller' }),
    });

    this.#publishers = new Publishers(logger);
    const limits = { ...DEFAULT_SNAPSHOTS, ...options.snapshots };
    this.#snapshots = new SnapshotGenerator(limits, (id, ms) => this.#raft.createSnapshot(id, ms), clock, logger);

    const { endpoints } = options;
    this.#registrar = new ControllerRegistrar({
      nodeId,
      endpoints,
      supportedFeatures,
      clock,
      random,
      logger,
    });
  }

  /** The usage of the mutation quotas, as measured while this node's controller was active. */
  get mutationUsage(): Iterable<MutationUsage> {
    return this.#controller.mutationUsage();
  }

  /** The controller of this node; rejects with NOT_CONTROLLER while it is not active. */
  get controller(): ControllerApi {
    return this.#controller;
  }

  /** The newest published image. */
  get image(): MetadataImage {
    return this.#publishers.image;
  }

  /**
   * Resolves with the first published image that includes all records before `offset`. In a new cluster, it also waits
   * until the bootstrap records have been applied.
   */
  committedImage(offset: number): Promise<MetadataImage> {
    return new Promise((resolve) => {
      this.#waiting.push({ offset, resolve });
      this.#resolveWaiting();
    });
  }

  /** Finalized `kraft.version`, which is not part of the image. */
  get kraftVersion(): number {
    return this.#raft.kraftVersion;
  }

  /** This node's replica of the metadata log, for metrics. */
  get quorum(): QuorumView {
    return this.#raft;
  }

  get leader(): LeaderAndEpoch {
    return this.#raft.leader;
  }

  /** The active controller and its address; undefined if either is unknown. */
  get activeController(): VoterAddress | undefined {
    const { leaderId } = this.#raft.leader;
    return leaderId === null ? undefined : this.#addressOf(leaderId);
  }

  /** IDs of the voters in the newest voter set, committed or not. */
  get voterIds(): readonly number[] {
    return this.#raft.voters.ids;
  }

  /** Addresses of the voters, except unknown ones. */
  get voterAddresses(): VoterAddress[] {
    return this.voterIds.map((id) => this.#addressOf(id)).filter((address) => address !== undefined);
  }

  /** Offset up to which the metadata log is committed; 0 before the start. */
  get highWatermark(): number {
    return this.#raft.highWatermark ?? 0;
  }

  get logEndOffset(): number {
    return this.#raft.logEndOffset;
  }

  /**
   * Handles a raft request from another node; see `RaftNode.handle`. Requests wait until `start` has loaded the log.
   */
  handleRaft<K extends RaftApiKey>(
    apiKey: K,
    message: RaftApis[K]['request'],
    context: RequestContext,
  ): Promise<RaftApis[K]['response']> {
    return this.#raft.handle(apiKey, message, context);
  }

  /** See `Controller.unconfirmedBrokers`. */
  get unconfirmedBrokers(): readonly BrokerIdAndEpoch[] | null {
    return this.#controller.unconfirmedBrokers;
  }

  /** See `Controller.lastContactMs`. */
  lastContactMs(broker: BrokerIdAndEpoch): number | undefined {
    return this.#controller.lastContactMs(broker);
  }

  /** See `Controller.suspect`. */
  suspect(broker: BrokerIdAndEpoch): void {
    this.#controller.suspect(broker);
  }

  /** See `Controller.endSession`; has no effect while another node is the active controller. */
  endSession(broker: BrokerIdAndEpoch): void {
    this.#controller.endSession(broker);
  }

  /** Adds a publisher, which receives all committed metadata and then every change. */
  install(publisher: MetadataPublisher): void {
    this.#publishers.install(publisher);
  }

  remove(publisher: MetadataPublisher): void {
    this.#publishers.remove(publisher);
  }

  /**
   * Loads the log and joins the quorum. Resolves once everything committed is applied and the leader is known. A
   * controller node registers itself through `activeController`, which defaults to the node's own controller.
   *
   * @throws CorruptDataError
   * @throws StateError
   * @throws StorageError
   */
  async start(activeController: Pick<ControllerApi, 'registerController'> = this.#controller): Promise<void> {
    if (this.#options.isController !== false) this.#registrar.start(activeController);
    await this.#raft.start();
    if (this.#fault !== null) throw this.#fault;
  }

  /**
   * Stops the node. Pending records are committed first, if enough voters are still running to form a quorum.
   *
   * @throws StorageError if a file operation fails. The node is stopped even then.
   */
  async close(isQuorumPossible?: () => Promise<boolean>): Promise<void> {
    this.#registrar.stop();
    await this.#snapshots.stop();
    this.#controller.stopTasks();
    try {
      await this.#raft.close(isQuorumPossible);
    } finally {
      this.#controller.close();
    }
  }

  // The first offset that has not been applied. This getter and the following methods implement `RaftListener`.

  get nextOffset(): number {
    return this.#state.stableImage.provenance.lastContainedOffset + 1;
  }

  *handleSnapshot({ id, lastContainedLogTimestampMs, batches }: SnapshotContents): Steps<void> {
    if (this.#fault !== null) return;
    try {
      const update = yield* this.#state.loadSnapshot(recordsOf(batches), {
        lastContainedOffset: id.offset - 1,
        lastContainedEpoch: id.epoch,
        lastContainedLogTimeMs: lastContainedLogTimestampMs,
        isOffsetBatchAligned: true,
      });
      if (this.#isLoaded) this.#publish(update);
    } catch (error) {
      this.#onFault(error);
    }
  }

  /** Code path: metadata-record, step 6 — decodes committed batches and applies them to the image. */
  *handleBatches(batches: readonly CommittedBatch[]): Steps<void> {
    if (this.#fault !== null) return;
    try {
      for (const { values, ...batch } of batches) {
        this.#state.apply({ ...batch, records: yield* decodeInSteps(values) });
        if (this.#isLoaded) continue;
        this.#state.commitTo(batch.lastOffset);
        this.#loadedBytes += batch.sizeInBytes;
      }
    } catch (error) {
      this.#onFault(error);
    }
  }

  /** Code path: metadata-record, step 7 — publishes the new image with the delta that led to it. */
  handleHighWatermark(offset: number): void {
    this.#guard(() => {
      for (const update of this.#state.commitTo(offset - 1)) this.#publish(update);
      if (!this.#isLoaded) this.#onLoaded();
      this.#publishedOffset = offset;
      this.#resolveWaiting();
      this.#controller.onCommitted(this.#state.stableImage.provenance.lastContainedOffset);
    });
  }

  handleLeaderChange(leader: LeaderAndEpoch): void {
    this.#guard(() => {
      if (leader.leaderId === this.#options.nodeId) this.#controller.claim(leader.epoch);
      else this.#controller.renounce(leader.leaderId);
      this.#publishers.publishLeader(leader);
      this.#registrar.onImage(this.image);
    });
  }

  #addressOf(nodeId: number): VoterAddress | undefined {
    const { controllerListener, endpoints } = this.#options;
    const listener = controllerListener ?? endpoints[0]?.name;
    const endpoint = this.#raft.voters.get(nodeId)?.endpoints.find(({ name }) => name === listener);
    return endpoint === undefined ? undefined : { nodeId, host: endpoint.host, port: endpoint.port };
  }

  #resolveWaiting(): void {
    const { image } = this;
    // The image is empty until the bootstrap records have been applied.
    if (image.features.metadataVersion === null) return;
    this.#waiting = this.#waiting.filter(({ offset, resolve }) => {
      const isReached = offset <= this.#publishedOffset;
      if (isReached) resolve(image);
      return !isReached;
    });
  }

  #onLoaded(): void {
    this.#isLoaded = true;
    const { stableImage } = this.#state;
    this.#checkFeatures(stableImage);
    this.#publishers.begin(stableImage);
    this.#snapshots.onProgress(stableImage, this.#loadedBytes);
  }

  /**
   * A controller that joins a cluster with unsupported features could become active and ignore them. A broker needs no
   * such check, because the active controller rejects its registration.
   */
  #checkFeatures({ features: { finalizedVersions, metadataVersion } }: MetadataImage): void {
    if (this.#options.isController === false || metadataVersion === null) return;
    for (const [name, level] of [...finalizedVersions, [METADATA_VERSION_FEATURE, metadataVersion] as const]) {
      const problem = unsupportedLevel(this.#supportedFeatures, name, level);
      if (problem !== null) throw new StateError(`${problem} in the cluster's metadata: upgrade this controller`);
    }
  }

  #publish(update: MetadataUpdate): void {
    if (update.delta.features !== null) this.#checkFeatures(update.image);
    this.#publishers.publish(update);
    this.#registrar.onImage(update.image);
    if (update.kind === 'snapshot') this.#snapshots.onSnapshotLoaded();
    else this.#snapshots.onProgress(update.image, update.sizeInBytes);
  }

  /**
   * Runs an action, and treats any error as fatal. After an error, this node's metadata may differ from that of the
   * other nodes, and a node must not decide or serve with such metadata.
   */
  #guard(action: () => void): void {
    if (this.#fault !== null) return;
    try {
      action();
    } catch (error) {
      this.#onFault(error);
    }
  }

  #onFault(error: unknown): void {
    this.#fault = error instanceof Error ? error : new StateError(String(error));
    this.#options.logger.error({ error }, 'cannot apply metadata');
    this.#controller.close();
    this.#options.onFault(this.#fault);
  }

  #createRaft(): RaftNode {
    const { endpoints, staticVoters, isController = true, logger, onFault } = this.#options;
    const listenerName = this.#options.controllerListener ?? endpoints[0]?.name ?? '';

    return new RaftNode(
      {
        ...this.#options,
        endpoints: endpoints.map(({ name, host, port }) => ({ name, host, port })),
        listenerName,
        staticVoters: VoterSet.static(listenerName, staticVoters),
        canBecomeVoter: isController,
        retention: { ...DEFAULT_RETENTION, ...this.#options.retention },
        fileDeleteDelayMs: this.#options.fileDeleteDelayMs ?? FILE_DELETE_DELAY_MS,
        logger: logger.child({ component: 'raft' }),
        onFault: (error) => {
          this.#controller.close();
          onFault(error);
        },
      },
      this,
    );
  }

  #createDeciders(supported: ReturnType<typeof supportedFeatureRanges>): Deciders {
    const { nodeId, clusterId, configSchema, staticConfig, topicDefaults, isTopicDeletionEnabled, random } =
      this.#options;
    const raft = this.#raft;

    return new Deciders(this.#state, {
      clusterId,
      configuration: { nodeId, schema: configSchema, staticConfig },
      quorum: {
        nodeId,
        supported,
        get quorumNodeIds() {
          return raft.voters.ids;
        },
      },
      kraftVersion: {
        get current() {
          return raft.kraftVersion;
        },
        upgrade: (version, validateOnly) => {
          const reason = raft.upgradeKraftVersion(version, validateOnly);
          return reason === null ? null : failure(ErrorCode.INVALID_UPDATE_VERSION, reason);
        },
      },
      topicDefaults,
      isTopicDeletionEnabled,
      delegationTokens: this.#options.delegationTokens ?? NO_TOKENS,
      random,
    });
  }
}

function* decodeInSteps(values: readonly Uint8Array[]): Steps<MetadataRecord[]> {
  const records: MetadataRecord[] = [];
  for (const value of values) {
    if (records.length > 0 && records.length % RECORDS_PER_TURN === 0) yield;
    records.push(decodeMetadataRecord(value));
  }
  return records;
}

function* recordsOf(batches: Iterable<CommittedBatch>): Generator<MetadataRecord> {
  for (const { values } of batches) {
    for (const value of values) yield decodeMetadataRecord(value);
  }
}
