/**
 * Stages an append: validates it completely before anything is changed.
 *
 * 1. A leader validates the batch, assigns its offsets and checks its size. A follower checks the CRCs, epochs and
 *    offsets of all complete batches.
 * 2. The free space and the producer state are checked.
 * 3. A new segment is started if necessary.
 * 4. The batches are staged.
 *
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog (append, analyzeAndValidateRecords).
 */
import { CorruptDataError } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import {
  type AppendOrigin,
  assignOffsets,
  iterateBatches,
  type RecordBatch,
  RecordBatch as RecordBatchView,
  type ValidatedBatch,
  type ValidationFailure,
  validateAndAssignOffsets,
  validateAtOnce,
} from '@skarab/records';
import { appendRules } from './append-rules.ts';
import { claimSpace } from './append-space.ts';
import type { LogState } from './log-state.ts';
import { MAX_RELATIVE_OFFSET } from './offset-index.ts';
import { applyProducers, checkProducers, type ProducerContext } from './producer-check.ts';
import type { BatchMetadata } from './producer-state-entry.ts';
import type { AppendOptions, AppendResult } from './results.ts';
import { roll } from './rolling.ts';

/**
 * A disk counts as hanging once a write takes `HANGING_MS`. At most `MAX_HANGING_BYTES` may then wait for that disk,
 * because waiting batches hold request memory that appends to other disks need.
 */
const HANGING_MS = 1000;
const MAX_HANGING_BYTES = 16 * 1024 * 1024;

/** Batches that have passed validation. They can be appended if they also pass the producer state check. */
interface Accepted {
  readonly batches: readonly RecordBatch[];
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
  readonly logAppendTimeMs: number;
  readonly recordCount: number;
  readonly sizeInBytes: number;
}

/**
 * Validates the batch of a producer or coordinator, assigns its offsets and stages it.
 *
 * Code path: produce, step 7 — validates, assigns offsets, checks producer state, rolls the segment; changes nothing
 * unless everything is accepted.
 *
 * @throws StorageError if a new segment is needed and cannot be created.
 */
export function stageAsLeader(state: LogState, bytes: Uint8Array, options: AppendOptions): AppendResult {
  const origin = options.origin ?? 'client';
  if (origin === 'raftLeader' || origin === 'replication')
    return stageWithOffsets(state, bytes, options.leaderEpoch, origin);

  const { config } = state;
  if (origin === 'client' && isHanging(state)) {
    return rejected(state, ErrorCode.KAFKA_STORAGE_ERROR, `The disk of ${state.name} does not complete its writes.`);
  }

  const valid = validate(state, bytes, options, origin);
  if (valid === null) return { ...rejected(state, ErrorCode.NONE, null), needsInspection: true };
  if (!valid.ok) return { ...rejected(state, valid.error, valid.message), recordErrors: valid.recordErrors };

  const accepted: Accepted = {
    batches: [new RecordBatchView(valid.bytes)],
    firstOffset: valid.baseOffset,
    lastOffset: valid.lastOffset,
    maxTimestamp: valid.maxTimestamp,
    logAppendTimeMs: valid.logAppendTimeMs,
    recordCount: valid.recordCount,
    sizeInBytes: valid.bytes.length,
  };

  if (accepted.sizeInBytes > config.segmentBytes) {
    return rejected(
      state,
      ErrorCode.RECORD_LIST_TOO_LARGE,
      `Message batch size is ${accepted.sizeInBytes} bytes in append to partition ${state.name}, ` +
        `which exceeds the maximum configured segment size of ${config.segmentBytes}.`,
    );
  }

  if (!claimSpace(state, accepted, origin)) return diskFull(state);
  const { verificationGuard, transactionVersion } = options;
  return stageAccepted(state, accepted, { origin, verificationGuard, transactionVersion });
}

function isHanging({ environment, directory }: LogState): boolean {
  const backlog = environment.storage.backlog?.(directory);
  return backlog !== undefined && backlog.waitedMs >= HANGING_MS && backlog.bytes >= MAX_HANGING_BYTES;
}

/**
 * Returns the batch with its offsets assigned, or the validation failure.
 * Returns null if validation would block the event loop and the caller has allowed an asynchronous inspection instead.
 */
