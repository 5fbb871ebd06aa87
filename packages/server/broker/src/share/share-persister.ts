/**
 * Reads and writes the states of share partitions at their share coordinators, on this broker or others.
 *
 * Retries with exponential backoff while the coordinator is unavailable, moving or loading.
 * Source: org.apache.kafka.server.share.persister.DefaultStatePersister, PersisterStateManager.
 */
import { backoffMs, type Clock, type Logger, sleep, stackOf } from '@skarab/base';
import {
  type PersistedState,
  type SharePartitionKey,
  type SharePartitionRequest,
  type SharePartitionResult,
  type ShareProblem,
  type ShareStateRequestKind,
  type ShareStateResponse,
  type StatesToDelete,
  type StatesToInitialize,
  shareStateErrorResponse,
  type WriteStateEffect,
} from '@skarab/coordinator';
import { ErrorCode } from '@skarab/protocol';
import type { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import type { RequestShareState } from './remote-share-state.ts';
import { buildShareStateRequest } from './share-state-request.ts';

interface SharePersisterOptions {
  readonly nodeId: number;
  /** The share coordinator of this broker. */
  readonly local: Pick<ShareCoordinatorHost, 'partitionFor' | 'send'>;
  /** The share coordinators of other brokers. */
  readonly remote: RequestShareState;
  /**
   * Returns the leader of a partition of `__share_group_state`. Returns -1 if no leader is available, and undefined if
   * the partition is unknown.
   */
  readonly leaderOf: (partition: number) => number | undefined;
  /** Starts creating `__share_group_state` if it is missing. */
  readonly ensureTopic: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const MAX_ATTEMPTS = 8;
const BACKOFF = { initialMs: 50, maxMs: 1000 };
const RETRIABLE: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NETWORK_EXCEPTION,
]);

export class SharePersister {
  readonly #options: SharePersisterOptions;

  constructor(options: SharePersisterOptions) {
    this.#options = options;
  }

  /** Reads the state of a share partition, and fences writes of earlier leader epochs. */
  async read(key: SharePartitionKey, leaderEpoch: number): Promise<PersistedState | ShareProblem> {
    const { partition } = key;
    const result = await this.#request('read', key, { partition, leaderEpoch });
    if (result.errorCode !== ErrorCode.NONE) return problemOf(result);
    const stateBatches = result.stateBatches.map((batch) => ({
      ...batch,
      firstOffset: Number(batch.firstOffset),
      lastOffset: Number(batch.lastOffset),
    }));
    // Clamp the offset, because AlterShareGroupOffsets accepts any 64-bit value. No log reaches offsets above
    // MAX_SAFE_INTEGER.
    const startOffset = Math.min(Number(result.startOffset), Number.MAX_SAFE_INTEGER);
    return { stateEpoch: result.stateEpoch, startOffset, stateBatches };
  }

  /** Persists changes of a share partition. Resolves with null on success, and with the error otherwise. */
  async write(key: SharePartitionKey, leaderEpoch: number, write: WriteStateEffect): Promise<ShareProblem | null> {
    const { stateEpoch, startOffset, deliveryCompleteCount, stateBatches } = write;
    const result = await this.#request('write', key, {
      partition: key.partition,
      stateEpoch,
      leaderEpoch,
      startOffset: BigInt(startOffset),
      deliveryCompleteCount,
      stateBatches: [...stateBatches],
    });
    return result.errorCode === ErrorCode.NONE ? null : problemOf(result);
  }

  /**
   * Initializes or resets the state of a share partition. With a start offset of -1, the first read determines the
   * start offset.
   */
  initialize(
    key: SharePartitionKey,
    stateEpoch: number,
    startOffset: bigint,
  ): Promise<SharePartitionResult<'initialize'>> {
    const { partition } = key;
    return this.#request('initialize', key, { partition, stateEpoch, startOffset });
  }

  /** Initializes the states of a group's partitions; resolves with whether all succeeded. */
  async initializeAll({ groupId, stateEpoch, topics }: StatesToInitialize): Promise<boolean> {
    const pending = topics.flatMap(({ topicId, partitions, startOffset }) =>
      partitions.map((partition) => this.initialize({ groupId, topicId, partition }, stateEpoch, BigInt(startOffset))),
    );
    const results = await Promise.all(pending);
    return results.every(({ errorCode }) => errorCode === ErrorCode.NONE);
  }

  /** Deletes the states of a group's partitions; resolves with NONE or the first error. */
  async deleteAll(groupId: string, states: StatesToDelete['states']): Promise<ErrorCode> {
    const keys = states.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => ({ groupId, topicId, partition })),
    );
    const results = await Promise.all(keys.map((key) => this.delete(key)));
    return results.find(({ errorCode }) => errorCode !== ErrorCode.NONE)?.errorCode ?? ErrorCode.NONE;
  }

  delete(key: SharePartitionKey): Promise<SharePartitionResult<'delete'>> {
    return this.#request('delete', key, { partition: key.partition });
  }

  /** Reads a group's start offset in a partition. Unlike `read`, this does not fence earlier leader epochs. */
  readSummary(key: SharePartitionKey): Promise<SharePartitionResult<'readSummary'>> {
    return this.#request('readSummary', key, { partition: key.partition, leaderEpoch: -1 });
  }

  async #request<K extends ShareStateRequestKind>(
    kind: K,
    key: SharePartitionKey,
    data: SharePartitionRequest<K>,
  ): Promise<SharePartitionResult<K>> {
    const { ensureTopic, clock } = this.#options;
    for (let attempt = 1; ; attempt++) {
      ensureTopic();
      const result = await this.#requestOnce(kind, key, data);
      if (!RETRIABLE.has(result.errorCode) || attempt === MAX_ATTEMPTS) return result;
      await sleep(clock, backoffMs(BACKOFF, attempt - 1));
    }
  }

  /** Never rejects, because the next write of the share partition waits for this promise. */
  async #requestOnce<K extends ShareStateRequestKind>(
    kind: K,
    key: SharePartitionKey,
    data: SharePartitionRequest<K>,
  ): Promise<SharePartitionResult<K>> {
    const { nodeId, local, remote, leaderOf, logger } = this.#options;
    const request = buildShareStateRequest(key, data);
    const fail = (errorCode: ErrorCode) => onlyResult(shareStateErrorResponse(kind, request, errorCode))!;
    try {
      const leader = leaderOf(local.partitionFor(key)) ?? -1;
      if (leader === -1) return fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      if (leader !== nodeId) return await remote(leader, kind, key, data);
      // The coordinator returns no result for an empty group ID.
      return onlyResult(await local.send(kind, request)) ?? fail(ErrorCode.UNKNOWN_SERVER_ERROR);
    } catch (error) {
      logger.error({ ...key, kind, error: stackOf(error) }, 'share state request failed');
      return fail(ErrorCode.UNKNOWN_SERVER_ERROR);
    }
  }
}

function onlyResult<K extends ShareStateRequestKind>({
  results,
}: ShareStateResponse<K>): SharePartitionResult<K> | undefined {
  return results[0]?.partitions[0] as SharePartitionResult<K> | undefined;
}

function problemOf({ errorCode, errorMessage }: { errorCode: ErrorCode; errorMessage: string | null }): ShareProblem {
  return { error: errorCode, message: errorMessage ?? '' };
}
