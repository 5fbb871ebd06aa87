/**
 * Sends the requests of a transactional producer to its coordinators, and retries them until they succeed or fail
 * permanently.
 */
import { keepingAlive, systemClock, type Uuid, ZERO_UUID } from '@skarab/base';
import { Attempts, type ClusterClient, CoordinatorChannel, CoordinatorType } from '@skarab/connections';
import {
  type Api,
  ApiError,
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  ErrorCode,
  endTxnApi,
  initProducerIdApi,
  newAddOffsetsToTxnRequest,
  newAddPartitionsToTxnRequest,
  newEndTxnRequest,
  newInitProducerIdRequest,
  newTxnOffsetCommitRequest,
  txnOffsetCommitApi,
  withVersions,
} from '@skarab/protocol';
import type { ProducerIdentity } from '../core/producer/producer-identity.ts';
import { transactionFault } from '../core/producer/transaction-state.ts';
import type { GroupMetadata, OffsetToCommit } from './transaction.ts';

const endV1 = withVersions(endTxnApi, { max: 4 });
const offsetsV1 = withVersions(txnOffsetCommitApi, { max: 4 });
const offsetsByName = withVersions(txnOffsetCommitApi, { max: 5 });
/** Limits AddPartitionsToTxn to version 3, because later versions are only for requests between brokers. */
const addPartitions = withVersions(addPartitionsToTxnApi, { max: 3 });

/**
 * With the ID of the topic that was read, the offset cannot become that of a new topic with the same name (KIP-1319).
 */
export type ReadOffset = OffsetToCommit & { readonly topicId?: string | undefined };

export class CoordinatorRequests {
  readonly #cluster: ClusterClient;
  readonly #coordinator: CoordinatorChannel;
  readonly #timeoutMs: number;
  /** Whether a request of the current producer epoch got no response, and so may still reach the coordinator later. */
  hasUnanswered = false;

  constructor(cluster: ClusterClient, transactionalId: string, timeoutMs: number) {
    this.#cluster = cluster;
    this.#coordinator = new CoordinatorChannel(cluster, CoordinatorType.TRANSACTION, transactionalId);
    this.#timeoutMs = timeoutMs;
  }

  /** Requests a producer ID, or the next epoch of `identity`. */
  async init(transactionTimeoutMs: number, identity?: ProducerIdentity): Promise<ProducerIdentity> {
    const request = newInitProducerIdRequest({
      transactionalId: this.#coordinator.key,
      transactionTimeoutMs,
      ...(identity !== undefined && fieldsOf(identity)),
    });
    const response = await this.#repeat(this.#coordinator, initProducerIdApi, request, ({ errorCode }) => [errorCode]);
    this.hasUnanswered = false;
    return identityOf(response);
  }

