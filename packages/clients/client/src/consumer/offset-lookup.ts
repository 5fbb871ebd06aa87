/**
 * Looks up offsets by timestamp, at the leaders of the partitions.
 *
 * Source: org.apache.kafka.clients.consumer.internals.OffsetFetcher.
 */
import { partitionName, type TopicPartition, TransportError } from '@skarab/base';
import { Attempts, type PartitionLeader } from '@skarab/connections';
import { ApiError, ErrorCode, listOffsetsApi, newListOffsetsPartition, newListOffsetsRequest } from '@skarab/protocol';
import { type CallLimits, limited } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { Position } from '../core/consumer/fetched-records.ts';
import { LATEST } from './consumer-config.ts';

export interface LookupOptions {
  readonly isolationLevel: 'read_uncommitted' | 'read_committed';
  readonly timeoutMs: number;
}

interface Target<Partition = TopicPartition> {
  readonly partition: Partition;
  readonly leader: PartitionLeader;
}

export class OffsetLookup {
  readonly #context: ClientContext;
  readonly #options: LookupOptions;

  constructor(context: ClientContext, options: LookupOptions) {
    this.#context = context;
    this.#options = options;
  }

  /**
   * Returns the offset of the first record at or after `timestamp` in each partition, keyed by `partitionName`. A
   * partition without such a record gets its end offset. The timestamp -1 means the end, and -2 means the start.
   *
   * `onFound` is called as soon as a partition's offset is known, because other partitions may lack a leader for a long
   * time.
   *
   * @throws ClientError if the lookup fails. Retriable errors are retried until `timeoutMs` has passed.
   * @throws the signal's abort reason.
   */
  async find<Partition extends TopicPartition>(
    partitions: readonly Partition[],
    timestamp: number,
    { timeoutMs = this.#options.timeoutMs, signal }: CallLimits = {},
    onFound: (partition: Partition, position: Position) => void = () => {},
  ): Promise<Map<string, Position>> {
    const { cluster, clock } = this.#context;
    const { settings } = cluster;
    const attempts = new Attempts(settings.retry, settings);
    const what = `cannot find offsets of ${partitions.map(partitionName)}`;

    return limited({ what, timeoutMs, signal, clock, lastError: () => attempts.lastError }, async () => {
      const found = new Map<string, Position>();
      await attempts.repeat(async () => {
        const missing = partitions.filter((partition) => !found.has(partitionName(partition)));
        await this.#ask(missing, timestamp, (partition, position) => {
          found.set(partitionName(partition), position);
          onFound(partition, position);
        });
      }, timeoutMs);
      return found;
    });
  }

  /**
   * Makes one attempt for all partitions.
   *
   * @throws the error of a partition, thrown only after the other partitions have been looked up.
   */
  async #ask<Partition extends TopicPartition>(
    partitions: readonly Partition[],
    timestamp: number,
    onFound: (partition: Partition, position: Position) => void,
  ): Promise<void> {
    const { cluster } = this.#context;
    const targets = await Promise.allSettled(
      partitions.map(async (partition) => ({
        partition,
        // Don't wait for a leader here. The next attempt looks for it again, and a timeout can then report why this
        // attempt failed.
        leader: await cluster.leaderOf(partition.topic, partition.partition, 0),
      })),
    );

    const led = targets.flatMap((target) => (target.status === 'fulfilled' ? [target.value] : []));
    const results = await Promise.allSettled(
      [...Map.groupBy(led, ({ leader }) => leader.nodeId)].map(([nodeId, those]) =>
        this.#askBroker(nodeId, those, timestamp, onFound),
      ),
    );
    for (const result of [...targets, ...results]) if (result.status === 'rejected') throw result.reason;
  }

  /**
   * Looks up the partitions of one leader.
   *
   * @throws the same errors as `#ask`.
   */
  async #askBroker<Partition extends TopicPartition>(
    nodeId: number,
    targets: readonly Target<Partition>[],
    timestamp: number,
    onFound: (partition: Partition, position: Position) => void,
  ): Promise<void> {
    // Look up the end offsets before the timestamps. The end offset is the result if no record is recent enough. In the
    // opposite order, records that are written between the two requests would be skipped.
    const ends = await this.#list(nodeId, targets, timestamp < 0 ? timestamp : LATEST);
    const asked = [...ends.positions.keys()];
    const found = timestamp < 0 || asked.length === 0 ? ends : await this.#list(nodeId, asked, timestamp);
    for (const [target, position] of found.positions)
      onFound(target.partition, position.offset < 0 ? ends.positions.get(target)! : position);
    const failure = ends.failure ?? found.failure;
    if (failure !== undefined) throw failure;
  }

  /**
   * Sends one ListOffsets request. Returns the offsets, and the error if a partition has failed. An offset is -1 if the
   * partition has no record at or after the timestamp.
   */
  async #list<Partition extends TopicPartition>(
    nodeId: number,
    targets: readonly Target<Partition>[],
    timestamp: number,
  ): Promise<{ positions: Map<Target<Partition>, Position>; failure: Error | undefined }> {
    const { cluster } = this.#context;
    const { topics } = await cluster.sendUrgent(nodeId, listOffsetsApi, this.#requestFor(targets, timestamp));
    const results = new Map(
      topics.flatMap(({ name, partitions }) =>
        partitions.map((result) => [partitionName({ topic: name, partition: result.partitionIndex }), result]),
      ),
    );
    const positions = new Map<Target<Partition>, Position>();
    let failure: Error | undefined;

    for (const target of targets) {
      const result = results.get(partitionName(target.partition));
      if (result?.errorCode === ErrorCode.NONE) {
        positions.set(target, { offset: Number(result.offset), epoch: result.leaderEpoch });
        continue;
      }
      cluster.metadata.markStale(target.leader);
      failure =
        result === undefined
          ? new TransportError('BAD_RESPONSE', 'the response lacks a partition', { retriable: true })
          : new ApiError(result.errorCode);
    }

    return { positions, failure };
  }

  #requestFor(targets: readonly Target[], timestamp: number): ReturnType<typeof newListOffsetsRequest> {
    const byTopic = Map.groupBy(targets, ({ partition }) => partition.topic);
    return newListOffsetsRequest({
      replicaId: -1,
      isolationLevel: this.#options.isolationLevel === 'read_committed' ? 1 : 0,
      topics: [...byTopic].map(([name, those]) => ({
        name,
        partitions: those.map(({ partition, leader }) =>
          newListOffsetsPartition({
            partitionIndex: partition.partition,
            currentLeaderEpoch: leader.leaderEpoch,
            timestamp: BigInt(timestamp),
          }),
        ),
      })),
    });
  }
}
