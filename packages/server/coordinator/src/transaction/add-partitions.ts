/**
 * Decides AddPartitionsToTxn, which begins a transaction or adds partitions to it, and its verify-only form.
 *
 * AddOffsetsToTxn is decided the same way, with the group's partition of `__consumer_offsets`.
 * Source: TransactionCoordinator.handleAddPartitionsToTransaction, handleVerifyPartitionsInTransaction.
 */
import { ErrorCode } from '@skarab/protocol';
import { decided, rejected, type Verdict } from '../runtime/decision.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import { recordOf, type TransactionDependencies } from './transaction-dependencies.ts';
import { extended } from './transaction-metadata.ts';
import type { AddPartitionsCall, PartitionErrors, VerifyPartitionsCall } from './transaction-requests.ts';
import { isPrepared } from './transaction-state.ts';

/**
 * Decides AddPartitionsToTxn. If the transaction already has all the partitions, responds with NONE and writes no
 * record.
 */
export function addPartitions(
  deps: TransactionDependencies,
  call: AddPartitionsCall,
  nowMs: number,
): Verdict<ErrorCode, TransactionRecord> {
  const { transactionalId, producerId, producerEpoch, partitions, transactionVersion } = call;
  const view = deps.store.get(transactionalId);
  if (view === undefined) return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  const { metadata, isPending } = view;
  // Check for a pending change first, and only then check the producer ID. The producer may already have received a new
  // ID from a change that is not committed yet.
  if (isPending) return rejected(ErrorCode.CONCURRENT_TRANSACTIONS);
  if (metadata.producerId !== producerId) return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  if (metadata.producerEpoch !== producerEpoch) return rejected(ErrorCode.PRODUCER_FENCED);
  if (metadata.state === 'Ongoing' && partitions.every((partition) => metadata.partitions.has(partition)))
    return rejected(ErrorCode.NONE);
  const after = extended(metadata, partitions, transactionVersion, nowMs);
  return decided([recordOf(deps, transactionalId, after)], ErrorCode.NONE);
}

/** Checks whether the transaction contains the partitions, according to the committed state. */
export function verifyPartitions({ store }: TransactionDependencies, call: VerifyPartitionsCall): PartitionErrors {
  const { transactionalId, producerId, producerEpoch, partitions } = call;
  const all = (error: ErrorCode): PartitionErrors => partitions.map(() => error);
  const metadata = store.get(transactionalId)?.metadata;
  if (metadata === undefined || metadata.producerId !== producerId) return all(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  if (metadata.producerEpoch !== producerEpoch) return all(ErrorCode.PRODUCER_FENCED);
  if (isPrepared(metadata.state)) return all(ErrorCode.CONCURRENT_TRANSACTIONS);
  return partitions.map((partition) =>
    metadata.partitions.has(partition) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE,
  );
}
