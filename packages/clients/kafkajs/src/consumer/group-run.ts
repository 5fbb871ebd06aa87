/**
 * One run of a consumer, which lasts from joining the group until the consumer stops or crashes. A run owns the
 * underlying client, and tracks handlers, commits and paused partitions.
 */
import { partitionName, sleep } from '@skarab/base';
import type { Consumer, ConsumerOptions, GroupMetadata, OffsetToCommit, TopicPartition } from '@skarab/client';
import type { Cluster } from '../cluster.ts';
import type { LocalMember } from '../local-members.ts';
import type { Logger } from '../logger.ts';
import { backoffOptions } from '../retry.ts';
import { type Assigner, type ClientAssigner, createCustomAssignor } from './assigners.ts';
import type { ConsumerConfig, ConsumerRunConfig } from './consumer-config.ts';
import type { EmitConsumerEvent } from './consumer-events.ts';
import { type FirstOffsets, POSITION_LIMITS } from './first-offsets.ts';
import { OffsetCommits } from './offset-commits.ts';
import { byTopic, PausedPartitions, type TopicPartitions, type TopicSelection } from './paused-partitions.ts';
import { Runner } from './runner.ts';
import type { Subscriptions } from './subscriptions.ts';

/** An offset in one partition, as a string. */
export interface TopicPartitionOffset {
  topic: string;
  partition: number;
  offset: string;
}

export interface GroupRunDependencies {
  readonly consumer: ConsumerConfig;
  readonly config: ConsumerRunConfig;
  readonly cluster: Cluster;
  readonly assigners: readonly (Assigner | ClientAssigner)[];
  readonly subscriptions: Subscriptions;
  readonly firstOffsets: FirstOffsets;
  readonly logger: Logger;
  readonly emit: EmitConsumerEvent;
  /** Called once, with the error that has persisted through all retries. */
  readonly onCrash: (error: Error) => void;
}

export const HEARTBEAT_INTERVAL_MS = 3000;
export const SESSION_TIMEOUT_MS = 30_000;
/** If a handler takes longer than this for one message, the consumer loses its partitions. */
const MAX_POLL_INTERVAL_MS = 300_000;
const MAX_FETCH_BYTES = 10_485_760;
/**
 * The default for `maxWaitTimeInMs`. After an assignment, a resume or a seek, a partition must wait for the fetch in
 * flight. The default of kafkajs, 5 s, would make that wait too long.
 */
const MAX_FETCH_WAIT_MS = 500;
const MAX_INT = 0x7fffffff;

export class GroupRun implements LocalMember {
  readonly client: Consumer;
  readonly commits: OffsetCommits;
  readonly #deps: GroupRunDependencies;
  readonly #runner: Runner;
  readonly #paused = new PausedPartitions();
  /** The pauses that handlers have requested. Each is removed when its partition is resumed. */
  readonly #pauses = new Set<TopicPartition>();
  #ending: Promise<void> | undefined;
  #isClosed = false;
  #reportedHeartbeatMs: number | undefined;
  readonly #startMs = Date.now();
  readonly #stopping = new AbortController();
  readonly #joined = Promise.withResolvers<void>();
  /** Positions that the application has set before the group assigned their partitions. */
  readonly #seeks = new Map<string, TopicPartitionOffset>();
  /**
   * The new partitions whose starting offsets are being looked up. A seek must wait for the lookup, because the
   * lookup's result would otherwise overwrite the seek position.
   */
  readonly #positioning = new Set<string>();

