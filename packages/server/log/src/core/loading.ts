/**
 * Loads a log from its directory: finishes interrupted segment swaps, recovers segments that may not be durable, and
 * restores producer state.
 *
 * 1. Remove the `.deleted` and `.cleaned` files.
 * 2. Complete or undo interrupted swaps.
 * 3. Open the segments.
 * 4. After an unclean shutdown, recover the segments from the recovery point on.
 * 5. Adjust the leader epochs and the log start offset.
 * 6. Restore the producer state from the newest snapshot.
 *
 * After a clean shutdown, only the names and sizes of the files and the end of the last segment are read. The last
 * segment must end with a complete batch.
 * Source: org.apache.kafka.storage.internals.log.LogLoader.
 */

import { CorruptDataError } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import {
  areEpochsConfirmed,
  confirmedStartOffset,
  isRecoveryPointStale,
  readEpochsFromBatches,
  warnOfLostStartOffset,
} from './checkpoint-checks.ts';
import {
  CHECKPOINT_DELETED_SUFFIX,
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  INDEX_SUFFIX,
  isIndexFileName,
  LOG_SUFFIX,
  offsetOfFileName,
  STALE_CHECKPOINTS_MARKER,
  SWAP_SUFFIX,
  segmentFileName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from './file-names.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { checkIndexesHaveSegments, checkSize, type FoundFiles } from './missing-records.ts';
import { rebuildProducers } from './producer-rebuild.ts';
import { ProducerState } from './producer-state.ts';
import { Quarantine } from './quarantine.ts';
import { createSegment, deleteSnapshotLater, deleteSnapshotsLater, removeSegments, segmentOf } from './rolling.ts';
import { isTornWrite, type RecoveredSegment, recoverSegment } from './segment-recovery.ts';
import type { Steps } from './steps.ts';
import { isIntact, unlessCorrupt } from './unless-corrupt.ts';

interface LoadOptions extends FoundFiles {
  /** True if the log has been compacted or may have been, whatever the topic's configuration is now. */
  readonly wasCompacted: boolean;
  /** True if unsynced writes of the previous process may have been lost, for example in a power loss. */
  readonly mayHaveLostPower: boolean;
  /** True if `leader-epoch-checkpoint` was unreadable; the epochs are then read from the batches. */
  readonly hasLostEpochs: boolean;
  /** Called before each segment is recovered, with the number of remaining segments. */
  readonly onProgress?: (segmentsLeft: number) => void;
}

/**
 * Loads the log of an existing partition directory into `state`.
 *
 * @throws StorageError if a file operation fails.
 * @throws SegmentOverflow if a segment must be split before loading is retried.
 */
export function* loadLog(state: LogState, options: LoadOptions): Steps<void> {
  const { segments, epochs } = state;
  const firstEpochOffset = epochs.earliest?.startOffset;
  const damaged = new Quarantine(state, 'recovery found a damaged or missing batch before them');
  checkIndexesHaveSegments(state, options);
  yield* openSegments(state, finishSwaps(state, options.fileNames), options, damaged);
  if (segments.sizeInBytes > (options.summary?.[0] ?? Number.POSITIVE_INFINITY)) quarantineCoveredSegments(state);
  if (options.mayHaveLostPower && hasLostProducers(state, options)) epochs.clear();
  const recoveryPoint =
    !options.isClean && isRecoveryPointStale(state, options.recoveryPoint) ? 0 : options.recoveryPoint;
  if (options.isClean) yield* truncateIncompleteTail(state, options, damaged);
  else yield* recover(state, { ...options, recoveryPoint }, damaged);

  const { logStartOffset, endOffset } = findBounds(state, options, firstEpochOffset);
  if (segments.isEmpty)
    segments.add(createSegment(state, logStartOffset, { isDirectoryNew: options.fileNames.length === 0 }));
  const nextOffset = endOffset ?? segments.active.baseOffset;
  // Only a flush advances the recovery point. A clean shutdown ends with a flush, so the recovery point is then the log
  // end offset.
  state.recoveryPoint = options.isClean && endOffset !== null ? nextOffset : recoveryPoint;

  if (options.hasLostEpochs || !areEpochsConfirmed(state, logStartOffset)) readEpochsFromBatches(state);
  // An empty tiered log keeps its epoch entry. The entry distinguishes a log that never had records from a log that has
  // lost its directory.
  epochs.truncateFromEnd(Math.max(nextOffset, state.config.isTiered ? 1 : 0));
  state.logStartOffset = Math.max(logStartOffset, state.config.isTiered ? 0 : segments.first!.baseOffset);
  epochs.truncateFromStart(state.logStartOffset);
  warnOfLostStartOffset(state, firstEpochOffset);
  state.setEnd(nextOffset);
  checkSize(state, options, firstEpochOffset);
  state.snapshots.deleteStray(segments.all().map((segment) => segment.baseOffset));
  // A clean shutdown leaves a producer snapshot, unless the log is empty or is older than leader epochs and producer
  // IDs. In those two cases there is no producer state to rebuild.
  const isCleanReload = options.isClean && (segments.sizeInBytes === 0 || epochs.earliest === null);
  rebuildProducers(state, nextOffset, { isCleanReload, removesExpired: !options.isClean });
  state.setHighWatermark(state.logStartOffset);
}

/**
 * Returns true if a log was initialized from remote storage, and has since lost the producer snapshot that it
 * downloaded. The caller then drops the log's leader epochs. A follower without epochs initializes its log from remote
 * storage again.
 */
function hasLostProducers({ config, segments, snapshots }: LogState, { logStartOffset }: LoadOptions): boolean {
  if (!config.isTiered || segments.isEmpty || segments.sizeInBytes > 0) return false;
  const { baseOffset } = segments.first!;
  return baseOffset > logStartOffset && snapshots.readIntact(baseOffset) === null;
}

/**
 * Removes obsolete files and completes or undoes interrupted segment swaps; returns the names of the remaining files.
 */
function finishSwaps(state: LogState, names: readonly string[]): readonly string[] {
  const { storage } = state.environment;
  const transient = names.filter((name) => /\.(deleted|cleaned|swap)$/.test(name));
  if (transient.length === 0) return names;

  const cleaned = names.filter((name) => name.endsWith(CLEANED_SUFFIX));
  const firstCleaned = Math.min(...cleaned.map((name) => offsetOfFileName(name) ?? Number.POSITIVE_INFINITY));
  const swaps = names.filter((name) => name.endsWith(SWAP_SUFFIX));
  const remove = (name: string): void => void storage.delete(`${state.directory}/${name}`);
  const isKept = (name: string): boolean =>
    name.endsWith(CHECKPOINT_DELETED_SUFFIX) || name === STALE_CHECKPOINTS_MARKER;
  names.filter((name) => name.endsWith(DELETED_SUFFIX) && !isKept(name)).forEach(remove);

  // Files are renamed to .swap from the last to the first. So a .swap file that follows a .cleaned file belongs to an
  // incomplete swap.
  swaps.filter((name) => (offsetOfFileName(name) ?? -1) >= firstCleaned).forEach(remove);
  cleaned.forEach(remove);
  completeSwaps(
    state,
    swaps.filter((name) => (offsetOfFileName(name) ?? -1) < firstCleaned),
  );
  return fileNamesIn(storage, state.directory);
}

/** Removes the segments that swap files replace, and gives the swap files their final names. */
function completeSwaps(state: LogState, swaps: readonly string[]): void {
  const { storage } = state.environment;
  let from = Number.POSITIVE_INFINITY;
  let to = Number.NEGATIVE_INFINITY;
  for (const name of swaps.filter((swap) => swap.endsWith(LOG_SUFFIX + SWAP_SUFFIX))) {
    const segment = openSegment(state, offsetOfFileName(name)!, false, SWAP_SUFFIX);
    from = Math.min(from, segment.baseOffset);
    to = Math.max(to, nextOffsetOf(segment));
    segment.closeFiles();
  }

  for (const name of fileNamesIn(storage, state.directory)) {
    const offset = offsetOfFileName(name) ?? -1;
    if (!name.endsWith(SWAP_SUFFIX) && offset >= from && offset < to) storage.delete(`${state.directory}/${name}`);
  }

  for (const name of swaps) {
    const path = `${state.directory}/${name}`;
    storage.rename(path, path.slice(0, -SWAP_SUFFIX.length));
  }

  if (swaps.length > 0)
    state.environment.logger.info({ log: state.name, swaps }, 'completed an interrupted segment swap');
}

/** Returns the offset after the last batch, or a lower bound of it if the end of the segment is damaged. */
function nextOffsetOf(segment: LogSegment): number {
  const least = segment.baseOffset + 1;
  return unlessCorrupt(() => Math.max(segment.readNextOffset(), least), least);
}

/**
 * Opens all segments. Recovers each segment whose offset index is missing or whose transaction index may be damaged.
 */
function* openSegments(
  state: LogState,
  fileNames: readonly string[],
  options: LoadOptions,
  damaged: Quarantine,
): Steps<void> {
  const { storage, logger } = state.environment;
  const names = new Set(fileNames);
  const hasLostAborts = txnIndexBytes(state, fileNames) < (options.summary?.[1] ?? 0);

  for (const name of names) {
    const offset = offsetOfFileName(name);
    if (offset === null) continue;
    if (isIndexFileName(name) && !names.has(segmentFileName(offset, LOG_SUFFIX))) {
      logger.warn({ log: state.name, name }, 'removing an index file without its log file');
      storage.delete(`${state.directory}/${name}`);
    }

    if (!name.endsWith(LOG_SUFFIX)) continue;
    const hasTxnIndex = names.has(segmentFileName(offset, TXN_INDEX_SUFFIX));
    const segment = openSegment(state, offset, hasTxnIndex);
    const isDamaged =
      hasLostAborts ||
      !names.has(segmentFileName(offset, INDEX_SUFFIX)) ||
      (hasTxnIndex && !isIntact(() => segment.txnIndex.check(offset)));
    if (!names.has(segmentFileName(offset, TIME_INDEX_SUFFIX))) segment.timeIndex.reset();

    // Rebuild the indexes here only for segments that recovery will not reach. Recovery rebuilds the indexes of the
    // other segments anyway.
    if (isDamaged && (options.isClean || offset < options.recoveryPoint)) {
      logger.warn({ log: state.name, baseOffset: offset }, 'rebuilding missing or damaged segment indexes');
      if (hasTxnIndex) segment.txnIndex.entries.reset();
      yield* recoverOne(state, segment, { logStartOffset: options.logStartOffset, isLast: false, damaged });
    }

    state.segments.add(segment);
  }
}

/**
 * Quarantines each segment whose offsets all lie within an earlier segment.
 * This happens when compaction has merged several segments, and someone then restores one of the old files. If the old
 * file stayed, reads would skip the records that only the merged segment has.
 */
function quarantineCoveredSegments(state: LogState): void {
  let endOffset = 0;
  const covered = state.segments.all().filter((segment) => {
    const nextOffset = unlessCorrupt(() => segment.readNextOffset(), null);
    const isCovered = nextOffset !== null && segment.baseOffset < endOffset && nextOffset <= endOffset;
    endOffset = Math.max(endOffset, nextOffset ?? 0);
    return isCovered;
  });
  new Quarantine(state, 'an earlier segment covers their offsets').take(covered);
  removeSegments(state, covered);
}

function txnIndexBytes({ environment, directory }: LogState, fileNames: readonly string[]): number {
  return fileNames
    .filter((name) => name.endsWith(TXN_INDEX_SUFFIX))
    .reduce((sum, name) => sum + (environment.storage.status(`${directory}/${name}`)?.size ?? 0), 0);
}

function openSegment(state: LogState, baseOffset: number, hasTxnIndex: boolean, transition = ''): LogSegment {
  const path = `${state.directory}/${segmentFileName(baseOffset, LOG_SUFFIX, transition)}`;
  const existingSize = state.environment.storage.status(path)?.size ?? 0;
  return segmentOf(state, baseOffset, { transition, existingSize, hasTxnIndex });
}

/** Recovers the segments that may not be durable. Quarantines everything after the first damaged or missing batch. */
function* recover(state: LogState, options: LoadOptions, damaged: Quarantine): Steps<void> {
  const { recoveryPoint, logStartOffset, onProgress } = options;
  const { segments, environment } = state;
  let wasCompacted = options.wasCompacted || state.config.compact;
  const unflushed = segments.range(recoveryPoint, Number.POSITIVE_INFINITY);

  for (const [index, segment] of unflushed.entries()) {
    onProgress?.(unflushed.length - index);
    const later = unflushed.slice(index + 1);
    const { removedBytes, isSparse } = yield* recoverOrEmpty(state, segment, {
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
    return;
  }
}

/**
 * Removes an incomplete batch from the end of a cleanly closed log, so that new batches are not appended after it. Such
 * a batch exists if the files were truncated or copied incompletely.
 *
 * @throws CorruptDataError if the end of the log is unreadable.
 */
function* truncateIncompleteTail(state: LogState, { logStartOffset }: LoadOptions, damaged: Quarantine): Steps<void> {
  const { segments, environment } = state;
  if (segments.isEmpty) return;
  const { active } = segments;
  if (active.readTail().end === active.size) return;
  const { removedBytes } = yield* recoverOne(state, active, { logStartOffset, isLast: true, damaged });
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
    return { removedBytes: size, isSparse: false };
  }
}

type Recovered = Pick<RecoveredSegment, 'removedBytes' | 'isSparse'>;

interface SegmentOptions {
  readonly logStartOffset: number;
  /** True if no segment follows. */
  readonly isLast: boolean;
  /** The quarantine that keeps the data that recovery removes from the log. */
  readonly damaged: Quarantine;
}

/** Recovers one segment. First restores the producer state as of the segment's base offset. */
function* recoverOne(
  state: LogState,
  segment: LogSegment,
  { logStartOffset, isLast, damaged }: SegmentOptions,
): Steps<Recovered> {
  const { snapshots, epochs, environment } = state;
  const nowMs = environment.clock.nowMs();
  const { indexIntervalBytes } = state.config;
  let removedBytes = 0;
  let isSparse = false;
  function* beforeTruncation(position: number): Steps<void> {
    if (!isTornWrite(segment, position, state.config.maxMessageBytes)) yield* damaged.copyTail(segment, position);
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
  return { removedBytes, isSparse };
}

/**
 * Returns the checkpointed log start offset and the log end offset. The log end offset is null if the log has no
 * segments.
 *
 * After a power loss, the surviving records can end before the checkpointed log start offset. The log is then emptied,
 * and continues at its start offset.
 */
function findBounds(
  state: LogState,
  options: LoadOptions,
  firstEpochOffset: number | undefined,
): { logStartOffset: number; endOffset: number | null } {
  const { segments, environment } = state;
  if (segments.isEmpty) return { logStartOffset: options.logStartOffset, endOffset: null };

  const { active } = segments;
  const endOffset = active.size === 0 ? active.baseOffset : active.readNextOffset();
  const { logStartOffset: checkpointed, isClean, hasLostEpochs } = options;
  const logStartOffset =
    isClean || checkpointed <= endOffset
      ? confirmedStartOffset(state, { checkpointed, firstEpochOffset, hasLostEpochs, endOffset })
      : checkpointed;
  if (endOffset >= logStartOffset) return { logStartOffset, endOffset };

  environment.logger.warn({ log: state.name, endOffset, logStartOffset }, 'emptying a log that ends before its start');
  new Quarantine(state, 'the log ends before its checkpointed start offset').take(segments.all());
  deleteSnapshotsLater(state, segments.all());
  removeSegments(state, segments.all());
  state.epochs.clear();
  state.snapshots.deleteAll();
  return { logStartOffset, endOffset: null };
}

/** Returns the names of the files in a directory. */
export function fileNamesIn(storage: Storage, directory: string): string[] {
  return storage
    .list(directory)
    .filter((entry) => !entry.isDirectory)
    .map((entry) => entry.name);
}
