/**
 * Verifies with the transaction coordinator that a transaction contains a partition before its first records are
 * appended there (KIP-890). For clients of transaction version 2, adds the partition to the transaction instead.
 *
 * Requests for one transactional ID are sent one at a time. Concurrent ones could fail with CONCURRENT_TRANSACTIONS.
 * Source: org.apache.kafka.server.transaction.AddPartitionsToTxnManager,
 * ReplicaManager.maybeSendPartitionsToTransactionCoordinator.
 */
import { backoffMs, type Clock, sleep } from '@skarab/base';
import type { ProducerIdAndEpoch, TopicPartition } from '@skarab/coordinator';
import { VerificationGuard } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import { TRANSACTION_STATE_TOPIC } from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { AddRemotePartitions } from './remote-transactions.ts';
import type { TransactionCoordinatorHost } from './transaction-coordinator-host.ts';

/**
 * The transaction features that a client's API version supports:
 * - 'default': neither of the following features.
 * - 'abortable': the client understands the error TRANSACTION_ABORTABLE.
 * - 'addPartitions': in addition, the broker adds partitions to the transaction for the client.
 */
type TransactionSupport = 'default' | 'abortable' | 'addPartitions';

export function supportOfProduce(apiVersion: number): TransactionSupport {
  return apiVersion > 11 ? 'addPartitions' : apiVersion > 10 ? 'abortable' : 'default';
}

export function supportOfOffsetCommit(apiVersion: number): TransactionSupport {
  return apiVersion > 4 ? 'addPartitions' : apiVersion > 3 ? 'abortable' : 'default';
}

export interface TransactionalProducer extends ProducerIdAndEpoch {
  readonly transactionalId: string;
}

export interface BatchToVerify extends TopicPartition {
  readonly baseSequence: number;
}

interface VerifiedBatch {
  readonly errorCode: ErrorCode;
  /** The verification guard that must accompany the batch when it is appended; null if the batch needs no guard. */
  readonly guard: VerificationGuard | null;
}

interface TransactionVerificationOptions {
  readonly nodeId: number;
  readonly replicas: ReplicaSet;
  readonly metadata: MetadataCache;
  readonly transactions: TransactionCoordinatorHost;
  /** Sends the request if the transactional ID's coordinator is on another broker. */
  readonly remote: AddRemotePartitions;
  /** `transaction.partition.verification.enable` */
  readonly isEnabled: () => boolean;
  /** `add.partitions.to.txn.retry.backoff.ms` */
  readonly retryBackoffMs: () => number;
  /** `add.partitions.to.txn.retry.backoff.max.ms`, capped at `request.timeout.ms`. */
  readonly retryMaxMs: () => number;
  readonly clock: Clock;
}

const INITIAL_BACKOFF_MS = 1;
/** The transaction version in which brokers, instead of producers, add partitions to a transaction. */
const TRANSACTION_VERSION = 2;

export class TransactionVerification {
  readonly #options: TransactionVerificationOptions;
  /** The last queued request of each transactional ID. */
  readonly #lastRequest = new Map<string, Promise<unknown>>();

  constructor(options: TransactionVerificationOptions) {
    this.#options = options;
  }

  /**
   * Like `verify`, but with retries. A partition cannot be added to a new transaction while the producer's previous
   * transaction is still being completed, so that case is retried.
   */
  async verifyWithRetries(
    producer: TransactionalProducer,
    batches: readonly BatchToVerify[],
    support: TransactionSupport,
  ): Promise<VerifiedBatch[]> {
    const { clock, retryBackoffMs, retryMaxMs } = this.#options;
    const deadlineMs = clock.monotonicMs() + retryMaxMs();
    // The first retries wait less than the configured backoff, because the previous transaction is usually completed
    // within milliseconds.
    for (let failures = 0; ; failures++) {
      const verified = await this.verify(producer, batches, support);
      const isConcurrent = verified.some(({ errorCode }) => errorCode === ErrorCode.CONCURRENT_TRANSACTIONS);
      if (support !== 'addPartitions' || !isConcurrent || clock.monotonicMs() >= deadlineMs) return verified;
      await sleep(clock, backoffMs({ initialMs: INITIAL_BACKOFF_MS, maxMs: retryBackoffMs() }, failures));
    }
  }