  async addPartitions(identity: ProducerIdentity, partitions: ReadonlyMap<string, ReadonlySet<number>>): Promise<void> {
    const { producerId, producerEpoch } = fieldsOf(identity);
    const request = newAddPartitionsToTxnRequest({
      v3AndBelowTransactionalId: this.#coordinator.key,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [...partitions].map(([name, ids]) => ({ name, partitions: [...ids] })),
    });
    await this.#repeat(this.#coordinator, addPartitions, request, ({ resultsByTopicV3AndBelow }) =>
      resultsByTopicV3AndBelow.flatMap(({ resultsByPartition }) =>
        resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode),
      ),
    );
  }

  async commitOffsets(
    identity: ProducerIdentity,
    offsets: readonly ReadOffset[],
    group: GroupMetadata,
    usesV2: boolean,
  ): Promise<void> {
    const { groupId } = group;
    const common = { transactionalId: this.#coordinator.key, groupId, ...fieldsOf(identity) };
    if (!usesV2)
      await this.#repeat(this.#coordinator, addOffsetsToTxnApi, newAddOffsetsToTxnRequest(common), ({ errorCode }) => [
        errorCode,
      ]);

    const { memberId = '', groupInstanceId = null } = group;
    const topics = topicsOf(offsets);
    const newest = topics.some(({ topicId }) => topicId === ZERO_UUID) ? offsetsByName : txnOffsetCommitApi;
    const coordinator = new CoordinatorChannel(this.#cluster, CoordinatorType.GROUP, groupId);
    const commit = async (generationId: number): Promise<void> => {
      const request = newTxnOffsetCommitRequest({
        ...common,
        generationIdOrMemberEpoch: generationId,
        memberId,
        groupInstanceId,
        topics,
      });
      try {
        await this.#repeat(coordinator, usesV2 ? newest : offsetsV1, request, ({ topics: results }) =>
          results.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
        );
      } catch (error) {
        const isStale = error instanceof ApiError && ['ILLEGAL_GENERATION', 'STALE_MEMBER_EPOCH'].includes(error.code);
        const next = isStale ? await group.nextGeneration?.(generationId) : undefined;
        if (next === undefined) throw error;
        await commit(next);
      }
    };
    await commit(group.generationId ?? -1);
  }

  /**
   * Commits or aborts the transaction. Returns the producer ID and epoch for the next transaction, or undefined if they
   * stay the same.
   */
  async end(identity: ProducerIdentity, committed: boolean, usesV2: boolean): Promise<ProducerIdentity | undefined> {
    const request = newEndTxnRequest({ transactionalId: this.#coordinator.key, committed, ...fieldsOf(identity) });
    const response = await this.#repeat(this.#coordinator, usesV2 ? endTxnApi : endV1, request, ({ errorCode }) => [
      errorCode,
    ]);
    if (response.producerId < 0n) return undefined;
    this.hasUnanswered = false;
    return identityOf(response);
  }

  /**
   * Sends a request with retries. `errorsOf` extracts the error codes of a response.
   *
   * @throws ApiError
   * @throws TransportError
   */
  #repeat<Request, Response>(
    coordinator: CoordinatorChannel,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    errorsOf: (response: Response) => readonly ErrorCode[],
  ): Promise<Response> {
    const { settings } = this.#cluster;
    const attempt = async (): Promise<Response> => {
      const response = await coordinator.send(api, request).catch((error: unknown) => {
        this.hasUnanswered = true;
        throw error;
      });
      const errorCode = worstOf(errorsOf(response));
      if (errorCode === ErrorCode.NONE) return response;
      if (transactionFault(errorCode) === 'find') coordinator.forget();
      throw new ApiError(errorCode);
    };

    const repeat = (): Promise<Response> => new Attempts(settings.retry, settings).repeat(attempt, this.#timeoutMs);
    return settings.clock === systemClock ? keepingAlive(repeat) : repeat();
  }
}

/** Picks the error to act on: a final error takes precedence over a retriable one. */
function worstOf(errorCodes: readonly ErrorCode[]): ErrorCode {
  const errors = errorCodes.filter((errorCode) => errorCode !== ErrorCode.NONE);
  const isFinal = (errorCode: ErrorCode): boolean => {
    const fault = transactionFault(errorCode);
    return (fault === 'fatal' || fault === 'abortable') && errorCode !== ErrorCode.OPERATION_NOT_ATTEMPTED;
  };
  return (
    errors.find(isFinal) ??
    errors.find((errorCode) => errorCode !== ErrorCode.OPERATION_NOT_ATTEMPTED) ??
    errors[0] ??
    ErrorCode.NONE
  );
}

function fieldsOf({ producerId, producerEpoch }: ProducerIdentity): { producerId: bigint; producerEpoch: number } {
  return { producerId: BigInt(producerId), producerEpoch };
}

function identityOf({ producerId, producerEpoch }: { producerId: bigint; producerEpoch: number }): ProducerIdentity {
  return { producerId: Number(producerId), producerEpoch };
}

function topicsOf(offsets: readonly ReadOffset[]): ReturnType<typeof newTxnOffsetCommitRequest>['topics'] {
  const byTopic = Map.groupBy(offsets, ({ topic }) => topic);
  return [...byTopic].map(([name, entries]) => ({
    name,
    topicId: (entries[0]!.topicId as Uuid | undefined) ?? ZERO_UUID,
    partitions: entries.map(({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
      partitionIndex: partition,
      committedOffset: BigInt(offset),
      committedLeaderEpoch: leaderEpoch,
      committedMetadata: metadata,
    })),
  }));
}
