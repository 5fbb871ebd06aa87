/**
 * Tiered storage for the replicas of one broker. The broker uses this package only through this class.
 *
 * Source: org.apache.kafka.server.log.remote.storage.RemoteLogManager.
 */
import { ConcurrencyLimit, mapSliced, partitionKeyOf, StateError } from '@skarab/base';
import type { LogHistory, TimestampAndOffset } from '@skarab/log';
import type { ErrorCode } from '@skarab/protocol';
import type { RemoteSegment, TopicIdPartition } from '../core/remote-segment.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import { DeletedTopics } from './deleted-topics.ts';
import { LocalRetention } from './local-retention.ts';
import { LogRepair } from './log-repair.ts';
import { MetadataTopic, type MetadataTopicOptions } from './metadata-topic.ts';
import { type PendingRead, PreparedReads, type ReadyRead, type RemoteReadRequest } from './prepared-reads.ts';
import { type BothTiers, RemoteReader } from './remote-reader.ts';
import { repeat } from './repeated-task.ts';
import { SegmentTransfers } from './segment-transfers.ts';
import { TieredPartition } from './tiered-partition.ts';

type MetadataOptions = Omit<MetadataTopicOptions, keyof TieringEnvironment | 'onChanged'>;

export class RemoteLogManager {
  readonly transfers: SegmentTransfers;
  readonly reads: PreparedReads;
  readonly #environment: TieringEnvironment;
  readonly #metadata: MetadataTopic;
  readonly #reader: RemoteReader;
  readonly #deletedTopics: DeletedTopics;
  readonly #repair: LogRepair;
  readonly #retention: LocalRetention;
  readonly #partitions = new Map<string, TieredPartition>();
  readonly #searches = new ConcurrencyLimit(1);

