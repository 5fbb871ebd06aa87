/**
 * Runs the transactions of a producer, one after the other.
 *
 * The first request fences earlier producers with the same transactional ID, and ends their open transactions. This
 * must happen before the application reads committed offsets, so the request is sent when the producer is created.
 */
import { type KafkaError, StateError } from '@skarab/base';
import { ApiError, ErrorCode } from '@skarab/protocol';
import { ClientError, clientError } from '../client-error.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { ProducerIdentity } from '../core/producer/producer-identity.ts';
import type { Sender } from '../core/producer/sender.ts';
import { type TransactionFault, TransactionState, transactionFault } from '../core/producer/transaction-state.ts';
import { CoordinatorRequests, type ReadOffset } from './coordinator-requests.ts';
import type { GroupMetadata } from './transaction.ts';

export interface TransactionSettings {
  readonly transactionalId: string;
  readonly transactionTimeoutMs: number;
  readonly maxBlockMs: number;
}

export interface RecordFlow {
  /**
   * Resolves when all records so far have been written or have failed.
   *
   * @throws StateError if the producer is closed first.
   */
  settled(): Promise<void>;
  /** Fails the records that were never sent. */
  dropUnsent(error: KafkaError): void;
  schedule(): void;
  /** @throws StateError once the producer is closing. */
  checkOpen(): void;
}

export class Transactions {
  readonly #context: ClientContext;
  readonly #settings: TransactionSettings;
  readonly #sender: Sender;
  readonly #flow: RecordFlow;
  readonly #requests: CoordinatorRequests;
  readonly #state = new TransactionState();
  #initializing: Promise<void> | undefined;
  /** The promise of the commit or abort in progress. */
  #ending: Promise<void> | undefined;
  /** Requests that belong to the open transaction. */
  readonly #running = new Set<Promise<void>>();
  #isAdding = false;
  /** How many transactions have ended. */
  endedCount = 0;

  constructor(context: ClientContext, settings: TransactionSettings, sender: Sender, flow: RecordFlow) {
    this.#context = context;
    this.#settings = settings;
    this.#sender = sender;
    this.#flow = flow;
    this.#requests = new CoordinatorRequests(context.cluster, settings.transactionalId, settings.maxBlockMs);
    sender.gate = (topic, partition) => this.#state.admits(topic, partition);
    // If this fails, `begin` tries again and reports the error.
    this.#initialize().catch(() => {});
  }

  /**
   * @throws StateError unless a transaction is open.
   * @throws the error that has failed it.
   */
  checkOpen(): void {
    this.#state.check('open');
  }

  async begin(): Promise<void> {
    const { phase } = this.#state;
    // If the outcome of the last commit or abort is unknown, finish that commit or abort first.
    if (phase === 'committing' || phase === 'aborting') await this.#finish(phase === 'committing');
    this.#state.check('none');
    await this.#initialize();
    this.#flow.checkOpen();
    this.#state.begin();
  }

  /**
   * @throws ClientError with `abortable` or `fatal` set if the commit has failed.
   * @throws ClientError with the code TIMEOUT if the outcome is unknown. The call may then be repeated.
   */
  commit(): Promise<void> {
    return this.#finish(true);
  }

  /**
   * Like `commit`, but retries while the outcome is unknown.
   *
   * @throws ClientError, which is `abortable` or `fatal`.
   * @throws StateError once the producer is closed.
   */
  async commitForCertain(): Promise<void> {
    for (;;) {
      try {
        await this.commit();
        return;
      } catch (error) {
        const isUnknown = this.#state.phase === 'committing' && (error as Partial<KafkaError>).retriable === true;
        if (!isUnknown) throw error;
        this.#context.logger.warn({ error: String(error) }, 'the outcome of a transaction is still unknown');
      }
    }
  }

  /**
   * Aborts the transaction.
   *
   * @throws the same errors as `commit`.
   */
  abort(): Promise<void> {
    return this.#finish(false);
  }

  /** Waits for a commit or abort in progress. If a transaction is still open, aborts it. */
  async close(): Promise<void> {
    while (this.#ending !== undefined) await this.#ending.catch(() => {});
    if (this.#state.phase === 'open' || this.#state.phase === 'failed') await this.abort().catch(() => {});
  }

  async sendOffsets(offsets: readonly ReadOffset[], group: GroupMetadata): Promise<void> {
    this.checkOpen();
    if (this.failingOnError(() => offsets.length === 0)) return;
    await this.#runWithin('cannot commit offsets in the transaction', async () => {
      const { usesV2 } = this.#state;
      this.#state.onOffsetsAdded();
      await this.#requests.commitOffsets(this.#sender.identity!, offsets, group, usesV2);
    });
  }

  /** Call this when a batch has failed. Its transaction can then only be aborted. Returns the error for the callers. */
  onBatchFailed(error: ClientError): ClientError {
    const { phase } = this.#state;
    const isFatal =
      error.cause instanceof ApiError && error.code !== 'INVALID_PRODUCER_EPOCH' && isFatalCode(error.cause);
    if (phase !== 'open' && phase !== 'committing' && !isFatal) return error;
    const failure = this.#state.fail(error, isFatal);
    this.#flow.dropUnsent(failure);
    return failure;
  }

