/**
 * Produce (0), versions 3-13: appends record batches to partitions.
 *
 * v3 requires batches of magic 2; v5 log start offset; v7 zstd; v8 KIP-467 record errors; v9 flexible; v10 KIP-951
 * current leader; v11 TRANSACTION_ABORTABLE; v12 KIP-890 adds partitions to the transaction implicitly; v13 KIP-516
 * topic IDs. Versions 0-2 are advertised for librdkafka, but not served.
 *
 * acks=1 responds after the write, and acks=all once the in-sync replicas have the records. acks=0 has no response, and
 * any error closes the connection. A client above producer_byte_rate is throttled after its records are appended
 * (KIP-13, KIP-219).
 *
 * A batch is expensive to validate if it decompresses to more than 2 MiB, or if megabytes must be recompressed. Such a
 * batch is validated in slices, while later requests of its connection wait. Once 500 requests or 256 MiB are waiting
 * for validation, further requests fail with NOT_ENOUGH_REPLICAS, which producers retry. With worker threads
 * (`num.io.threads`), compressed batches are validated in parallel, but still appended in the order in which their
 * connection sent them.
 */
import { toBytes } from '@skarab/base';
import {
  ErrorCode,
  newPartitionProduceResponse,
  newProduceResponse,
  type ProduceRequest,
  type ProduceResponse,
  produceApi,
  type TopicProduceResponse,
} from '@skarab/protocol';
import { validateProduceBatches } from '@skarab/records';
import {
  soleProducerOf,
  type TransactionalBatch,
  transactionalBatchOf,
  verifyProduce,
} from '../coordinator/produce-verification.ts';
import type { TransactionVerification } from '../coordinator/transaction-verification.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { leaderHint } from '../metadata/leader-hints.ts';
import { ConnectionLocks } from '../produce/connection-locks.ts';
import {
  type AppendDependencies,
  checkTopicAccess,
  ProduceAppends,
  TOPIC_IDS_VERSION,
} from '../produce/produce-appends.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { Purgatory } from '../replica/purgatory.ts';
import { hasTransactionalBatch } from '../replica/transactional-batch.ts';

export interface ProduceDependencies extends AppendDependencies {
  readonly purgatory: Purgatory;
  readonly verification: TransactionVerification;
  readonly quotas: ClientQuotas;
}

const LEADER_HINT_VERSION = 10;

/**
 * Code path: produce, step 4 — checks acks, topics and authorization; appends to each partition and waits for all of
 * them.
 */
export function produceHandler(deps: ProduceDependencies): HandlerOf<typeof produceApi> {
  const locks = new ConnectionLocks();
  return {
    api: produceApi,
    overlaps: true,
    recyclesFrame: true,
    handle: (context, request) => new ProduceCall(deps, locks, context, request).run(),
    failure: (request, errorCode) => (request.acks === 0 ? null : failedResponse(request, errorCode)),
  };
}

/** One produce request, from its arrival to its response. */
class ProduceCall {
  readonly #deps: ProduceDependencies;
  readonly #locks: ConnectionLocks;
  readonly #context: RequestContext;
  readonly #request: ProduceRequest;
  readonly #appends: ProduceAppends;
  /** Resolves when worker threads have validated this request's batches; undefined if none were sent to threads. */
  #inspected: Promise<unknown> | undefined;

  constructor(deps: ProduceDependencies, locks: ConnectionLocks, context: RequestContext, request: ProduceRequest) {
    this.#deps = deps;
    this.#locks = locks;
    this.#context = context;
    this.#request = request;
    this.#appends = new ProduceAppends(deps, context, request);
  }

