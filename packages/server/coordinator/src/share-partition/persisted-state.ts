/**
 * Restores a share partition's in-flight records from its persisted state.
 *
 * Source: SharePartition.maybeInitialize.
 */
import { ErrorCode } from '@skarab/protocol';
import { InFlightBatch } from './in-flight-batch.ts';
import type { InFlightRecords } from './in-flight-records.ts';
import { InFlightState, NO_MEMBER } from './in-flight-state.ts';
import { isRecordState, isTerminal } from './record-state.ts';
import type { ShareProblem } from './share-problem.ts';

/** Both offsets are inclusive. */
export interface PersistedBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** A start offset of -1 means that the state was initialized but never written. */
export interface PersistedState {
  readonly stateEpoch: number;
  readonly startOffset: number;
  readonly stateBatches: readonly PersistedBatch[];
}

/** Adds the persisted batches to the in-flight records. Returns a problem if they are invalid. */
export function restoreInFlightRecords(
  inFlightRecords: InFlightRecords,
  startOffset: number,
  stateBatches: readonly PersistedBatch[],
): ShareProblem | null {
  inFlightRecords.startOffset = startOffset;
  inFlightRecords.endOffset = startOffset;
  let gapOffset = -1;
  let lastOffset = startOffset - 1;

  for (const batch of stateBatches) {
    const { deliveryState } = batch;
    if (batch.firstOffset < startOffset || batch.lastOffset < batch.firstOffset || !isRecordState(deliveryState))
      return {
        error: ErrorCode.UNKNOWN_SERVER_ERROR,
        message: 'The persisted state of the share partition is invalid',
      };

    if (gapOffset === -1 && batch.firstOffset > lastOffset + 1) gapOffset = lastOffset + 1;
    ({ lastOffset } = batch);
    const state = new InFlightState(inFlightRecords.locks, deliveryState, batch.deliveryCount, NO_MEMBER, null);
    const inFlight = new InFlightBatch(batch.firstOffset, lastOffset, state);
    inFlightRecords.batches.put(inFlight);
    if (isTerminal(deliveryState)) inFlightRecords.deliveryCompleteCount += inFlight.length;
  }

  if (inFlightRecords.batches.size === 0) return null;
  inFlightRecords.mayHaveAvailable = true;
  inFlightRecords.endOffset = lastOffset;
  if (gapOffset !== -1) inFlightRecords.gap = { endOffset: lastOffset, startOffset: gapOffset };
  inFlightRecords.moveStart();
  return null;
}