function validate(
  state: LogState,
  bytes: Uint8Array,
  { leaderEpoch, inspection }: AppendOptions,
  origin: AppendOrigin,
): ValidatedBatch | ValidationFailure | null {
  const rules = appendRules(state, leaderEpoch, origin);
  if (inspection === undefined) return validateAndAssignOffsets(bytes, rules);
  if (inspection === null || inspection.config !== state.config) {
    return validateAtOnce(bytes, rules, state.environment.expansion);
  }
  const { outcome } = inspection;
  return outcome.ok ? assignOffsets(outcome, rules) : outcome;
}

/**
 * Checks and stages batches that already have offsets, from the leader or the raft leader.
 *
 * @throws the same errors as `stageAsLeader`.
 */
export function stageWithOffsets(
  state: LogState,
  bytes: Uint8Array,
  leaderEpoch: number,
  origin: AppendOrigin,
): AppendResult {
  const accepted = readBatches(state, bytes, leaderEpoch, origin);
  if ('errorCode' in accepted) return accepted;
  if (accepted.batches.length === 0) return rejected(state, ErrorCode.NONE, null);
  if (accepted.firstOffset < state.stagedEndOffset) {
    const { firstOffset, lastOffset } = accepted;
    const message =
      `Unexpected offset in append to ${state.name}. First offset ${firstOffset} is less than the next offset ` +
      `${state.stagedEndOffset}. Last offset in append: ${lastOffset}. Log start offset = ${state.logStartOffset}`;
    return { ...rejected(state, ErrorCode.OFFSET_OUT_OF_RANGE, message), firstOffset, lastOffset };
  }

  if (!claimSpace(state, accepted, origin)) return diskFull(state);
  const fitsOneSegment =
    accepted.sizeInBytes <= state.config.segmentBytes &&
    accepted.lastOffset - accepted.firstOffset <= MAX_RELATIVE_OFFSET;
  if (fitsOneSegment) return stageAccepted(state, accepted, { origin });
  return stageOneByOne(state, accepted, origin);
}

/**
 * Stages batches one at a time, because together they exceed one segment in bytes or offsets. A follower may fetch such
 * batches from a leader with larger segments, or from several of the leader's segments at once.
 */
function stageOneByOne(state: LogState, accepted: Accepted, origin: AppendOrigin): AppendResult {
  let result = rejected(state, ErrorCode.NONE, null);
  for (const batch of accepted.batches) {
    const { baseOffset: firstOffset, lastOffset, maxTimestamp, sizeInBytes } = batch;
    result = stageAccepted(
      state,
      { ...accepted, batches: [batch], firstOffset, lastOffset, maxTimestamp, sizeInBytes },
      { origin },
    );
    if (result.errorCode !== ErrorCode.NONE) return result;
  }
  const { firstOffset, maxTimestamp, sizeInBytes } = accepted;
  return { ...result, firstOffset, maxTimestamp, sizeInBytes };
}

/**
 * Returns the complete batches in `bytes`. Stops before the first batch whose leader epoch this replica does not know
 * yet.
 */
function readBatches(
  state: LogState,
  bytes: Uint8Array,
  leaderEpoch: number,
  origin: AppendOrigin,
): Accepted | AppendResult {
  const batches: RecordBatch[] = [];
  let lastOffset = -1;
  let maxTimestamp = -1;
  let recordCount = 0;
  let sizeInBytes = 0;

  try {
    for (const batch of iterateBatches(bytes)) {
      if (origin === 'replication' && batch.partitionLeaderEpoch > leaderEpoch) break;
      const failure = checkBatch(state, batch, leaderEpoch, origin, lastOffset);
      if (failure !== null) return failure;
      batches.push(batch);
      lastOffset = batch.lastOffset;
      maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp);
      recordCount += lastOffset - batch.baseOffset + 1;
      sizeInBytes += batch.sizeInBytes;
    }
  } catch (error) {
    if (error instanceof CorruptDataError) return rejected(state, ErrorCode.CORRUPT_MESSAGE, error.message);
    throw error;
  }

  const firstOffset = batches[0]?.baseOffset ?? -1;
  return { batches, firstOffset, lastOffset, maxTimestamp, logAppendTimeMs: -1, recordCount, sizeInBytes };
}