  /** Throws if the options are invalid. */
  constructor(deps: GroupRunDependencies) {
    const { cluster, consumer, config, emit, logger, onCrash } = deps;
    this.#deps = deps;
    this.client = cluster.kafka.consumer(this.#options());
    this.commits = new OffsetCommits(this.client, config, cluster.clock, ({ topics }) =>
      emit('COMMIT_OFFSETS', { ...this.#member(), topics }),
    );
    void this.#emitHeartbeats();

    this.#runner = new Runner({
      client: this.client,
      config,
      clock: cluster.clock,
      retry: consumer.retry,
      commits: this.commits,
      logger,
      signal: this.#stopping.signal,
      pause: (partition) => this.#pause(partition),
      onBatch: emit,
      onCrash: (error) => {
        this.#joined.resolve();
        onCrash(error);
      },
    });
  }

  get membership(): GroupMetadata | undefined {
    return this.client.groupMetadata;
  }

  /** Resolves when the consumer is in the group, or has stopped. */
  get joined(): Promise<void> {
    return this.#joined.promise;
  }

  /** Whether the current code was called, directly or indirectly, by a handler of this run. */
  get isCaller(): boolean {
    return this.#runner.isCaller;
  }

  /** The assigned partitions that are paused. */
  get paused(): TopicPartitions[] {
    return byTopic(this.client.assignment.filter(({ topic, partition }) => this.#paused.has(topic, partition)));
  }

  /** Waits for the handlers, and leaves the group. Further calls wait for the first one. */
  end(): Promise<void> {
    this.#ending ??= this.#end();
    return this.#ending;
  }

  onCommitted(offsets: readonly OffsetToCommit[]): void {
    this.commits.onStored(offsets);
  }

  /**
   * Pauses or resumes partitions. Does nothing after the run has ended. A late timer that resumes a partition is
   * therefore harmless.
   */
  setPaused(selection: readonly TopicSelection[], isPaused: boolean): void {
    if (this.#isClosed) return;
    this.#paused.set(selection, isPaused);
    for (const pause of this.#pauses) if (!this.#paused.has(pause.topic, pause.partition)) this.#pauses.delete(pause);
    for (const partition of this.client.assignment) {
      const isSelected = selection.some(({ topic }) => topic === partition.topic);
      if (!isSelected || this.#deps.subscriptions.startOf(partition.topic) === undefined) continue;
      if (this.#paused.has(partition.topic, partition.partition)) this.client.pause([partition]);
      else this.client.resume([partition]);
    }
  }

  /**
   * Seeks to the position and commits it. If the partition is not assigned yet, the seek is applied when the group
   * assigns it.
   */
  async seek(position: TopicPartitionOffset): Promise<void> {
    const name = partitionName(position);
    if (this.#positioning.has(name) || !this.client.assignment.some((assigned) => partitionName(assigned) === name)) {
      this.#seeks.set(name, position);
      return;
    }
    this.#runner.onSeek(position);
    await this.#moveTo(position);
    this.commits.onResolved(position, 0);
    if (this.#deps.config.autoCommit !== false) await this.commits.commit();
  }

  /**
   * Pauses a partition, and returns a function that resumes it. That function has no effect on a later pause of the
   * same partition.
   */
  #pause({ topic, partition }: TopicPartition): () => void {
    const selection = [{ topic, partitions: [partition] }];
    this.setPaused(selection, true);
    const pause = [...this.#pauses].find((one) => one.topic === topic && one.partition === partition) ?? {
      topic,
      partition,
    };
    this.#pauses.add(pause);
    return () => {
      if (this.#pauses.has(pause)) this.setPaused(selection, false);
    };
  }

  async #end(): Promise<void> {
    this.#stopping.abort();
    this.#joined.resolve();
    await this.#runner.settled();
    this.#isClosed = true;
    await this.client.close();
  }

  async #emitHeartbeats(): Promise<void> {
    const { cluster, consumer } = this.#deps;
    const { signal } = this.#stopping;
    for (;;) {
      // Timers may fire a millisecond early.
      await sleep(cluster.clock, (consumer.heartbeatInterval ?? HEARTBEAT_INTERVAL_MS) + 1, signal);
      if (signal.aborted) return;
      this.#onHeartbeat();
    }
  }

  #onHeartbeat(): void {
    const { emit, cluster } = this.#deps;
    const { lastHeartbeatMs } = this.client;
    // Health checks rely on the events of kafkajs, which end when a handler hangs or the coordinator stops responding.
    const isStuck = this.#runner.checkStuck();
    if (isStuck || this.membership?.memberId === '' || lastHeartbeatMs === this.#reportedHeartbeatMs) return;
    this.#reportedHeartbeatMs = lastHeartbeatMs;
    emit('HEARTBEAT', this.#member());
    // kafkajs emits these events even without a partition to fetch, and applications use them as a liveness signal.
    if (!this.client.assignment.every(({ topic, partition }) => this.#paused.has(topic, partition))) return;
    for (const nodeId of cluster.getNodeIds().map(String)) {
      emit('FETCH_START', { nodeId });
      emit('FETCH', { numberOfBatches: 0, duration: 0, nodeId });
    }
  }

  /**
   * Moves new partitions to their first offsets, and then applies any seek that the application has requested for them.
   */
  async #position(partitions: readonly TopicPartition[]): Promise<void> {
    const { firstOffsets, config, logger } = this.#deps;
    const warn = ({ message }: Error): void => logger.warn(`Cannot commit the first offsets: ${message}`);
    for (const partition of partitions) this.#positioning.add(partitionName(partition));

    try {
      const ends = await firstOffsets.apply(this.client, partitions);
      if (config.commitFirstOffsets === false) return;
      await this.client.commit(ends, POSITION_LIMITS).catch((error: Error) => {
        warn(error);
        // Mark the end offsets as resolved, so that the next commit includes them.
        for (const end of ends) this.commits.onResolved(end, 0);
      });
    } finally {
      for (const name of partitions.map(partitionName)) {
        const seek = this.#seeks.get(name);
        this.#positioning.delete(name);
        this.#seeks.delete(name);
        if (seek !== undefined) this.seek(seek).catch(warn);
      }
    }
  }

  async #moveTo({ topic, partition, offset }: TopicPartitionOffset): Promise<void> {
    const end = { '-1': 'latest', '-2': 'earliest' }[offset] as 'latest' | 'earliest' | undefined;
    await this.client.seek(end ?? Number(offset), [{ topic, partition }]);
  }

  #member(): object {
    const { groupId, memberId, generationId: groupGenerationId } = this.membership!;
    return { groupId, memberId, groupGenerationId };
  }

  #options(): ConsumerOptions {
    const { consumer, cluster, assigners, subscriptions } = this.#deps;

    return {
      groupId: consumer.groupId,
      topics: subscriptions.topics,
      signal: this.#stopping.signal,
      autoCommit: false,
      groupProtocol: consumer.groupProtocol ?? 'classic',
      partitionAssignmentStrategy: assigners.map((assigner) =>
        typeof assigner === 'string' ? assigner : createCustomAssignor(assigner, cluster),
      ),
      sessionTimeoutMs: consumer.sessionTimeout ?? SESSION_TIMEOUT_MS,
      heartbeatIntervalMs: consumer.heartbeatInterval ?? HEARTBEAT_INTERVAL_MS,
      maxPollIntervalMs: Math.max(consumer.rebalanceTimeout ?? 0, MAX_POLL_INTERVAL_MS),
      maxPollRecords: MAX_INT,
      maxPartitionFetchBytes: consumer.maxBytesPerPartition,
      fetchMinBytes: consumer.minBytes,
      fetchMaxBytes: consumer.maxBytes ?? MAX_FETCH_BYTES,
      fetchMaxWaitMs: consumer.maxWaitTimeInMs ?? MAX_FETCH_WAIT_MS,
      isolationLevel: consumer.readUncommitted ? 'read_uncommitted' : 'read_committed',
      clientRack: consumer.rackId,
      autoOffsetReset: subscriptions.fromBeginning ? 'earliest' : 'latest',
      allowAutoTopicCreation: cluster.allowAutoTopicCreation,
      metadataMaxAgeMs: cluster.metadataMaxAgeMs,
      ...backoffOptions(consumer.retry),
      onSkipped: (range) => this.#runner.onSkipped(range),
      onAssigned: (partitions) => this.#onAssigned(partitions).finally(this.#joined.resolve),
      onRevoked: (partitions) => this.#onRebalancing(partitions),
      onLost: (partitions) => this.#onRebalancing(partitions),
    };
  }

  async #onAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    const { subscriptions, logger, emit } = this.#deps;
    for (const partition of partitions) {
      const isUnwanted = subscriptions.startOf(partition.topic) === undefined;
      if (isUnwanted || this.#paused.has(partition.topic, partition.partition)) this.client.pause([partition]);
    }

    await this.#position(partitions);
    if (this.#stopping.signal.aborted) return;

    const assigned = byTopic(this.client.assignment);
    const wanted = assigned.filter(({ topic }) => subscriptions.startOf(topic) !== undefined);
    if (wanted.length < assigned.length) this.#onUnwanted(assigned);
    const { groupId, memberId } = this.membership!;
    const generation = this.client.classicGeneration;

    const payload = {
      groupId,
      memberId,
      // Groups with the protocol `consumer` have no leader, so these fields are omitted for them.
      ...(generation !== undefined && { leaderId: generation.leaderId, isLeader: generation.leaderId === memberId }),
      memberAssignment: Object.fromEntries(wanted.map(({ topic, partitions: those }) => [topic, those])),
      groupProtocol: generation?.assignor ?? 'consumer',
      duration: Date.now() - this.#startMs,
    };
    emit('GROUP_JOIN', payload);
    logger.info('Consumer has joined the group', payload);
  }

  /**
   * Handles assigned topics that this member has not subscribed to, which happens if the group's leader has other
   * subscriptions. Their partitions stay paused.
   */
  #onUnwanted(assigned: readonly TopicPartitions[]): void {
    const { subscriptions, logger, emit } = this.#deps;
    const { groupId, memberId, generationId } = this.membership!;
    const assignedTopics = assigned.map(({ topic }) => topic);
    const payload = {
      groupId,
      memberId,
      generationId,
      assignedTopics,
      topicsSubscribed: subscriptions.names,
      topicsNotSubscribed: assignedTopics.filter((topic) => subscriptions.startOf(topic) === undefined),
    };
    emit('RECEIVED_UNSUBSCRIBED_TOPICS', payload);
    logger.warn('Consumer group received unsubscribed topics', payload);
  }

  #onRebalancing(partitions: readonly TopicPartition[]): void {
    this.commits.forget(partitions);
    if (this.#stopping.signal.aborted) return;
    const { groupId, memberId } = this.membership!;
    this.#deps.emit('REBALANCING', { groupId, memberId });
  }
}
