/**
 * Releases acquired records when their member leaves or their lock expires.
 *
 * Source: SharePartition.releaseAcquiredRecords, releaseAcquisitionLockOnTimeout.
 */
import type { AcquisitionLock } from './acquisition-locks.ts';
import type { InFlightBatch } from './in-flight-batch.ts';
import { NO_MEMBER } from './in-flight-state.ts';
import { isTerminal, RecordState } from './record-state.ts';
import { type ShareLedger, type StateChange, stateChange } from './share-ledger.ts';

/** Starts releasing all records of a member. */
export function releaseOf(ledger: ShareLedger, memberId: string): StateChange[] {
  const changes: StateChange[] = [];
  for (const batch of ledger.batches) {
    if (batch.whole?.memberId === memberId) splitAtStart(ledger, batch);
    for (const { firstOffset, lastOffset, state } of batch.states()) {
      if (state.memberId !== memberId && state.memberId !== NO_MEMBER) continue;
      if (state.state !== RecordState.ACQUIRED) continue;
      if (!state.startLeaving(stateAt(ledger, lastOffset), ledger.settings.deliveryCountLimit)) continue;
      changes.push(stateChange(firstOffset, lastOffset, state));
      countDone(ledger, firstOffset, lastOffset, state.state);
    }
  }
  return changes;
}

/** Releases the records of an expired lock, except those that are acknowledged or whose acknowledgement is pending. */
export function releaseExpired(ledger: ShareLedger, lock: AcquisitionLock): StateChange[] {
  const changes: StateChange[] = [];
  for (const batch of ledger.batchesFrom(lock.firstOffset, lock.lastOffset) ?? []) {
    splitAtStart(ledger, batch);
    for (const { firstOffset, lastOffset, state } of batch.states()) {
      const isOutside = firstOffset < lock.firstOffset || firstOffset > lock.lastOffset;
      if ((batch.whole === null && isOutside) || state.state !== RecordState.ACQUIRED) continue;
      if (!state.tryLeave(stateAt(ledger, lastOffset), ledger.settings.deliveryCountLimit)) continue;
      changes.push(stateChange(firstOffset, lastOffset, state));
      state.dropLock();
      if (!isTerminal(state.state)) ledger.mayHaveAvailable = true;
      countDone(ledger, firstOffset, lastOffset, state.state);
    }
  }
  return changes;
}

/** Splits a batch that contains the start offset: offsets before it are archived, the others become available. */
function splitAtStart(ledger: ShareLedger, batch: InFlightBatch): void {
  if (batch.whole?.state === RecordState.ACQUIRED && ledger.startsInside(batch.firstOffset, batch.lastOffset))
    batch.split(ledger.locks);
}

function stateAt({ startOffset }: ShareLedger, lastOffset: number): RecordState {
  return lastOffset < startOffset ? RecordState.ARCHIVED : RecordState.AVAILABLE;
}

function countDone(ledger: ShareLedger, firstOffset: number, lastOffset: number, state: RecordState): void {
  if (isTerminal(state)) ledger.deliveryCompleteCount += ledger.countFromStart(firstOffset, lastOffset);
}
