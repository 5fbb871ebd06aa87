/**
 * Applies a member's acknowledgement of acquired records. An acknowledgement takes effect as a whole or not at all.
 *
 * Source: SharePartition.acknowledge.
 */
import type { InFlightBatch } from './in-flight-batch.ts';
import { type InFlightRecords, type StateChange, stateChange } from './in-flight-records.ts';
import { failedState, type InFlightState, NO_MEMBER } from './in-flight-state.ts';
import { AcknowledgeType, isTerminal, RecordState, stateAfter } from './record-state.ts';
import { invalidRequest, invalidState, type ShareProblem } from './share-problem.ts';

/** The acknowledgement of a range of offsets. It has either one type for all offsets, or one type per offset. */
export interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The acknowledgement types: one for all offsets, or one per offset. The list is never empty. */
  readonly acknowledgeTypes: readonly number[];
}

const CHANGING = 'The record state is invalid. The acknowledgement of delivery could not be completed.';
const types: ReadonlySet<number> = new Set(Object.values(AcknowledgeType));

/**
 * Starts the state changes for one acknowledgement batch, and adds them to `changes`. Returns an error if the whole
 * acknowledgement must fail.
 */
export function acknowledgeBatch(
  inFlightRecords: InFlightRecords,
  memberId: string,
  acknowledged: AcknowledgementBatch,
  changes: StateChange[],
  nowMs: number,
): ShareProblem | null {
  const { acknowledgeTypes, firstOffset, lastOffset } = acknowledged;
  if (acknowledgeTypes.some((type) => !types.has(type)))
    return invalidRequest(`Invalid acknowledge type: [${acknowledgeTypes.join(', ')}]`);
  // The whole batch lies before the start offset, so its records are already gone from the log.
  if (lastOffset < inFlightRecords.startOffset) return null;
  const batches = batchesOf(inFlightRecords, acknowledged);
  if (!Array.isArray(batches)) return batches;
  for (const batch of batches) {
    if (batch.lastOffset < inFlightRecords.startOffset) continue;
    const problem = acknowledgeInBatch(inFlightRecords, memberId, acknowledged, batch, changes, nowMs);
    if (problem !== null) return problem;
  }
  return null;

  function batchesOf(
    from: InFlightRecords,
    { firstOffset: first }: AcknowledgementBatch,
  ): InFlightBatch[] | ShareProblem {
    const isCut = from.batches.floor(first) === undefined && from.startsInside(firstOffset, lastOffset);
    const found = from.batchesFrom(isCut ? from.startOffset : first, lastOffset);
    if (found === undefined)
      return invalidState('Batch record not found. The request batch offsets are not found in the cache.');
    const end = found.at(-1)!.lastOffset;
    if (end < first)
      return invalidRequest('Batch record not found. The first offset in request is past acquired records.');
    if (end < lastOffset)
      return invalidRequest('Batch record not found. The last offset in request is past acquired records.');
    return found;
  }
}

function acknowledgeInBatch(
  inFlightRecords: InFlightRecords,
  memberId: string,
  acknowledged: AcknowledgementBatch,
  batch: InFlightBatch,
  changes: StateChange[],
  nowMs: number,
): ShareProblem | null {
  const { whole } = batch;
  const { firstOffset, lastOffset, acknowledgeTypes } = acknowledged;

  if (whole !== null) {
    if (whole.memberId === NO_MEMBER)
      return invalidState('The batch cannot be acknowledged. The batch is not in the acquired state.');
    if (whole.memberId !== memberId) return invalidState('Member is not the owner of batch record');
    if (whole.isChanging) return invalidState(CHANGING);

    const isSimple =
      batch.isWithin(firstOffset, lastOffset) &&
      acknowledgeTypes.length === 1 &&
      !inFlightRecords.startsInside(batch.firstOffset, batch.lastOffset);

    if (isSimple) {
      if (whole.state !== RecordState.ACQUIRED)
        return invalidState('The batch cannot be acknowledged. The batch is not in the acquired state.');
      return acknowledgeState(
        inFlightRecords,
        whole,
        batch.firstOffset,
        batch.lastOffset,
        acknowledgeTypes[0]!,
        changes,
        nowMs,
      );
    }

    if (whole.state !== RecordState.ACQUIRED)
      return invalidState('The batch cannot be acknowledged. The subset batch is not in the acquired state.');
    batch.split(inFlightRecords.locks);
  }

  for (const { firstOffset: offset, state } of batch.states()) {
    if (offset < firstOffset || offset < inFlightRecords.startOffset) continue;
    if (offset > lastOffset) break;
    const type = acknowledgeTypes.length > 1 ? acknowledgeTypes[offset - firstOffset]! : acknowledgeTypes[0]!;
    const problem =
      checkOffset(state, memberId) ?? acknowledgeState(inFlightRecords, state, offset, offset, type, changes, nowMs);
    if (problem !== null) return problem;
  }

  return null;
}

function checkOffset(state: InFlightState, memberId: string): ShareProblem | null {
  if (state.state !== RecordState.ACQUIRED)
    return invalidState('The offset cannot be acknowledged. The offset is not acquired.');
  if (state.isChanging) return invalidState(CHANGING);
  return state.memberId === memberId ? null : invalidState('Member is not the owner of offset');
}

function acknowledgeState(
  inFlightRecords: InFlightRecords,
  state: InFlightState,
  firstOffset: number,
  lastOffset: number,
  type: number,
  changes: StateChange[],
  nowMs: number,
): ShareProblem | null {
  const { settings } = inFlightRecords;
  const { renewAcknowledgeEnable, recordLockDurationMs } = settings;
  if (type === AcknowledgeType.RENEW) {
    if (!renewAcknowledgeEnable) return invalidState('Renewing acquisition locks is not enabled for the group.');
    state.dropLock();
    state.setLock(inFlightRecords.locks.add(state.memberId, firstOffset, lastOffset, nowMs + recordLockDurationMs));
    return null;
  }

  const isRejected = type === AcknowledgeType.REJECT;
  if (!state.startLeaving(isRejected ? failedState(settings) : stateAfter[type]!, settings))
    return invalidState('Unable to acknowledge records for the batch');
  changes.push(stateChange(firstOffset, lastOffset, state, isRejected));
  if (isTerminal(state.state)) inFlightRecords.deliveryCompleteCount += lastOffset - firstOffset + 1;
  return null;
}
