/**
 * Acquires fetched records for a member. These can be new records, or in-flight records that have become available
 * again.
 *
 * Source: SharePartition.acquire.
 */
import { acquireNew } from './acquire-new.ts';
import { acquireOffsets } from './acquire-offsets.ts';
import { type AcquiredRecords, offsetCount, without } from './acquired-records.ts';
import { type Acquired, type Acquisition, type AcquisitionRun, nothingAcquired } from './acquisition.ts';
import { archiveRecords, archiveStale } from './archive.ts';
import { isThrottled, throttleLimit } from './delivery-limits.ts';
import { abortedRanges, type FetchedRecords } from './fetched-records.ts';
import type { InFlightBatch } from './in-flight-batch.ts';
import type { InFlightRecords } from './in-flight-records.ts';
import { RecordState } from './record-state.ts';

export function acquire(
  inFlightRecords: InFlightRecords,
  acquisition: Acquisition,
  fetched: FetchedRecords,
  nowMs: number,
): Acquired {
  const first = fetched.batches[0];
  const last = fetched.batches.at(-1);
  if (acquisition.maxRecords <= 0 || first === undefined || last === undefined) return nothingAcquired;
  if (last.lastOffset < inFlightRecords.startOffset) return nothingAcquired;

  const { maxRecords, lastOffset } = limits(inFlightRecords, acquisition, last.lastOffset);
  if (maxRecords <= 0) return nothingAcquired;

  const run = { ...acquisition, maxRecords, inFlightRecords, batches: fetched.batches, nowMs };
  archiveStale(inFlightRecords, acquisition.fetchOffset, first.baseOffset);
  const baseOffset = adjustedBase(inFlightRecords, first.baseOffset);
  // Nothing can be acquired. The limit of record locks is reached, so only records that are already in flight could be
  // acquired. But the fetch returned only records after those, which means that the in-flight records are gone from the
  // log.
  if (lastOffset < baseOffset) return nothingAcquired;

  const inFlight = inFlightRecords.batches.range(Math.min(first.baseOffset, baseOffset), lastOffset);
  if (inFlight.length === 0)
    return withoutAborted(inFlightRecords, acquireNew(run, baseOffset, lastOffset, maxRecords), fetched);

  const acquired = acquireAmong(run, inFlight, first.baseOffset, baseOffset, lastOffset);
  if (acquired.records.length === 0) return acquired;
  inFlightRecords.closeGapTo(acquired.records.at(-1)!.lastOffset + 1);
  return withoutAborted(inFlightRecords, acquired, fetched);
}

/** Returns how many records may be acquired, and up to which offset. */
function limits(
  inFlightRecords: InFlightRecords,
  { maxRecords, fetchOffset }: Acquisition,
  lastOffset: number,
): { maxRecords: number; lastOffset: number } {
  const allowed = Math.min(maxRecords, inFlightRecords.settings.maxRecordLocks - inFlightRecords.inFlightRecordCount);
  if (allowed > 0 || fetchOffset > inFlightRecords.endOffset) return { maxRecords: allowed, lastOffset };
  // The limit of record locks is reached, so no new records can be acquired. Only consider records that are already in
  // flight, because some of them may have become available again.
  const before = inFlightRecords.endOffset - fetchOffset + 1;
  return { maxRecords: Math.min(maxRecords, before), lastOffset: Math.min(lastOffset, inFlightRecords.endOffset) };
}

/**
 * Returns the first offset to acquire. It is at least the start offset. If it lies inside an in-flight batch, the
 * beginning of that batch is returned instead.
 */
function adjustedBase({ batches, startOffset }: InFlightRecords, baseOffset: number): number {
  const floor = batches.floor(baseOffset);
  if (floor === undefined) return Math.max(baseOffset, startOffset);
  return floor.lastOffset >= baseOffset ? floor.firstOffset : baseOffset;
}

function acquireAmong(
  run: AcquisitionRun,
  inFlight: readonly InFlightBatch[],
  firstOffset: number,
  baseOffset: number,
  lastOffset: number,
): Acquired {
  const { inFlightRecords } = run;
  const records: AcquiredRecords[] = [];
  let { maxRecords } = run;
  let count = 0;
  let gapOffset = baseOffset;

  for (const batch of inFlight) {
    if (count >= maxRecords) break;
    if (inFlightRecords.isGapOpen) {
      if (gapOffset < batch.firstOffset) {
        const found = acquireNew(run, gapOffset, batch.firstOffset - 1, maxRecords - count);
        records.push(...found.records);
        count += found.count;
      }
      gapOffset = batch.lastOffset + 1;
      if (count >= maxRecords) break;
    }

    const limit = throttleLimit(inFlightRecords.settings.deliveryCountLimit);
    const isThrottledBatch = isThrottled(batch, firstOffset, lastOffset, limit);
    if (isThrottledBatch && count > 0) {
      maxRecords = 0;
      break;
    }

    const remaining = maxRecords - count;
    const isPart = !batch.isWithin(firstOffset, lastOffset) || (run.isRecordLimit && batch.length > remaining);
    if (isPart || batch.whole === null || isThrottledBatch) {
      if (batch.whole !== null) {
        if (!batch.whole.isAcquirable) continue;
        batch.split(inFlightRecords.locks);
      }

      const found = acquireOffsets(run, batch, firstOffset, lastOffset, remaining);
      records.push(...found.records);
      count += found.count;
      if (isThrottledBatch && found.count > 0) {
        maxRecords = 0;
        break;
      }

      continue;
    }

    if (!acquireWhole(run, batch)) continue;
    records.push({
      firstOffset: batch.firstOffset,
      lastOffset: batch.lastOffset,
      deliveryCount: batch.whole.deliveryCount,
    });
    count += batch.length;
  }

  const end = inFlight.at(-1)!.lastOffset;
  if (count < maxRecords && end < lastOffset) {
    const found = acquireNew(run, end + 1, lastOffset, maxRecords - count);
    records.push(...found.records);
    count += found.count;
  }

  return { records, count };
}

function acquireWhole({ inFlightRecords, memberId, nowMs }: AcquisitionRun, batch: InFlightBatch): boolean {
  const state = batch.whole!;
  if (!state.tryAcquire(memberId)) return false;
  const { recordLockDurationMs } = inFlightRecords.settings;
  state.setLock(inFlightRecords.locks.add(memberId, batch.firstOffset, batch.lastOffset, nowMs + recordLockDurationMs));
  return true;
}

function withoutAborted(inFlightRecords: InFlightRecords, acquired: Acquired, fetched: FetchedRecords): Acquired {
  if (fetched.abortedTransactions.length === 0) return acquired;
  const aborted = abortedRanges(fetched);
  for (const { firstOffset, lastOffset } of aborted) {
    const batches =
      inFlightRecords.batchesFrom(firstOffset, lastOffset) ?? inFlightRecords.batches.range(firstOffset, lastOffset);
    archiveRecords(inFlightRecords, batches, firstOffset, lastOffset, RecordState.ACQUIRED, true);
  }
  const records = without(acquired.records, aborted);
  return { records, count: offsetCount(records) };
}
