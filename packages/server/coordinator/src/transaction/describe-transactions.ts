/**
 * Serves DescribeTransactions for one transactional ID, and one shard's part of ListTransactions (KIP-664, KIP-994,
 * KIP-1152).
 *
 * Source: TransactionCoordinator.handleDescribeTransactions, TransactionStateManager.listTransactionStates.
 */
import {
  type DescribeTransactionsResponseTransactionState,
  ErrorCode,
  type ListTransactionsResponseTransactionState,
  newDescribeTransactionsResponseTransactionState,
} from '@skarab/protocol';
import type { TransactionDependencies } from './transaction-dependencies.ts';
import type { TransactionMetadata } from './transaction-metadata.ts';
import type { TransactionState } from './transaction-state.ts';

/** Describes a transactional ID. Partitions whose marker is already written are left out. */
export function describeTransaction(
  { store, markers }: TransactionDependencies,
  transactionalId: string,
): DescribeTransactionsResponseTransactionState {
  const metadata = store.getNewest(transactionalId) && store.get(transactionalId)?.metadata;
  if (metadata === undefined) {
    return newDescribeTransactionsResponseTransactionState({
      transactionalId,
      errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
    });
  }

  return newDescribeTransactionsResponseTransactionState({
    transactionalId,
    transactionState: metadata.state,
    transactionTimeoutMs: metadata.timeoutMs,
    transactionStartTimeMs: BigInt(metadata.startTimestampMs),
    producerId: BigInt(metadata.producerId),
    producerEpoch: metadata.producerEpoch,
    topics: markers.remaining(transactionalId, metadata).byTopic(),
  });
}

/** The filters of ListTransactions; null if a filter is not set. */
export interface TransactionFilter {
  readonly states: ReadonlySet<TransactionState> | null;
  readonly producerIds: ReadonlySet<number> | null;
  /** Only transactions that began more than this many milliseconds ago match. */
  readonly longerThanMs: number | null;
  /** A pattern that must match the whole transactional ID. */
  readonly pattern: { matches(text: string): boolean } | null;
}

/** Returns the shard's transactions that pass the filter. */
export function listTransactions(
  { store }: TransactionDependencies,
  filter: TransactionFilter,
  nowMs: number,
): ListTransactionsResponseTransactionState[] {
  const listed: ListTransactionsResponseTransactionState[] = [];
  for (const [transactionalId, { metadata }] of store.entries()) {
    if (!passes(filter, transactionalId, metadata, nowMs)) continue;
    const { producerId, state } = metadata;
    listed.push({ transactionalId, producerId: BigInt(producerId), transactionState: state });
  }
  return listed;
}

function passes(
  filter: TransactionFilter,
  transactionalId: string,
  metadata: TransactionMetadata,
  nowMs: number,
): boolean {
  const { states, producerIds, longerThanMs, pattern } = filter;
  if (producerIds !== null && !producerIds.has(metadata.producerId)) return false;
  if (states !== null && !states.has(metadata.state)) return false;
  if (longerThanMs !== null && nowMs - metadata.startTimestampMs <= longerThanMs) return false;
  return pattern === null || pattern.matches(transactionalId);
}