  constructor(environment: TieringEnvironment, metadata: MetadataOptions) {
    this.#environment = environment;
    this.#metadata = new MetadataTopic({ ...environment, ...metadata, onChanged: (at) => this.#onSegmentsChanged(at) });
    this.#reader = new RemoteReader(environment.store, environment.clock);
    this.transfers = new SegmentTransfers(environment, this.#metadata);
    this.#repair = new LogRepair(environment, this.#reader);
    this.#retention = new LocalRetention(environment, this.#reader, this.transfers.copies);
    this.reads = new PreparedReads(environment);
    this.#deletedTopics = new DeletedTopics(environment, this.#metadata, this.transfers);
    this.onConfigChanged();
  }

  get partitions(): Iterable<TieredPartition> {
    return this.#partitions.values();
  }

  /** The partitions that this broker leads, including those whose tasks still wait for the remote log metadata. */
  get led(): TieredPartition[] {
    return [...this.partitions].filter(({ replica }) => replica.isLeader);
  }

  /** The number of replicas that cannot delete local segments, because their remote copies could not be confirmed. */
  get blockedCount(): number {
    return [...this.partitions].filter(({ isBlocked }) => isBlocked).length;
  }

  /** The number of replicas that withhold records, because their logs could not be reconciled with the store. */
  get unavailableCount(): number {
    return [...this.partitions].filter(({ isUnavailable }) => isUnavailable).length;
  }

  /** Starts the periodic tasks. Call `setReplicas` afterwards. */
  start(): void {
    const { clock, signal } = this.#environment;
    this.#deletedTopics.start();
    // Refresh periodically, because a follower's log may reach the end of a segment only after the segment's metadata
    // was read. This also finds the segments that are due for local retention.
    const run = () => mapSliced(clock, this.partitions, (partition) => partition.refresh()).then(() => false);
    void repeat(this.#environment, signal, { failure: 'cannot update the offsets of tiered logs', fields: {}, run });
  }

  /** Must be called with all replicas of the broker when topics, leaders or configurations have changed. */
  setReplicas(replicas: Iterable<TieredReplica>): void {
    const deps = {
      environment: this.#environment,
      metadata: this.#metadata,
      transfers: this.transfers,
      repair: this.#repair,
      retention: this.#retention,
    };
    this.#metadata.onClusterChanged();
    this.#deletedTopics.onClusterChanged();

    const gone = new Set(this.#partitions.values());
    for (const replica of replicas) {
      if (!replica.log.config.isTiered && !replica.log.config.deletesRemote) continue;
      const known = this.#find(replica);
      if (known !== undefined) gone.delete(known);
      const partition = known ?? new TieredPartition(replica, deps);
      this.#partitions.set(partitionKeyOf(partition.at), partition);
      partition.applyRole();
    }

    for (const partition of gone) this.#remove(partition);
  }

  onConfigChanged(): void {
    this.transfers.onConfigChanged();
    this.#searches.resize(this.#environment.config().get('remote.log.reader.threads'));
  }

  /**
   * Returns the remote records of a replica if they are ready, and otherwise starts reading them. See `PreparedReads`.
   */
  read(replica: TieredReplica, request: RemoteReadRequest): ReadyRead | PendingRead | ErrorCode {
    return this.reads.take(replica, request, async (memory, startOffset) =>
      this.#reader.read(this.#tiersOf(replica), startOffset, memory, request.isCommitted),
    );
  }

  /**
   * Returns the first remote record with at least this timestamp, or null. If `signal` is aborted, rejects with its
   * reason.
   *
   * @throws KafkaError if the search fails.
   */
  async search(replica: TieredReplica, timestamp: number, signal: AbortSignal): Promise<TimestampAndOffset | null> {
    if (this.#searches.waitingCount >= this.#environment.config().get('remote.log.reader.max.pending.tasks'))
      throw new StateError('Too many searches in remote storage are pending');
    return this.#searches
      .run(async () => this.#reader.search(this.#tiersOf(replica), timestamp, signal))
      .catch((error: unknown) => {
        if (!signal.aborted) this.reads.reportFailure(replica.topic, error);
        throw error;
      });
  }

  /**
   * Returns the largest timestamp of the records that are in remote storage only; -1 if there is none.
   *
   * @throws the same errors as `search`.
   */
  async maxTimestamp(replica: TieredReplica, signal: AbortSignal): Promise<number> {
    return this.#searches.run(async () => this.#reader.maxTimestamp(this.#tiersOf(replica), signal));
  }

  /**
   * Returns the segments after which a follower could start its log, best first. A follower that starts after one of
   * them need not fetch any record below `offset` from its leader. The segments may belong to any epoch history, so the
   * caller must check them against the leader's epochs.
   *
   * @throws StateError if the remote log metadata has not been read yet.
   */
  startingPoints(replica: TieredReplica, offset: number): RemoteSegment[] {
    const { table } = this.#tiersOf(replica).remote;
    const starting = table.containing(offset).filter(({ startOffset }) => startOffset === offset);
    return [...table.containing(offset - 1), ...starting].sort(
      (a, b) => Number(a.isRebuilt === true) - Number(b.isRebuilt === true) || a.nextOffset - b.nextOffset,
    );
  }

  /**
   * Returns the leader epochs and the producer state of a log as of the end of a segment.
   *
   * @throws KafkaError if they cannot be read from the store.
   */
  historyAfter(segment: RemoteSegment, logStartOffset: number): Promise<LogHistory> {
    return this.#searches.run(() => this.#repair.historyAfter(segment, logStartOffset));
  }

  /** Ends all tasks. The caller must first abort `TieringEnvironment.signal`. */
  stop(): void {
    for (const partition of this.partitions) partition.stop();
    this.#partitions.clear();
    this.reads.stop();
  }

  /** Writes the metadata snapshots, which speed up the next start. */
  save(): Promise<void> {
    return this.#metadata.save();
  }

  #find(replica: TieredReplica): TieredPartition | undefined {
    const partition = this.#partitions.get(partitionKeyOf({ topicId: replica.topicId, partition: replica.index }));
    return partition?.replica === replica ? partition : undefined;
  }

  /** @throws StateError until the metadata has been read. */
  #tiersOf(replica: TieredReplica): BothTiers {
    const remote = this.#find(replica)?.remote;
    if (remote === undefined) throw new StateError('The metadata of remote segments has not been read yet');
    return { log: replica.log, remote };
  }

  #remove(partition: TieredPartition): void {
    const { cluster, counts } = this.#environment;
    const { at, replica } = partition;
    partition.stop();
    if (this.#partitions.get(partitionKeyOf(at)) === partition) this.#partitions.delete(partitionKeyOf(at));
    if (cluster.hasTopic(at.topicId)) return;
    counts.byTopic.delete(at.topic);
    if (replica.isLeader) this.#deletedTopics.delete(at);
  }

  #onSegmentsChanged(at: TopicIdPartition | undefined): void {
    if (at !== undefined) this.#partitions.get(partitionKeyOf(at))?.refresh();
    else for (const partition of this.partitions) partition.applyRole();
  }
}
