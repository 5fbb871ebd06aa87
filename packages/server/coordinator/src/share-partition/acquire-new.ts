/**
 * Acquires records that are not in flight yet. The new in-flight batches are aligned with the batch boundaries of the
 * log.
 *
 * Source: SharePartition.acquireNewBatchRecords, createBatches.
 */
import type { OffsetRange } from './acquired-records.ts';
import type { Acquired, AcquisitionRun } from './acquisition.ts';
import type { FetchedBatch } from './fetched-records.ts';
import { InFlightBatch } from './in-flight-batch.ts';
import { InFlightState } from './in-flight-state.ts';
import { RecordState } from './record-state.ts';

/**
 * Acquires the records from `firstOffset` to `lastOffset`. Stops early once `maxRecords` records are acquired, but
 * always finishes the current log batch.
 */
export function acquireNew(run: AcquisitionRun, firstOffset: number, lastOffset: number, maxRecords: number): Acquired {
  const { inFlightRecords, batches } = run;
  const first = inFlightRecords.batches.size === 0 ? Math.max(firstOffset, inFlightRecords.endOffset) : firstOffset;
  let last = lastOffset;
  if (maxRecords < last - first + 1) {
    last = batchEnd(batches, first + maxRecords - 1);
    if (inFlightRecords.isGapOpen) last = Math.min(last, lastOffset);
  }
  const acquired = run.isRecordLimit ? addLimited(run, first, last, maxRecords) : addBatches(run, first, last);
  if (inFlightRecords.batches.first!.firstOffset === first) inFlightRecords.startOffset = first;
  inFlightRecords.endOffset = Math.max(inFlightRecords.endOffset, last);
  const lastAcquired = run.isRecordLimit ? acquired[0]!.lastOffset : last;
  inFlightRecords.closeGapTo(lastAcquired + 1);
  return { records: acquired.map((range) => ({ ...range, deliveryCount: 1 })), count: lastAcquired - first + 1 };
}

/** Returns the last offset of the batch that contains `offset`. If no batch contains `offset`, returns `offset`. */
function batchEnd(batches: readonly FetchedBatch[], offset: number): number {
  const batch = batches.findLast(({ baseOffset }) => offset >= baseOffset);
  return batch !== undefined && offset <= batch.lastOffset ? batch.lastOffset : offset;
}

/**
 * Adds one in-flight batch. The member acquires at most `maxRecords` of its records, and the other records become
 * available.
 */
function addLimited(run: AcquisitionRun, firstOffset: number, lastOffset: number, maxRecords: number): OffsetRange[] {
  if (lastOffset - firstOffset + 1 <= maxRecords) {
    addBatch(run, firstOffset, lastOffset);
    return [{ firstOffset, lastOffset }];
  }
  const { inFlightRecords, memberId, nowMs } = run;
  const lastAcquired = firstOffset + maxRecords - 1;
  const batch = new InFlightBatch(
    firstOffset,
    lastOffset,
    new InFlightState(inFlightRecords.locks, RecordState.ACQUIRED, 1, memberId, null),
  );
  batch.splitAfter(inFlightRecords.locks, lastAcquired, nowMs + inFlightRecords.settings.recordLockDurationMs);
  inFlightRecords.batches.put(batch);
  inFlightRecords.mayHaveAvailable = true;
  return [{ firstOffset, lastOffset: lastAcquired }];
}

/** Adds batches of at least `batchSize` offsets, each starting at the base offset of a log batch. */
function addBatches(run: AcquisitionRun, firstOffset: number, lastOffset: number): OffsetRange[] {
  const { batchSize, batches } = run;
  const ranges: OffsetRange[] = [];
  let first = firstOffset;
  if (lastOffset - firstOffset + 1 > batchSize) {
    for (const { baseOffset } of batches) {
      if (baseOffset > lastOffset) break;
      if (baseOffset - first < batchSize) continue;
      ranges.push({ firstOffset: first, lastOffset: baseOffset - 1 });
      first = baseOffset;
    }
  }
  ranges.push({ firstOffset: first, lastOffset });
  for (const range of ranges) addBatch(run, range.firstOffset, range.lastOffset);
  return ranges;
}

function addBatch({ inFlightRecords, memberId, nowMs }: AcquisitionRun, firstOffset: number, lastOffset: number): void {
  const expirationMs = nowMs + inFlightRecords.settings.recordLockDurationMs;
  const lock = inFlightRecords.locks.add(memberId, firstOffset, lastOffset, expirationMs);
  const state = new InFlightState(inFlightRecords.locks, RecordState.ACQUIRED, 1, memberId, lock);
  inFlightRecords.batches.put(new InFlightBatch(firstOffset, lastOffset, state));
}
