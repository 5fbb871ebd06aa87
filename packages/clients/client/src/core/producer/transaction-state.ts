/**
 * The state of a transactional producer: what it may do next, and what errors mean for its transaction.
 *
 * There are two kinds of error. After an abortable error, only `abort` is allowed. After a fatal error, the producer
 * cannot be used any more.
 *
 * There are two versions of transactions:
 *
 * - Version 2 (KIP-890): brokers add a partition to the transaction when they receive its records. Each commit or abort
 *   returns a new epoch.
 * - Version 1: the producer adds a partition before it sends records. The epoch is raised only after errors (KIP-360).
 *
 * Source: org.apache.kafka.clients.producer.internals.TransactionManager.
 */
import { StateError } from '@skarab/base';
import { ErrorCode, isRetriable } from '@skarab/protocol';
import { ClientError } from '../../client-error.ts';

export type TransactionPhase = 'none' | 'open' | 'failed' | 'committing' | 'aborting' | 'fatal';

/** What to do after an error. `find` means looking up the coordinator again and then retrying. */
export type TransactionFault = 'retry' | 'find' | 'abortable' | 'fatal';

const FATAL: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
]);

/**
 * Classifies an error from the transaction coordinator. INVALID_PRODUCER_EPOCH is fatal when it comes from the
 * coordinator, although it is not fatal in a Produce response.
 */
export function transactionFault(errorCode: ErrorCode): TransactionFault {
  if (errorCode === ErrorCode.NOT_COORDINATOR || errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE) return 'find';
  if (isRetriable(errorCode)) return 'retry';
  return FATAL.has(errorCode) || errorCode === ErrorCode.INVALID_PRODUCER_EPOCH ? 'fatal' : 'abortable';
}

export class TransactionState {
  #phase: TransactionPhase = 'none';
  #error: ClientError | undefined;
  /** Whether transactions of version 2 are in use. This changes only between transactions. */
  usesV2 = false;
  /** Whether the transaction exists at the coordinator, and so must be ended there. */
  #isStarted = false;
  /**
   * Set after an abortable error. Such an error may leave batches on their way to a broker, and only a higher producer
   * epoch keeps them out of the log.
   */
  #needsNewEpoch = false;
  readonly #added = new Set<string>();
  /** The partitions that still have to be added to the transaction, by topic. */
  #missing = new Map<string, Set<number>>();

  get phase(): TransactionPhase {
    return this.#phase;
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }

  /** True if the epoch must be raised after the end of the transaction. */
  get needsNewEpoch(): boolean {
    return this.#needsNewEpoch;
  }

  /**
   * Opens a transaction.
   *
   * @throws StateError if the previous transaction has not ended.
   * @throws ClientError if the producer has had a fatal error.
   */
  begin(): void {
    this.check('none');
    this.#phase = 'open';
  }

  /**
   * Checks that the producer is in this phase.
   *
   * @throws ClientError if the transaction or the producer has failed.
   * @throws StateError if the producer is in another phase.
   */
  check(phase: TransactionPhase): void {
    if (this.#phase === phase) return;
    if (this.#phase === 'fatal' || (this.#phase === 'failed' && phase !== 'none')) throw this.#error!;
    throw new StateError(phase === 'none' ? 'the last transaction has not ended' : 'no transaction is open');
  }

  /**
   * Returns whether records may be sent to a partition now. If not, the producer has to add the partition to the
   * transaction first.
   */
  admits(topic: string, partition: number): boolean {
    if (this.usesV2) {
      this.#isStarted = true;
      return true;
    }
    if (this.#added.has(`${partition}:${topic}`)) return true;
    const partitions = this.#missing.get(topic);
    if (partitions === undefined) this.#missing.set(topic, new Set([partition]));
    else partitions.add(partition);
    return false;
  }

  /** Returns and clears the partitions that still have to be added to the transaction. */
  takeMissing(): ReadonlyMap<string, ReadonlySet<number>> {
    const missing = this.#missing;
    this.#missing = new Map();
    return missing;
  }

  onAdded(partitions: ReadonlyMap<string, ReadonlySet<number>>): void {
    this.#isStarted = true;
    for (const [topic, ids] of partitions) for (const id of ids) this.#added.add(`${id}:${topic}`);
  }

  /** Call this when offsets were added to the transaction, which also starts it at the coordinator. */
  onOffsetsAdded(): void {
    this.#isStarted = true;
  }

  /**
   * Records a failure, and returns the error for callers. Any error during an abort is fatal, because another abort
   * would fail too.
   */
  fail(error: ClientError, isFatal: boolean): ClientError {
    if (this.#phase === 'fatal') return this.#error!;
    const becomesFatal = isFatal || this.#phase === 'aborting';
    const { code, message, retriable, cause } = error;
    this.#error = new ClientError(code, message, {
      retriable,
      abortable: !becomesFatal,
      fatal: becomesFatal,
      cause,
    });
    this.#phase = becomesFatal ? 'fatal' : 'failed';
    this.#needsNewEpoch = !this.usesV2;
    return this.#error;
  }

  /**
   * Begins a commit or an abort.
   *
   * @throws the errors of `check`.
   */
  beginEnd(isCommit: boolean): void {
    const next = isCommit ? 'committing' : 'aborting';
    // A commit or an abort may be repeated after a timeout, because the outcome of the first attempt is unknown.
    if (this.#phase !== next && (isCommit || this.#phase !== 'failed')) this.check('open');
    this.#phase = next;
    if (!isCommit) this.#missing.clear();
  }

  onEnded(): void {
    this.#phase = 'none';
    this.#error = undefined;
    this.#isStarted = false;
    this.#needsNewEpoch = false;
    this.#added.clear();
    this.#missing.clear();
  }
}