function checkBatch(
  state: LogState,
  batch: RecordBatch,
  leaderEpoch: number,
  origin: AppendOrigin,
  lastOffset: number,
): AppendResult | null {
  if (origin === 'raftLeader' && batch.partitionLeaderEpoch !== leaderEpoch) {
    return rejected(
      state,
      ErrorCode.INVALID_RECORD,
      `Append from Raft leader did not set the batch epoch correctly, expected ${leaderEpoch} ` +
        `but the batch has ${batch.partitionLeaderEpoch}`,
    );
  }

  if (origin === 'raftLeader' && batch.sizeInBytes > state.config.maxMessageBytes) {
    return rejected(
      state,
      ErrorCode.MESSAGE_TOO_LARGE,
      `The record batch size in the append to ${state.name} is ${batch.sizeInBytes} bytes ` +
        `which exceeds the maximum configured value of ${state.config.maxMessageBytes}).`,
    );
  }

  if (!batch.isValidCrc()) {
    const message = `Record is corrupt (stored crc = ${batch.crc}) in topic partition ${state.name}.`;
    return rejected(state, ErrorCode.CORRUPT_MESSAGE, message);
  }

  if (batch.lastOffset <= lastOffset || batch.lastOffset < batch.baseOffset || batch.baseOffset <= lastOffset) {
    return rejected(state, ErrorCode.CORRUPT_MESSAGE, `Out of order offsets found in append to ${state.name}`);
  }

  return null;
}

function stageAccepted(state: LogState, accepted: Accepted, context: ProducerContext): AppendResult {
  const check = checkProducers(state, accepted.batches, context);
  if (check.outcome === 'rejected') return rejected(state, check.failure.errorCode, check.failure.message);
  if (check.outcome === 'duplicate') return duplicate(state, accepted, check.first);

  maybeRoll(state, accepted);
  for (const batch of accepted.batches) stageBatch(state, batch);
  if (check.changes !== null) applyProducers(state, accepted.batches, check.changes);
  state.producers.mapEndOffset = accepted.lastOffset + 1;

  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    recordErrors: [],
    firstOffset: accepted.firstOffset,
    lastOffset: accepted.lastOffset,
    maxTimestamp: accepted.maxTimestamp,
    logAppendTimeMs: accepted.logAppendTimeMs,
    logStartOffset: state.logStartOffset,
    isDuplicate: false,
    needsInspection: false,
    recordCount: accepted.recordCount,
    sizeInBytes: accepted.sizeInBytes,
    lastLeaderEpoch: accepted.batches.at(-1)!.partitionLeaderEpoch,
  };
}

function maybeRoll(state: LogState, { firstOffset, lastOffset, maxTimestamp, sizeInBytes }: Accepted): void {
  const { segments, staged, config, environment } = state;
  const { active } = segments;
  if (active.baseOffset === firstOffset && active.size === 0 && staged.isEmpty) return;
  const append = {
    config,
    stagedBytes: staged.sizeInBytes,
    sizeInBytes,
    maxTimestamp,
    lastOffset,
    nowMs: environment.clock.nowMs(),
  };
  if (active.shouldRoll(append)) roll(state, firstOffset);
}

function stageBatch(state: LogState, batch: RecordBatch): void {
  const { staged, tail } = state;
  const { active } = state.segments;
  const { baseOffset, lastOffset, maxTimestamp, sizeInBytes } = batch;
  const position = active.size + staged.sizeInBytes;
  if (position === 0) active.noteFirstTimestamp(maxTimestamp);
  const bytes = tail.add(batch.view, baseOffset, lastOffset, active.baseOffset, position);
  staged.add(bytes, { baseOffset, lastOffset, maxTimestamp, sizeInBytes, leaderEpoch: batch.partitionLeaderEpoch });
  state.stagedEndOffset = lastOffset + 1;
}

/** The result for a batch that is already in the log. */
function duplicate(state: LogState, accepted: Accepted, first: BatchMetadata): AppendResult {
  return {
    ...rejected(state, ErrorCode.NONE, null),
    firstOffset: first.lastOffset - first.offsetDelta,
    lastOffset: first.lastOffset,
    logAppendTimeMs: first.timestamp,
    isDuplicate: true,
    recordCount: accepted.recordCount,
  };
}

function diskFull(state: LogState): AppendResult {
  const message = `The disk of ${state.name} is full. Writes resume once it has free space again.`;
  return rejected(state, ErrorCode.KAFKA_STORAGE_ERROR, message);
}

function rejected(state: LogState, errorCode: ErrorCode, errorMessage: string | null): AppendResult {
  return {
    errorCode,
    errorMessage,
    recordErrors: [],
    firstOffset: -1,
    lastOffset: -1,
    maxTimestamp: -1,
    logAppendTimeMs: -1,
    logStartOffset: state.logStartOffset,
    isDuplicate: false,
    needsInspection: false,
    recordCount: 0,
    sizeInBytes: 0,
    lastLeaderEpoch: -1,
  };
}
