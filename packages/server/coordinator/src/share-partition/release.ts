/**
 * Releases acquired records when their member leaves or their lock expires.
 *
 * Source: SharePartition.releaseAcquiredRecords, releaseAcquisitionLockOnTimeout.
 */
import type { AcquisitionLock } from './acquisition-locks.ts';
import type { InFlightBatch } from './in-flight-batch.ts';
import { type InFlightRecords, type StateChange, stateChange } from './in-flight-records.ts';
import { NO_MEMBER } from './in-flight-state.ts';
import { isTerminal, RecordState } from './record-state.ts';

/** Starts releasing all records of a member. */
export function planRelease(inFlightRecords: InFlightRecords, memberId: string): StateChange[] {
  const changes: StateChange[] = [];
  for (const batch of inFlightRecords.batches) {
    if (batch.whole?.memberId === memberId) splitAtStart(inFlightRecords, batch);
    for (const { firstOffset, lastOffset, state } of batch.states()) {
      if (state.memberId !== memberId && state.memberId !== NO_MEMBER) continue;
      if (state.state !== RecordState.ACQUIRED) continue;
      if (!state.startLeaving(stateAt(inFlightRecords, lastOffset), inFlightRecords.settings)) continue;
      changes.push(stateChange(firstOffset, lastOffset, state));
      countDone(inFlightRecords, firstOffset, lastOffset, state.state);
    }
  }
  return changes;
}

/** Releases the records of an expired lock, except those that are acknowledged or whose acknowledgement is pending. */
export function releaseExpired(inFlightRecords: InFlightRecords, lock: AcquisitionLock): StateChange[] {
  const changes: StateChange[] = [];
  for (const batch of inFlightRecords.batchesFrom(lock.firstOffset, lock.lastOffset) ?? []) {
    splitAtStart(inFlightRecords, batch);
    for (const { firstOffset, lastOffset, state } of batch.states()) {
      const isOutside = firstOffset < lock.firstOffset || firstOffset > lock.lastOffset;
      if ((batch.whole === null && isOutside) || state.state !== RecordState.ACQUIRED) continue;
      if (!state.tryLeave(stateAt(inFlightRecords, lastOffset), inFlightRecords.settings)) continue;
      changes.push(stateChange(firstOffset, lastOffset, state));
      state.dropLock();
      if (state.isAcquirable) inFlightRecords.mayHaveAvailable = true;
      countDone(inFlightRecords, firstOffset, lastOffset, state.state);
    }
  }
  return changes;
}

/**
 * Splits an acquired batch that contains the start offset, so that the offsets before the start offset can be archived
 * while the later offsets become available.
 */
function splitAtStart(inFlightRecords: InFlightRecords, batch: InFlightBatch): void {
  if (batch.whole?.state === RecordState.ACQUIRED && inFlightRecords.startsInside(batch.firstOffset, batch.lastOffset))
    batch.split(inFlightRecords.locks);
}

function stateAt({ startOffset }: InFlightRecords, lastOffset: number): RecordState {
  return lastOffset < startOffset ? RecordState.ARCHIVED : RecordState.AVAILABLE;
}

function countDone(
  inFlightRecords: InFlightRecords,
  firstOffset: number,
  lastOffset: number,
  state: RecordState,
): void {
  if (isTerminal(state))
    inFlightRecords.deliveryCompleteCount += inFlightRecords.countFromStart(firstOffset, lastOffset);
}
