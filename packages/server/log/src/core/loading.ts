/**
 * Loads a log from its directory, in these phases:
 *
 * 1. **Inspect** the file names for lost segments. This comes first, because the repairs remove the evidence.
 * 2. **Open** the segments, after finishing interrupted swaps. Rebuild missing indexes.
 * 3. **Recover** the records that may not be durable.
 * 4. **Restore the offsets** and the leader epochs. A checkpoint counts only if the records agree with it.
 * 5. **Compare** the result with the checkpoints, to find lost records.
 * 6. **Restore the producers** from the newest snapshot.
 *
 * After a clean shutdown, only the names and sizes of the files and the end of the last segment are read.
 * Source: org.apache.kafka.storage.internals.log.LogLoader.
 */
import {
  areEpochsConfirmed,
  confirmedStartOffset,
  isRecoveryPointStale,
  readEpochsFromBatches,
  warnOfLostStartOffset,
} from './checkpoint-checks.ts';
import {
  INDEX_SUFFIX,
  isIndexFileName,
  LOG_SUFFIX,
  offsetOfFileName,
  segmentFileName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from './file-names.ts';
import { openSegment } from './found-files.ts';
import { finishSwaps } from './interrupted-swaps.ts';
import { type LoadOptions, recover, recoverOne, truncateIncompleteTail } from './log-recovery.ts';
import type { LogState } from './log-state.ts';
import { assessLog, inspectFiles } from './missing-records.ts';
import { rebuildProducers } from './producer-rebuild.ts';
import { Quarantine } from './quarantine.ts';
import { createSegment, deleteSnapshotsLater, removeSegments } from './rolling.ts';
import type { Steps } from './steps.ts';
import { isIntact, unlessCorrupt } from './unless-corrupt.ts';

/**
 * Loads the log of an existing partition directory into `state`.
 *
 * @throws StorageError if a file operation fails.
 * @throws SegmentOverflow if a segment must be split before loading is retried.
 */
export function* loadLog(state: LogState, options: LoadOptions): Steps<void> {
  const damaged = new Quarantine(state, 'recovery found a damaged or missing batch before them');
  const expected = inspectFiles(state, options);
  yield* openSegments(state, finishSwaps(state, options.fileNames), options, damaged);
  const { recoveryPoint, hasLostBatches } = yield* recoverRecords(state, options, damaged);
  restoreOffsets(state, options, recoveryPoint);
  assessLog(state, options, expected, hasLostBatches);
  restoreProducers(state, options);
}

interface Recovery {
  /** The recovery point that could be trusted. */
  readonly recoveryPoint: number;
  readonly hasLostBatches: boolean;
}

function* recoverRecords(state: LogState, options: LoadOptions, damaged: Quarantine): Steps<Recovery> {
  const { segments, epochs } = state;
  if (segments.sizeInBytes > (options.summary?.logBytes ?? Number.POSITIVE_INFINITY)) quarantineCoveredSegments(state);
  if (options.mayHaveLostPower && hasLostProducers(state, options)) epochs.clear();
  if (options.isClean) {
    yield* truncateIncompleteTail(state, options, damaged);
    return { recoveryPoint: options.recoveryPoint, hasLostBatches: false };
  }

  const recoveryPoint = isRecoveryPointStale(state, options.recoveryPoint) ? 0 : options.recoveryPoint;
  return { recoveryPoint, hasLostBatches: yield* recover(state, { ...options, recoveryPoint }, damaged) };
}

function restoreOffsets(state: LogState, options: LoadOptions, recoveryPoint: number): void {
  const { segments, epochs } = state;
  const { logStartOffset, endOffset } = findBounds(state, options);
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
  warnOfLostStartOffset(state, options.firstEpochOffset);
  state.setEnd(nextOffset);
}

function restoreProducers(state: LogState, options: LoadOptions): void {
  const { segments, epochs } = state;
  state.snapshots.deleteStray(segments.all().map((segment) => segment.baseOffset));
  // A clean shutdown leaves a producer snapshot, unless the log is empty or is older than leader epochs and producer
  // IDs. In those two cases there is no producer state to rebuild.
  const isCleanReload = options.isClean && (segments.sizeInBytes === 0 || epochs.earliest === null);
  rebuildProducers(state, state.writtenEndOffset, { isCleanReload, removesExpired: !options.isClean });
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
  const hasLostAborts = txnIndexBytes(state, fileNames) < (options.summary?.txnIndexBytes ?? 0);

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

/**
 * Returns the checkpointed log start offset and the log end offset. The log end offset is null if the log has no
 * segments.
 *
 * After a power loss, the surviving records can end before the checkpointed log start offset. The log is then emptied,
 * and continues at its start offset.
 */
function findBounds(state: LogState, options: LoadOptions): { logStartOffset: number; endOffset: number | null } {
  const { segments, environment } = state;
  if (segments.isEmpty) return { logStartOffset: options.logStartOffset, endOffset: null };

  const { active } = segments;
  const endOffset = active.size === 0 ? active.baseOffset : active.readNextOffset();
  const { logStartOffset: checkpointed, isClean, hasLostEpochs, firstEpochOffset } = options;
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
