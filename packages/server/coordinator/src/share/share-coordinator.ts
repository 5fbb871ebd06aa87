/**
 * The share coordinator of one broker: the entry point for all requests about the persisted state of share groups.
 *
 * It splits a request by partition, and routes each part to the shard that its key hashes to. The results are returned
 * in the order of the request. While share groups are enabled, it periodically snapshots the states that are rarely
 * written, and deletes redundant records from the logs.
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorService.
 */
import type { Logger, Uuid } from '@skarab/base';
import { defaultErrorMessage, ErrorCode } from '@skarab/protocol';
import { writeErrorToResponse } from '../group/write-error.ts';
import { Coordinator } from '../runtime/coordinator.ts';
import { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts';
import { answered } from '../runtime/decision.ts';
import type { RuntimeEffect } from '../runtime/effects.ts';
import { earliest } from '../runtime/partition-context.ts';
import { deleteTopicStates } from './deciders/delete-state.ts';
import { snapshotColdPartitions } from './deciders/snapshot-cold-partitions.ts';
import type { StateResult } from './deciders/state-result.ts';
import type { ShareRecord } from './records/share-record.ts';
import { shareRecordSerde } from './records/share-record-serde.ts';
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts';
import type {
  SharePartitionRequest,
  ShareStateRequest,
  ShareStateRequestKind,
  ShareStateResponse,
} from './share-coordinator-requests.ts';
import { partitionForSharePartition, type SharePartitionKey } from './share-partition-key.ts';
import { shareStateErrorResponse, shareStateOperations } from './share-state-operations.ts';
import { ShareStateShard, type ShareTopicsView } from './share-state-shard.ts';

/** Tells the host to send the response to the request that has this token. */
export interface ShareRespondEffect {
  readonly type: 'respond';
  readonly token: number;
  readonly response: ShareStateResponse<ShareStateRequestKind>;
}

/**
 * Tells the host to delete the partition's records below `offset`. The deletion only frees disk space, so the host may
 * ignore a failure.
 */
export interface PruneEffect {
  readonly type: 'prune';
  readonly partition: number;
  readonly offset: number;
}

/** All effects of the share coordinator. */
export type ShareCoordinatorEffect = RuntimeEffect | ShareRespondEffect | PruneEffect;

export interface ShareCoordinatorOptions {
  readonly config: ShareCoordinatorConfig;
  /** The number of partitions of `__share_group_state`, which never changes. */
  readonly partitionCount: number;
  /** `max.message.bytes` of `__share_group_state`; read for each batch. */
  readonly maxBatchBytes: () => number;
  readonly topics: ShareTopicsView;
  readonly logger: Logger;
}

export class ShareCoordinator extends Coordinator<ShareStateShard, ShareRecord, ShareCoordinatorEffect> {
  readonly #options: ShareCoordinatorOptions;
  protected override readonly runtime: CoordinatorRuntime<ShareStateShard, ShareRecord>;
  /** The offset up to which each partition was last pruned. */
  readonly #pruned = new Map<number, number>();
  #nextPruneMs: number | null = null;
  #nextSnapshotMs: number | null = null;

  constructor(options: ShareCoordinatorOptions) {
    super();
    const { config, topics, maxBatchBytes, logger } = options;
    this.#options = options;
    this.runtime = new CoordinatorRuntime({
      createShard: (environment) => new ShareStateShard(environment, config, topics),
      serde: shareRecordSerde,
      writeTimeoutMs: config.writeTimeoutMs,
      appendLingerMs: config.appendLingerMs,
      maxBatchBytes,
      emit: (effect) => this.emit(effect),
      logger,
    });
  }

  /** Returns the partition of `__share_group_state` whose leader keeps the state of `key`. */
  partitionFor(key: SharePartitionKey): number {
    return partitionForSharePartition(key, this.#options.partitionCount);
  }

  /** Accepts a request. Exactly one 'respond' effect with the same token follows, immediately or later. */
  handleRequest<K extends ShareStateRequestKind>(
    kind: K,
    request: ShareStateRequest<K>,
    token: number,
    nowMs: number,
  ): void {
    const respond = (response: ShareStateResponse<K>): void => {
      this.emit({ type: 'respond', token, response });
    };
    const operation = shareStateOperations[kind];
    const hasEmptyTopic =
      !operation.skipsEmptyTopics && request.topics.some(({ partitions }) => partitions.length === 0);
    if (this.isShutDown) {
      const text = 'Share coordinator is not available.';
      respond(shareStateErrorResponse(kind, request, ErrorCode.COORDINATOR_NOT_AVAILABLE, text));
    } else if (request.groupId === '' || request.topics.length === 0 || hasEmptyTopic)
      respond({ results: [] } as ShareStateResponse<K>);
    else this.#handleTopics(kind, request, respond, nowMs);
  }

  #handleTopics<K extends ShareStateRequestKind>(
    kind: K,
    request: ShareStateRequest<K>,
    respond: (response: ShareStateResponse<K>) => void,
    nowMs: number,
  ): void {
    const { newResult } = shareStateOperations[kind];
    const topics = request.topics.filter(({ partitions }) => partitions.length > 0);
    const results = topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => newResult({ partition, errorCode: 0, errorMessage: null })),
    }));
    let missing = results.reduce((count, { partitions }) => count + partitions.length, 0);
    const finish = (): void => respond({ results } as ShareStateResponse<K>);
    if (missing === 0) finish();

    for (const [topicIndex, { topicId, partitions }] of topics.entries()) {
      for (const [index, data] of partitions.entries()) {
        const key = { groupId: request.groupId, topicId, partition: data.partition };
        const complete = (result: StateResult): void => {
          results[topicIndex]!.partitions[index] = newResult(result);
          if (--missing === 0) finish();
        };
        this.#handlePartition(kind, key, data, complete, nowMs);
      }
    }
  }

  #handlePartition<K extends ShareStateRequestKind>(
    kind: K,
    key: SharePartitionKey,
    data: SharePartitionRequest<K>,
    complete: (result: StateResult) => void,
    nowMs: number,
  ): void {
    const { decide, description } = shareStateOperations[kind];
    this.runtime.write(
      this.partitionFor(key),
      (shard) => decide(shard, key, data, nowMs),
      (error, result) => {
        if (result !== null) return complete(result);
        const errorMessage = `${description}: ${defaultErrorMessage(error)}`;
        complete({ partition: key.partition, errorCode: writeErrorToResponse(error), errorMessage });
      },
      nowMs,
    );
  }

  /** Called when the cluster enables or disables share groups. Starts or stops the periodic snapshots and pruning. */
  onFeatureChanged(isEnabled: boolean, nowMs: number): void {
    if (isEnabled === (this.#nextPruneMs !== null)) return;
    const { pruneIntervalMs, coldPartitionSnapshotIntervalMs } = this.#options.config;
    this.#nextPruneMs = isEnabled ? nowMs + pruneIntervalMs : null;
    this.#nextSnapshotMs = isEnabled ? nowMs + coldPartitionSnapshotIntervalMs : null;
  }

  /**
   * Called when this broker has lost the leadership of a partition in `leaderEpoch`. If `leaderEpoch` is null, the
   * resignation applies regardless of the epoch. Pending requests fail with NOT_COORDINATOR.
   */
  override onResigned(partition: number, leaderEpoch: number | null, nowMs: number): void {
    this.#pruned.delete(partition);
    super.onResigned(partition, leaderEpoch, nowMs);
  }

  /** Deletes the states of the topics in all shards. */
  onTopicsDeleted(topicIds: ReadonlySet<Uuid>, nowMs: number): void {
    for (const partition of this.runtime.partitions())
      this.runtime.submit(partition, (shard) => deleteTopicStates(shard, topicIds), nowMs);
  }

  /** Must be called when the deadline returned by `nextDeadlineMs` is reached. */
  override onTimer(nowMs: number): void {
    super.onTimer(nowMs);
    const { pruneIntervalMs, coldPartitionSnapshotIntervalMs } = this.#options.config;
    if (this.#nextPruneMs !== null && this.#nextPruneMs <= nowMs) {
      this.#nextPruneMs = nowMs + pruneIntervalMs;
      for (const partition of this.runtime.partitions()) this.#prune(partition, nowMs);
    }
    if (this.#nextSnapshotMs !== null && this.#nextSnapshotMs <= nowMs) {
      this.#nextSnapshotMs = nowMs + coldPartitionSnapshotIntervalMs;
      for (const partition of this.runtime.partitions())
        this.runtime.submit(partition, (shard) => snapshotColdPartitions(shard, nowMs), nowMs);
    }
  }

  /**
   * Emits a 'prune' effect once all earlier writes are committed. Older records may be deleted only when the snapshots
   * that replace them are committed.
   */
  #prune(partition: number, nowMs: number): void {
    const complete = (_error: ErrorCode, offset: number | null): void => {
      if (offset === null || this.#pruned.get(partition) === offset) return;
      this.#pruned.set(partition, offset);
      this.emit({ type: 'prune', partition, offset });
    };
    this.runtime.write<number | null>(
      partition,
      (shard) => answered(shard.redundantOffsets.firstNeeded),
      complete,
      nowMs,
    );
  }

  /** When `onTimer` must be called next; null if no timer is pending. */
  override nextDeadlineMs(): number | null {
    return earliest(super.nextDeadlineMs(), earliest(this.#nextPruneMs, this.#nextSnapshotMs));
  }

  /** Completes all pending requests. Later requests fail with COORDINATOR_NOT_AVAILABLE. */
  override shutdown(nowMs: number): void {
    this.onFeatureChanged(false, nowMs);
    super.shutdown(nowMs);
  }
}
