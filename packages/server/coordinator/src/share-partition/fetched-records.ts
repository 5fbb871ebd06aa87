/**
 * Describes the batches that a fetch returned, without their records, and finds the offset ranges that belong to
 * aborted transactions.
 *
 * Source: SharePartition.fetchAbortedTransactionRecordBatches.
 */
import type { OffsetRange } from './acquired-records.ts';

export interface FetchedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** -1 if the batch has no producer ID. */
  readonly producerId: number;
  readonly isTransactional: boolean;
  readonly isAbortMarker: boolean;
}

/** An aborted transaction that has records in the fetched batches. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** The result of a fetch from one partition. */
export interface FetchedRecords {
  readonly batches: readonly FetchedBatch[];
  /** Empty with isolation level read_uncommitted. */
  readonly abortedTransactions: readonly AbortedTransaction[];
}

/** Returns the ranges of batches that belong to aborted transactions. */
export function abortedRanges({ batches, abortedTransactions }: FetchedRecords): OffsetRange[] {
  const pending = [...abortedTransactions].sort((a, b) => a.firstOffset - b.firstOffset);
  const aborted = new Set<number>();
  const ranges: OffsetRange[] = [];
  for (const { baseOffset, lastOffset, producerId, isTransactional, isAbortMarker } of batches) {
    if (producerId === -1) continue;
    while (pending.length > 0 && pending[0]!.firstOffset <= lastOffset) aborted.add(pending.shift()!.producerId);
    if (isAbortMarker) aborted.delete(producerId);
    else if (isTransactional && aborted.has(producerId)) ranges.push({ firstOffset: baseOffset, lastOffset });
  }
  return ranges;
}
