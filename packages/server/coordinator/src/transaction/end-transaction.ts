/**
 * Decides EndTxn from a client: the outcome is written, the client gets its response, then the markers are written.
 *
 * With epoch bump (transaction version 2), each end of a transaction raises the producer epoch. The epoch then
 * distinguishes a repeated request from a request for the next transaction:
 * ```
 *                    abort                    commit
 *                    repeated     next        repeated     next
 *   Empty            FENCED       abort       FENCED       INVALID_TXN_STATE
 *   CompleteAbort    NONE         abort       FENCED       INVALID_…
 *   CompleteCommit   INVALID_…    abort       NONE         INVALID_…
 * ```
 * Without epoch bump, the request must have the current epoch, and a repeated request gets NONE if the outcome is the
 * same.
 * Source: TransactionCoordinator.endTransaction, endTransactionWithTV1.
 */
import { ErrorCode, errorName } from '@skarab/protocol';
import { answered, rejected, type Verdict } from '../runtime/decision.ts';
import { decideEnd } from './complete-transaction.ts';
import { noProducer } from './init-producer-id.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import type { TransactionDependencies } from './transaction-dependencies.ts';
import {
  completed,
  isEpochExhausted,
  MAX_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  prepared,
  supportsEpochBump,
  type TransactionMetadata,
} from './transaction-metadata.ts';
import type { EndTransactionCall, ProducerResult } from './transaction-requests.ts';

type EndVerdict = Verdict<ProducerResult, TransactionRecord>;
/** Decides an EndTxn. */
export function endTransaction(deps: TransactionDependencies, call: EndTransactionCall, nowMs: number): EndVerdict {
  return supportsEpochBump(call.transactionVersion)
    ? endWithEpochBump(deps, call, nowMs)
    : endWithoutEpochBump(deps, call, nowMs);
}

function endWithoutEpochBump(deps: TransactionDependencies, call: EndTransactionCall, nowMs: number): EndVerdict {
  const { transactionalId, producerId, producerEpoch, isCommit } = call;
  const view = deps.store.get(transactionalId);
  if (view === undefined || view.metadata.producerId !== producerId)
    return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  const { metadata, isPending } = view;
  if (producerEpoch !== metadata.producerEpoch) return rejected(ErrorCode.PRODUCER_FENCED);
  if (isPending) return rejected(ErrorCode.CONCURRENT_TRANSACTIONS);
  if (metadata.state === 'Ongoing') {
    const end = { isCommit, transactionVersion: 0, nextProducerId: NO_PRODUCER_ID, isWithoutPartition: false };
    const after = prepared(metadata, end, nowMs);
    return decideEnd(deps, transactionalId, after, noProducer(ErrorCode.NONE));
  }
  if (hasOutcome(metadata, isCommit)) return answered(noProducer(ErrorCode.NONE));
  return rejectInvalidState(deps, call, metadata);
}

function endWithEpochBump(deps: TransactionDependencies, call: EndTransactionCall, nowMs: number): EndVerdict {
  const { transactionalId, producerId, producerEpoch, isCommit } = call;
  const view = deps.store.get(transactionalId);
  if (view === undefined) return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);

  const { metadata, isPending } = view;
  // Check for a pending change first, and only then check the producer ID. The producer may already have received a new
  // ID from a change that is not committed yet.
  if (isPending) return rejected(ErrorCode.CONCURRENT_TRANSACTIONS);

  const isEnded = metadata.state === 'CompleteCommit' || metadata.state === 'CompleteAbort';
  const isRepeatedOverReplacement =
    metadata.previousProducerId === producerId &&
    producerEpoch === MAX_PRODUCER_EPOCH - 1 &&
    metadata.producerEpoch === 0;
  const isRepeated = metadata.producerEpoch === producerEpoch + 1 || isRepeatedOverReplacement;
  if (metadata.producerId !== producerId && !isRepeatedOverReplacement)
    return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  if (producerEpoch !== metadata.producerEpoch && !(isEnded && isRepeated)) return rejected(ErrorCode.PRODUCER_FENCED);
  if (metadata.state === 'Ongoing') return bumpAndEnd(deps, call, metadata, nowMs);

  if (isRepeated && hasOutcome(metadata, isCommit)) {
    return answered({
      errorCode: ErrorCode.NONE,
      producerId: metadata.producerId,
      producerEpoch: metadata.producerEpoch,
    });
  }

  // The coordinator has aborted the transaction, usually after its timeout, while the commit was in flight. Clients
  // take INVALID_TXN_STATE for a bug, but recover from being fenced with a new producer (KAFKA-20785).
  if (isCommit && isRepeated && metadata.state === 'CompleteAbort') return rejected(ErrorCode.PRODUCER_FENCED);

  // Accept an abort even without an open transaction. A client that does not know whether its transaction has begun
  // aborts it to be safe.
  if (!isCommit && !(isEnded && isRepeated)) return bumpAndEnd(deps, call, metadata, nowMs);
  return rejectInvalidState(deps, call, metadata);
}

function bumpAndEnd(
  deps: TransactionDependencies,
  { transactionalId, isCommit, transactionVersion }: EndTransactionCall,
  metadata: TransactionMetadata,
  nowMs: number,
): EndVerdict {
  const nextProducerId = isEpochExhausted(metadata.producerEpoch) ? deps.takeProducerId() : NO_PRODUCER_ID;
  if (nextProducerId === null) return rejected(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  const isWithoutPartition = metadata.state !== 'Ongoing';
  const after = prepared(metadata, { isCommit, transactionVersion, nextProducerId, isWithoutPartition }, nowMs);
  const { producerId, producerEpoch } = completed(after, nowMs);
  return decideEnd(deps, transactionalId, after, { errorCode: ErrorCode.NONE, producerId, producerEpoch });
}

function hasOutcome(metadata: TransactionMetadata, isCommit: boolean): boolean {
  return metadata.state === (isCommit ? 'CompleteCommit' : 'CompleteAbort');
}

function rejectInvalidState(
  deps: TransactionDependencies,
  { transactionalId, isCommit }: EndTransactionCall,
  { state }: TransactionMetadata,
): EndVerdict {
  const error = ErrorCode.INVALID_TXN_STATE;
  deps.logger.warn(
    { transactionalId, state, isCommit, error: errorName(error) },
    'cannot end transaction in its current state',
  );
  return rejected(error);
}
