/**
 * Decides InitProducerId for a transactional ID. A producer sends it when it starts or recovers from an error
 * (KIP-360), and all earlier producers with that transactional ID are fenced.
 *
 * An open transaction is aborted first; the producer gets CONCURRENT_TRANSACTIONS and retries. When the epochs of the
 * producer ID are exhausted, a new ID replaces it.
 * Source: kafka.coordinator.transaction.TransactionCoordinator.handleInitProducerId.
 */
import { ErrorCode } from '@skarab/protocol';
import { decided, rejected, type Verdict } from '../runtime/decision.ts';
import { fenceAndAbort } from './fence-and-abort.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import { recordOf, type TransactionDependencies } from './transaction-dependencies.ts';
import {
  initialized,
  isEpochExhausted,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_TIMEOUT_MS,
  newTransactionMetadata,
  type TransactionMetadata,
} from './transaction-metadata.ts';
import type { InitProducerIdCall, ProducerIdAndEpoch, ProducerResult } from './transaction-requests.ts';

/** Returns a result without a producer ID. */
export function noProducer(errorCode: ErrorCode): ProducerResult {
  return { errorCode, producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
}

/** Decides an InitProducerId whose timeout and flags have been validated. */
export function initProducerId(
  deps: TransactionDependencies,
  call: InitProducerIdCall,
  nowMs: number,
): Verdict<ProducerResult, TransactionRecord> {
  const { transactionalId, expected } = call;
  const timeoutMs = call.enableTwoPhaseCommit ? NO_TIMEOUT_MS : call.timeoutMs;
  const known = deps.store.get(transactionalId);
  if (known?.isPending) return rejected(ErrorCode.CONCURRENT_TRANSACTIONS);

  const metadata = known?.metadata ?? created(deps, timeoutMs, nowMs);
  if (metadata === null) return rejected(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  if (expected !== null && !isOwnProducer(metadata, expected)) return rejected(ErrorCode.PRODUCER_FENCED);
  if (known !== undefined && metadata.state === 'Ongoing')
    return fenceAndAbort(deps, transactionalId, known, noProducer(ErrorCode.CONCURRENT_TRANSACTIONS), nowMs);

  const next = nextProducer(deps, metadata, expected);
  if (typeof next === 'number') return rejected(next);

  const { producerId, producerEpoch } = next;
  const after = initialized(metadata, { ...next, timeoutMs }, nowMs);
  deps.logger.info({ transactionalId, producerId, producerEpoch }, 'initialized a transactional producer');
  return decided([recordOf(deps, transactionalId, after)], { errorCode: ErrorCode.NONE, producerId, producerEpoch });
}

function created(deps: TransactionDependencies, timeoutMs: number, nowMs: number): TransactionMetadata | null {
  const producerId = deps.takeProducerId();
  return producerId === null ? null : newTransactionMetadata(producerId, timeoutMs, nowMs);
}

/**
 * Returns true if the request comes from this transactional ID's own producer. That is the case if any of these holds:
 * - The request expects the current producer ID.
 * - The request expects the previous producer ID, whose epochs were exhausted.
 * - The transactional ID has no producer epoch yet.
 */
function isOwnProducer(metadata: TransactionMetadata, expected: ProducerIdAndEpoch): boolean {
  return (
    metadata.producerEpoch === NO_PRODUCER_EPOCH ||
    expected.producerId === metadata.producerId ||
    (expected.producerId === metadata.previousProducerId && isEpochExhausted(expected.producerEpoch))
  );
}

type NextProducer = Pick<TransactionMetadata, 'producerId' | 'producerEpoch' | 'lastProducerEpoch'>;

/** Returns the ID and epochs that the producer gets, or an error. */
function nextProducer(
  deps: TransactionDependencies,
  metadata: TransactionMetadata,
  expected: ProducerIdAndEpoch | null,
): NextProducer | ErrorCode {
  const { producerId, producerEpoch, lastProducerEpoch } = metadata;
  const isCurrent = expected?.producerEpoch === producerEpoch;
  if (isEpochExhausted(producerEpoch)) {
    // The epochs are exhausted, and the request expects an epoch other than the current one. JVM Kafka fails an
    // assertion in this case, so the error is UNKNOWN_SERVER_ERROR.
    if (expected !== null && !isCurrent) return ErrorCode.UNKNOWN_SERVER_ERROR;
    const fresh = deps.takeProducerId();
    if (fresh === null) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    const last = expected === null ? NO_PRODUCER_EPOCH : producerEpoch;
    return { producerId: fresh, producerEpoch: 0, lastProducerEpoch: last };
  }

  if (expected === null) return { producerId, producerEpoch: producerEpoch + 1, lastProducerEpoch: NO_PRODUCER_EPOCH };
  if (producerEpoch === NO_PRODUCER_EPOCH || isCurrent)
    return { producerId, producerEpoch: producerEpoch + 1, lastProducerEpoch: producerEpoch };
  // The request is a retry whose first response was lost.
  if (expected.producerEpoch === lastProducerEpoch) return { producerId, producerEpoch, lastProducerEpoch };
  return ErrorCode.PRODUCER_FENCED;
}