  /**
   * Most requests are appended immediately. A request that must wait, for example for the verification of its
   * transaction, holds its connection's lock meanwhile, so that later requests cannot overtake it.
   */
  run(): ProduceResponse | null | Promise<ProduceResponse | null> {
    if (this.#deps.inspector.hasThreads) this.#inspected = this.#appends.inspectAhead();
    if (hasTransactionalBatch(this.#request.topicData)) return this.#runLocked(() => this.#beginVerified());
    const decided = this.#whenTopicsDecided();
    if (decided !== undefined || this.#inspected !== undefined || this.#locks.isHeld(this.#context.connection))
      return this.#runLocked(() => this.#beginAfter(decided));
    this.#appends.begin();
    return this.#appends.hasDelayed ? this.#runLocked() : this.#acknowledge();
  }

  /**
   * Runs the request while holding the connection's lock. `begin` starts the appends, and is omitted if they have
   * already started. If `begin` returns an error code, the whole request fails.
   */
  async #runLocked(begin?: () => Promise<ErrorCode>): Promise<ProduceResponse | null> {
    const release = await this.#locks.acquire(this.#context.connection);
    try {
      if (this.#inspected !== undefined) await this.#inspected;
      const errorCode = begin === undefined ? ErrorCode.NONE : await begin();
      if (errorCode !== ErrorCode.NONE) return failedResponse(this.#request, errorCode);
      await this.#appends.finish();
      // Do not await the acknowledgement here. The connection's lock must be released once the batches are staged,
      // without waiting for their replication.
      return this.#acknowledge();
    } finally {
      release();
    }
  }

  /**
   * Waits for all decisions of a remote authorizer before the first append.
   * Normally a pending decision makes the handler run again. A second run is not safe here: it could append a batch
   * twice, or append it after the batches of a later request.
   */
  #whenTopicsDecided(): Promise<void> | undefined {
    if (!this.#context.isRemotelyAuthorized) return undefined;
    const usesIds = this.#context.apiVersion >= TOPIC_IDS_VERSION;
    const names = (): string[] =>
      this.#request.topicData.flatMap(({ name, topicId }) =>
        usesIds ? (this.#deps.metadata.topicById(topicId)?.name ?? []) : name,
      );
    return this.#context.whenDecided('WRITE', 'TOPIC', names);
  }

  async #beginAfter(decided: Promise<void> | undefined): Promise<ErrorCode> {
    if (decided !== undefined) await decided;
    this.#appends.begin();
    return ErrorCode.NONE;
  }

  /**
   * Asks the coordinator to verify the transaction, and then starts the appends. A log accepts a transactional batch
   * only if it comes with the verification result.
   */
  async #beginVerified(): Promise<ErrorCode> {
    const context = this.#context;
    const { transactionalId } = this.#request;
    await context.whenDecided('WRITE', 'TRANSACTIONAL_ID', () => (transactionalId === null ? [] : [transactionalId]));
    if (transactionalId === null || !context.isAuthorized('WRITE', 'TRANSACTIONAL_ID', transactionalId))
      return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    await this.#whenTopicsDecided();
    const batches = this.#transactionalBatches();
    const producer = soleProducerOf(batches);
    if (producer === null)
      return batches.length > 0 ? ErrorCode.INVALID_PRODUCER_ID_MAPPING : this.#beginAfter(undefined);
    const transaction = { transactionalId, producerId: producer.producerId, producerEpoch: producer.producerEpoch };
    this.#appends.begin(await verifyProduce(this.#deps.verification, transaction, batches, context.apiVersion));
    return ErrorCode.NONE;
  }

  /**
   * Returns the transactional batches to verify with the coordinator. Batches that already fail an earlier check are
   * left out.
   */
  #transactionalBatches(): TransactionalBatch[] {
    const { apiVersion } = this.#context;
    const usesIds = apiVersion >= TOPIC_IDS_VERSION;
    return this.#request.topicData.flatMap((topic) => {
      const known = usesIds ? this.#deps.metadata.topicById(topic.topicId) : this.#deps.metadata.topic(topic.name);
      if (known === undefined || checkTopicAccess(this.#context, known.name) !== ErrorCode.NONE) return [];
      return topic.partitionData.flatMap(({ index, records }) => {
        const bytes = records && toBytes(records);
        if (known.partitions[index] === undefined || validateProduceBatches(bytes, apiVersion) !== null) return [];
        return transactionalBatchOf(known.name, index, bytes!) ?? [];
      });
    });
  }

  /** Called once all batches are staged. Responds when they are written or replicated. */
  #acknowledge(): ProduceResponse | null | Promise<ProduceResponse | null> {
    const { acknowledgements } = this.#appends;
    if (acknowledgements.isComplete) return this.#conclude();
    const { promise, resolve } = Promise.withResolvers<ProduceResponse | null>();
    acknowledgements.whenComplete(this.#deps.purgatory, this.#request.timeoutMs, () => resolve(this.#conclude()));
    return promise;
  }

  #conclude(): ProduceResponse | null {
    const { response } = this.#appends;
    const hasError = response.responses.some(hasFailedPartition);
    const { quotas } = this.#deps;
    const throttleMs = quotas.isEnabled ? quotas.onProduced(this.#context) : 0;
    if (this.#request.acks === 0) {
      if (hasError) this.#context.connection.close('produce with acks=0 failed');
      else if (throttleMs > 0) this.#context.connection.mute(throttleMs);
      return null;
    }
    response.throttleTimeMs = throttleMs;
    if (hasError && this.#context.apiVersion >= LEADER_HINT_VERSION) this.#hintLeaders();
    return response;
  }

  /** KIP-951: reports the current leaders of partitions that this broker does not lead. */
  #hintLeaders(): void {
    const { metadata } = this.#deps;
    const { responses, nodeEndpoints } = this.#appends.response;
    for (const topic of responses) {
      for (const result of topic.partitionResponses) {
        if (result.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) continue;
        const partition = metadata.topic(topic.name)?.partitions[result.index];
        if (partition === undefined) continue;
        result.currentLeader = leaderHint(metadata, this.#context.listenerName, partition, nodeEndpoints);
      }
    }
  }
}

function hasFailedPartition({ partitionResponses }: TopicProduceResponse): boolean {
  return partitionResponses.some(({ errorCode }) => errorCode !== ErrorCode.NONE);
}

function failedResponse(request: ProduceRequest, errorCode: ErrorCode): ProduceResponse {
  return newProduceResponse({
    responses: request.topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) =>
        newPartitionProduceResponse({ index, errorCode, baseOffset: -1n }),
      ),
    })),
  });
}
