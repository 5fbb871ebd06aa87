/** Validates the segments that may not be durable, and truncates the log at the first damaged or missing batch. */
import { CorruptDataError } from '@skarab/base';
import type { FoundFiles } from './found-files.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { rebuildProducers } from './producer-rebuild.ts';
import { ProducerState } from './producer-state.ts';
import type { Quarantine } from './quarantine.ts';
import { deleteSnapshotLater, deleteSnapshotsLater, removeSegments } from './rolling.ts';
import { isTornWrite, type RecoveredSegment, recoverSegment } from './segment-recovery.ts';
import type { Steps } from './steps.ts';
import { unlessCorrupt } from './unless-corrupt.ts';

export interface LoadOptions extends FoundFiles {
  /** Called before each segment is recovered, with the number of remaining segments. */
  readonly onProgress?: (segmentsLeft: number) => void;
}

/**
 * Recovers the segments that may not be durable. Quarantines everything after the first damaged or missing batch.
 * Returns true if that was more than a torn write.
 */
export function* recover(state: LogState, options: LoadOptions, damaged: Quarantine): Steps<boolean> {
  const { recoveryPoint, logStartOffset, onProgress } = options;
  const { segments, environment } = state;
  let wasCompacted = options.wasCompacted || state.config.compact;
  const unflushed = segments.range(recoveryPoint, Number.POSITIVE_INFINITY);

  for (const [index, segment] of unflushed.entries()) {
    onProgress?.(unflushed.length - index);
    const later = unflushed.slice(index + 1);
    const { removedBytes, isSparse, hasLostBatches } = yield* recoverOrEmpty(state, segment, {
      logStartOffset,
      isLast: later.length === 0,
      damaged,
    });
    wasCompacted ||= isSparse;
    if (removedBytes === 0 && (wasCompacted || !options.mayHaveLostPower || !isFollowedByGap(segment, later[0])))
      continue;

    environment.logger.warn(
      { log: state.name, baseOffset: segment.baseOffset, removedBytes, laterSegments: later.length },
      'truncated log at its first incomplete, damaged or missing batch',
    );
    damaged.take(later);
    deleteSnapshotsLater(state, later);
    removeSegments(state, later.toReversed());
    return hasLostBatches || later.length > 0;
  }
  return false;
}

/**
 * Removes an incomplete batch from the end of a cleanly closed log, so that new batches are not appended after it. Such
 * a batch exists if the files were truncated or copied incompletely.
 */
export function* truncateIncompleteTail(
  state: LogState,
  { logStartOffset }: LoadOptions,
  damaged: Quarantine,
): Steps<void> {
  const { segments, environment } = state;
  if (segments.isEmpty) return;
  const { active } = segments;
  if (unlessCorrupt(() => active.readTail().end === active.size, false)) return;
  const { removedBytes } = yield* recoverOrEmpty(state, active, { logStartOffset, isLast: true, damaged });
  environment.logger.warn(
    { log: state.name, baseOffset: active.baseOffset, removedBytes },
    'truncated incomplete batch at the end of a cleanly closed log',
  );
}

/**
 * True if offsets are missing between a segment and the next segment. After a power loss, a new segment can survive
 * although the last writes to the previous segment did not. The new segment is then not a continuation of the log.
 *
 * Do not use this check for a log that has ever been compacted, on this replica or on its leader, because compaction
 * leaves gaps as well.
 */
function isFollowedByGap(segment: LogSegment, next: LogSegment | undefined): boolean {
  return next !== undefined && segment.readNextOffset() < next.baseOffset;
}

function* recoverOrEmpty(state: LogState, segment: LogSegment, options: SegmentOptions): Steps<Recovered> {
  try {
    return yield* recoverOne(state, segment, options);
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
    const { logger, clock } = state.environment;
    logger.warn(
      { log: state.name, baseOffset: segment.baseOffset, error: error.message },
      'emptying unrecoverable segment',
    );
    const size = segment.size;
    yield* options.damaged.copyTail(segment, 0);
    segment.resetIndexes();
    segment.writeIndexes();
    segment.truncateFile(0, clock.nowMs());
    return { removedBytes: size, isSparse: false, hasLostBatches: true };
  }
}

type Recovered = Pick<RecoveredSegment, 'removedBytes' | 'isSparse'> & { readonly hasLostBatches: boolean };

interface SegmentOptions {
  readonly logStartOffset: number;
  /** True if no segment follows. */
  readonly isLast: boolean;
  /** The quarantine that keeps the data that recovery removes from the log. */
  readonly damaged: Quarantine;
}

/** Recovers one segment. First restores the producer state as of the segment's base offset. */
export function* recoverOne(
  state: LogState,
  segment: LogSegment,
  { logStartOffset, isLast, damaged }: SegmentOptions,
): Steps<Recovered> {
  const { snapshots, epochs, environment } = state;
  const nowMs = environment.clock.nowMs();
  const { indexIntervalBytes } = state.config;
  let removedBytes = 0;
  let isSparse = false;
  let hasLostBatches = false;
  function* beforeTruncation(position: number): Steps<void> {
    if (!isTornWrite(segment, position, state.config.maxMessageBytes)) {
      hasLostBatches = true;
      yield* damaged.copyTail(segment, position);
    }
  }

  // Delete later snapshots in the background. `rebuildProducers` would delete them synchronously, which can block on
  // the disk.
  for (const offset of snapshots.offsets.filter((offset) => offset > segment.baseOffset))
    deleteSnapshotLater(state, offset);
  const targets = { logStartOffset, epochs, indexIntervalBytes, nowMs, beforeTruncation };

  for (let isDone = false; !isDone; ) {
    const producers = new ProducerState(state.name);
    rebuildProducers(state, segment.baseOffset, { producers, logStartOffset, nowMs });
    const recovered = yield* recoverSegment(segment, { ...targets, producers });
    removedBytes += recovered.removedBytes;
    isSparse = recovered.isSparse;
    isDone = !recovered.mustRepeat;
    // Take a snapshot, because the next segment starts with this producer state.
    // Unlike JVM Kafka, do not take and reload a snapshot after the last segment. A snapshot has only each producer's
    // last batch. The recovered state also has the earlier batches, which clients may resend after a crash.
    if (isDone && !isLast) snapshots.take(producers);
  }

  segment.closeFiles();
  return { removedBytes, isSparse, hasLostBatches };
}