  /**
   * Verifies that the producer's transaction contains the partitions of its batches, or adds them if the client
   * supports that. Resolves with a result for each batch, in order.
   */
  async verify(
    producer: TransactionalProducer,
    batches: readonly BatchToVerify[],
    support: TransactionSupport,
  ): Promise<VerifiedBatch[]> {
    if (support !== 'addPartitions' && !this.#options.isEnabled())
      return batches.map(() => ({ errorCode: ErrorCode.NONE, guard: null }));
    const started = batches.map((batch) => this.#start(producer, batch, support));
    const unverified = batches.filter((_batch, index) => started[index]!.guard !== null);
    if (unverified.length === 0) return started;
    const errors = await this.#enqueue(producer.transactionalId, () => this.#request(producer, unverified, support));
    let next = 0;
    return started.map(({ errorCode, guard }) =>
      guard === null ? { errorCode, guard } : { errorCode: forProducer(errors[next++]!, support), guard },
    );
  }

  #start(producer: TransactionalProducer, at: BatchToVerify, support: TransactionSupport): VerifiedBatch {
    const { replicas, metadata } = this.#options;
    const { producerId, producerEpoch } = producer;
    const partition = replicas.get(at.topic, at.partition);
    if (partition === undefined) {
      const exists = metadata.topic(at.topic)?.partitions[at.partition] !== undefined;
      const errorCode = exists ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return { errorCode, guard: null };
    }
    const isAdded = support === 'addPartitions';
    const guard = partition.startTransactionVerification(producerId, at.baseSequence, producerEpoch, isAdded);
    return guard === null || guard instanceof VerificationGuard
      ? { errorCode: ErrorCode.NONE, guard }
      : { errorCode: guard, guard: null };
  }

  /** Never rejects. */
  async #request(
    producer: TransactionalProducer,
    partitions: readonly TopicPartition[],
    support: TransactionSupport,
  ): Promise<readonly ErrorCode[]> {
    const { nodeId, transactions, remote, metadata } = this.#options;
    const index = transactions.partitionFor(producer.transactionalId);
    const leader = metadata.topic(TRANSACTION_STATE_TOPIC)?.partitions[index]?.leader ?? -1;
    const isUnfenced = metadata.image.cluster.brokers.get(leader)?.fenced === false;
    if (!isUnfenced) return partitions.map(() => ErrorCode.COORDINATOR_NOT_AVAILABLE);
    const request = { ...producer, partitions };
    if (leader !== nodeId) return remote(leader, { ...request, verifyOnly: support !== 'addPartitions' });
    if (support !== 'addPartitions') return transactions.send('verifyPartitions', request);
    const error = await transactions.send('addPartitions', { ...request, transactionVersion: TRANSACTION_VERSION });
    return partitions.map(() => error);
  }

  /** Sends a request once all earlier requests for the same transactional ID have completed. `send` must not reject. */
  async #enqueue<R>(transactionalId: string, send: () => Promise<R>): Promise<R> {
    const previous = this.#lastRequest.get(transactionalId);
    const request = previous === undefined ? send() : previous.then(send);
    this.#lastRequest.set(transactionalId, request);
    const result = await request;
    if (this.#lastRequest.get(transactionalId) === request) this.#lastRequest.delete(transactionalId);
    return result;
  }
}

/** Translates a coordinator error to an error that the producer's API version understands. */
function forProducer(error: ErrorCode, support: TransactionSupport): ErrorCode {
  if (error === ErrorCode.PRODUCER_FENCED) return ErrorCode.INVALID_PRODUCER_EPOCH;
  if (error === ErrorCode.TRANSACTION_ABORTABLE && support === 'default') return ErrorCode.INVALID_TXN_STATE;
  return error;
}