  /**
   * Call this when a record or an offset was refused before it joined a batch. The rest of its transaction must not be
   * committed.
   */
  onRefused(cause: unknown): void {
    if (this.#state.phase !== 'open') return;
    const { code, message } = clientError('a call has failed', cause);
    const error = new ClientError(code, `the transaction is incomplete, and must be aborted: ${message}`, { cause });
    this.#flow.dropUnsent(this.#state.fail(error, false));
  }

  /** Runs `call` and returns its result. If `call` throws, fails the transaction and rethrows the error. */
  failingOnError<Result>(call: () => Result): Result {
    try {
      return call();
    } catch (error) {
      this.onRefused(error);
      throw error;
    }
  }

  /**
   * Sends AddPartitionsToTxn if records are waiting for their partitions to be added to the transaction. Only
   * transactions of version 1 need this.
   */
  onStepped(): void {
    if (!this.#isAdding) void this.#addPartitions();
  }

  #initialize(): Promise<void> {
    this.#initializing ??= this.#attemptInitialize().catch((error: unknown) => {
      this.#initializing = undefined;
      throw error;
    });
    return this.#initializing;
  }

  async #attemptInitialize(): Promise<void> {
    try {
      this.#sender.identity = await this.#requests.init(this.#settings.transactionTimeoutMs);
    } catch (error) {
      throw clientError(`cannot initialize the transactional ID ${this.#settings.transactionalId}`, error);
    }
    this.#selectVersion();
  }

  /**
   * Selects the transaction version from the cluster's features. Returns true if this switches the producer to
   * version 2.
   */
  #selectVersion(): boolean {
    const usesV2 = this.#context.cluster.features.levelOf('transaction.version') >= 2;
    const isNew = usesV2 && !this.#state.usesV2;
    this.#state.usesV2 = usesV2;
    this.#sender.usesTransactionV2 = usesV2;
    return isNew;
  }

  async #addPartitions(): Promise<void> {
    const missing = this.#state.takeMissing();
    if (missing.size === 0) return;
    this.#isAdding = true;
    try {
      await this.#runWithin('cannot add partitions to the transaction', async () => {
        await this.#requests.addPartitions(this.#sender.identity!, missing);
        this.#state.onAdded(missing);
      });
    } catch (error) {
      this.#flow.dropUnsent(error as ClientError);
    }
    this.#isAdding = false;
    this.#flow.schedule();
  }

  /**
   * Ends the transaction once all its records have been written or have failed.
   *
   * @throws StateError if another call is already ending the transaction.
   */
  #finish(isCommit: boolean): Promise<void> {
    if (this.#ending !== undefined) return Promise.reject(new StateError('the transaction is ending already'));
    this.#ending = this.#settleAndEnd(isCommit).finally(() => {
      this.#ending = undefined;
    });
    return this.#ending;
  }

  async #settleAndEnd(isCommit: boolean): Promise<void> {
    // Reject new records from here on, because they might not be written before the transaction ends.
    this.#state.beginEnd(isCommit);
    if (!isCommit) this.#flow.dropUnsent(new StateError('the transaction was aborted'));
    await this.#flow.settled();
    // Wait for the transaction's other requests, which would otherwise be retried during the next transaction.
    await Promise.allSettled(this.#running);
    await this.#end(isCommit);
  }

  async #end(isCommit: boolean): Promise<void> {
    this.#state.beginEnd(isCommit);

    try {
      const { usesV2, isStarted, needsNewEpoch } = this.#state;
      const identity = this.#sender.identity!;
      const next = isStarted ? await this.#requests.end(identity, isCommit, usesV2) : undefined;
      const isUpgrade = this.#selectVersion();
      // Also raise the epoch if a request of this transaction got no response. Otherwise, offsets in that request could
      // reach the coordinator late and count for the next transaction.
      const mustRaise = next === undefined && (needsNewEpoch || isUpgrade || this.#requests.hasUnanswered);
      this.#sender.identity = mustRaise ? await this.#raiseEpoch(identity) : (next ?? identity);
      this.#state.onEnded();
      this.endedCount++;
    } catch (cause) {
      const error = clientError(`cannot ${isCommit ? 'commit' : 'abort'} the transaction`, withFencing(cause));
      const fault = faultOf(cause);
      const isUnknown = fault === 'retry' || fault === 'find';
      // If authentication has failed, this producer cannot ask whether the transaction was committed. Only its
      // successor can learn that, so the error is fatal.
      const isFatal = fault === 'fatal' || (isUnknown && isCommit && !error.retriable);
      if (isUnknown && !isFatal) throw error;
      throw this.#state.fail(error, isFatal);
    }
  }

  /** Raises the epoch, so that delayed batches of the last transaction cannot become part of the next one. */
  #raiseEpoch(identity: ProducerIdentity): Promise<ProducerIdentity> {
    return this.#requests.init(this.#settings.transactionTimeoutMs, identity);
  }

  /** Runs requests of the open transaction. If they fail, the transaction fails too. */
  async #runWithin(what: string, requests: () => Promise<void>): Promise<void> {
    const running = requests();
    this.#running.add(running);
    try {
      await running;
    } catch (cause) {
      const error = clientError(what, withFencing(cause));
      throw this.#state.phase === 'aborting' ? error : this.#state.fail(error, faultOf(cause) === 'fatal');
    } finally {
      this.#running.delete(running);
    }
  }
}

function faultOf(cause: unknown): TransactionFault {
  return cause instanceof ApiError ? transactionFault(cause.errorCode) : 'retry';
}

function isFatalCode({ errorCode }: ApiError): boolean {
  return transactionFault(errorCode) === 'fatal' && errorCode !== ErrorCode.INVALID_TXN_STATE;
}

/**
 * Translates INVALID_PRODUCER_EPOCH into a fencing error, because coordinators of old Kafka versions return that code
 * for fenced producers.
 */
function withFencing(error: unknown): unknown {
  const isFenced = error instanceof ApiError && error.errorCode === ErrorCode.INVALID_PRODUCER_EPOCH;
  return isFenced ? new ApiError(ErrorCode.PRODUCER_FENCED) : error;
}
