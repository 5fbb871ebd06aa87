/**
 * Archives records that can no longer be delivered: deleted from the log, compacted away, or part of an aborted
 * transaction.
 *
 * Source: SharePartition.archiveRecords, updateCacheAndOffsets, maybeArchiveStaleBatches.
 */
import type { InFlightBatch } from './in-flight-batch.ts';
import type { InFlightRecords } from './in-flight-records.ts';
import { isTerminal, RecordState } from './record-state.ts';

/**
 * Archives the offsets from `firstOffset` to `lastOffset` that are in state `from`. Returns true if any offset was
 * archived.
 */
export function archiveRecords(
  inFlightRecords: InFlightRecords,
  batches: Iterable<InFlightBatch>,
  firstOffset: number,
  lastOffset: number,
  from: RecordState,
  isCounted: boolean,
): boolean {
  let isAny = false;
  for (const batch of batches) {
    if (batch.firstOffset > lastOffset) break;
    if (batch.whole !== null) {
      if (batch.whole.state !== from) continue;
      if (!batch.isWithin(firstOffset, lastOffset)) batch.split(inFlightRecords.locks);
    }
    for (const one of batch.states()) {
      if (one.state.state !== from || one.firstOffset < firstOffset || one.lastOffset > lastOffset) continue;
      one.state.archive();
      if (isCounted) inFlightRecords.deliveryCompleteCount += one.lastOffset - one.firstOffset + 1;
      isAny = true;
    }
  }

  return isAny;
}

/**
 * Archives the available records between `fetchOffset` and `baseOffset`. A fetch found no batch in that range, so these
 * records are gone from the log.
 */
export function archiveStale(inFlightRecords: InFlightRecords, fetchOffset: number, baseOffset: number): void {
  const { batches } = inFlightRecords;
  if (batches.size === 0 || fetchOffset >= baseOffset) return;
  const floor = batches.floor(fetchOffset);
  const from = floor !== undefined && floor.lastOffset >= fetchOffset ? floor.firstOffset : fetchOffset;
  const stale = batches.range(from, baseOffset - 1);
  if (archiveRecords(inFlightRecords, stale, fetchOffset, baseOffset - 1, RecordState.AVAILABLE, true))
    inFlightRecords.mayHaveAvailable = true;
}

/** Moves the start offset to the new start of the log. Records that are acquired keep their state. */
export function moveToLogStart(inFlightRecords: InFlightRecords, logStartOffset: number): void {
  if (logStartOffset <= inFlightRecords.startOffset) return;
  if (inFlightRecords.batches.size === 0) {
    inFlightRecords.startOffset = logStartOffset;
    inFlightRecords.endOffset = logStartOffset;
    inFlightRecords.deliveryCompleteCount = 0;
    return;
  }
  const goneCount = countTerminal(inFlightRecords, logStartOffset);
  const { batches, startOffset } = inFlightRecords;
  if (archiveRecords(inFlightRecords, batches, startOffset, logStartOffset - 1, RecordState.AVAILABLE, false))
    inFlightRecords.mayHaveAvailable = true;
  inFlightRecords.startOffset = logStartOffset;
  inFlightRecords.deliveryCompleteCount -= goneCount;
  inFlightRecords.endOffset = Math.max(inFlightRecords.endOffset, logStartOffset);
}

/** Counts the completed offsets between the start offset and `endOffset`, exclusive. */
function countTerminal({ batches, startOffset }: InFlightRecords, endOffset: number): number {
  let count = 0;
  for (const batch of batches) {
    if (batch.firstOffset >= endOffset) break;
    for (const { firstOffset, lastOffset, state } of batch.states())
      if (isTerminal(state.state))
        count += Math.max(0, Math.min(endOffset - 1, lastOffset) - Math.max(startOffset, firstOffset) + 1);
  }
  return count;
}
