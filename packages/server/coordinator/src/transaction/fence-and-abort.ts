/**
 * Decides an abort that the coordinator itself initiates for an open transaction. The producer is fenced by raising its
 * epoch.
 *
 * - Before transaction version 2, the epoch is raised only to fence the producer. The raised epoch stays in memory even
 *   if it cannot be written.
 * - From transaction version 2 on, every end of a transaction raises the epoch anyway. If the epochs are exhausted, the
 *   producer gets a new ID.
 *
 * Source: TransactionMetadata.prepareFenceProducerEpoch, TransactionCoordinator.endTransaction (isFromClient = false).
 */
import { ErrorCode } from '@skarab/protocol';
import { type Decision, type Rejection, rejected } from '../runtime/decision.ts';
import { decideEnd } from './complete-transaction.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import type { TransactionDependencies } from './transaction-dependencies.ts';
import {
  isEpochExhausted,
  MAX_PRODUCER_EPOCH,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  prepared,
  supportsEpochBump,
} from './transaction-metadata.ts';
import type { TransactionView } from './transaction-store.ts';

/** Decides the abort. `response` is sent once the abort decision is committed to the log. */
export function fenceAndAbort<R>(
  deps: TransactionDependencies,
  transactionalId: string,
  { metadata, hasFailedFence }: TransactionView,
  response: R,
  nowMs: number,
): Decision<R, TransactionRecord> | Rejection {
  const transactionVersion = deps.transactionVersion();
  const end = { isCommit: false, isWithoutPartition: false };
  if (!supportsEpochBump(transactionVersion)) {
    const isKept = hasFailedFence || metadata.producerEpoch === MAX_PRODUCER_EPOCH;
    const producerEpoch = isKept ? metadata.producerEpoch : metadata.producerEpoch + 1;
    const fenced = { ...metadata, producerEpoch, lastProducerEpoch: NO_PRODUCER_EPOCH };
    const after = prepared(fenced, { ...end, transactionVersion: 0, nextProducerId: NO_PRODUCER_ID }, nowMs);
    const onFailed = (): void => deps.store.keepFailedFence(transactionalId, producerEpoch);
    return decideEnd(deps, transactionalId, after, response, onFailed);
  }

  const nextProducerId = isEpochExhausted(metadata.producerEpoch) ? deps.takeProducerId() : NO_PRODUCER_ID;
  if (nextProducerId === null) return rejected(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  const after = prepared(metadata, { ...end, transactionVersion, nextProducerId }, nowMs);
  return decideEnd(deps, transactionalId, after, response);
}
