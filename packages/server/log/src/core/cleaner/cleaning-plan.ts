/**
 * Prepares the cleaning of a log as a task, and swaps the resulting segments into the log.
 *
 * 1. The plan selects the segments to clean.
 * 2. Each group of segments is cleaned into `.cleaned` files, while the log stays in use.
 * 3. If the log was truncated or its segments have changed meanwhile, the cleaning is aborted.
 * 4. Otherwise the `.cleaned` files are renamed to `.swap`, the old files to `.deleted`, and the `.swap` files to their
 *    final names.
 *
 * Compaction changes the log only here, and synchronously, so that readers never see a partial swap. After a crash,
 * loading completes or undoes a partial swap (see `loading.ts`).
 * Source: org.apache.kafka.storage.internals.log.LocalLog (replaceSegments).
 */
import { CLEANED_SUFFIX, SWAP_SUFFIX } from '../file-names.ts';
import type { LogSegment } from '../log-segment.ts';
import type { LogState } from '../log-state.ts';
import { collectAborted } from '../reading.ts';
import { deleteFilesLater, deleteSnapshotsLater, segmentOf } from '../rolling.ts';
import type { CleanedSegment, CleaningLimits, CleaningTask, LastRecord, SegmentToClean } from './cleaning-task.ts';
import type { LogToClean } from './log-to-clean.ts';

interface PlanOptions {
  readonly limits: CleaningLimits;
  readonly nowMs: number;
  readonly seed: number;
}

export class CleaningPlan {
  readonly task: CleaningTask;
  readonly #state: LogState;
  readonly #truncationCount: number;
  /** The segments to be cleaned, by base offset. */
  readonly #segments: ReadonlyMap<number, LogSegment>;

  /**
   * @throws CorruptDataError if the first segment to clean is damaged.
   * @throws StorageError if a file cannot be read.
   */
  constructor({ log, firstDirtyOffset, upperBoundOffset }: LogToClean, options: PlanOptions) {
    const { state } = log;
    const segments = state.segments.all().filter(({ baseOffset }) => baseOffset < upperBoundOffset);
    const firstDirty = segments.findLast(({ baseOffset }) => baseOffset <= firstDirtyOffset);
    this.#state = state;
    this.#truncationCount = state.truncationCount;
    this.#segments = new Map(segments.map((segment) => [segment.baseOffset, segment]));

    this.task = {
      name: log.name,
      directory: log.directory,
      config: log.config,
      firstDirtyOffset,
      upperBoundOffset,
      highWatermark: state.highWatermark,
      firstDirtyPosition: firstDirty?.scanFrom(firstDirtyOffset).end ?? 0,
      segments: segments.map(describe),
      laterSegments: state.segments
        .all()
        .slice(segments.length)
        .map(({ baseOffset, size }) => ({ baseOffset, size })),
      abortedTransactions: collectAborted(state, segments[0]!, segments[0]!.baseOffset, upperBoundOffset),
      lastRecords: lastRecordsOf(state),
      minFreeBytes: state.environment.spaceOf(log.logDir).compactionFloorBytes,
      ...options,
    };
  }

  /** False if the log has been truncated, moved or closed since the cleaning was planned. */
  get isValid(): boolean {
    const { isClosed, truncationCount, directory } = this.#state;
    return !isClosed && truncationCount === this.#truncationCount && directory === this.task.directory;
  }

  /**
   * Replaces old segments with a new one. Returns false if the log has changed since the cleaning was planned.
   *
   * @throws StorageError if a file operation fails. The log is then no longer usable in this process.
   */
  commit(cleaned: CleanedSegment): boolean {
    const state = this.#state;
    const replaced = cleaned.replaces.map((baseOffset) => this.#segments.get(baseOffset)!);
    if (!this.isValid || replaced.some((segment) => state.segments.get(segment.baseOffset) !== segment)) return false;
    swapIn(state, [openCleaned(state, cleaned)], replaced);
    return true;
  }

  /**
   * Replaces a segment with the parts that it was split into. A segment is split if its offsets are too far apart to
   * fit in its indexes.
   *
   * @throws StorageError if a file operation fails. The log is then no longer usable in this process.
   */
  commitSplit(baseOffset: number, parts: readonly Omit<CleanedSegment, 'replaces'>[]): boolean {
    const state = this.#state;
    const old = this.#segments.get(baseOffset)!;
    if (!this.isValid || state.segments.get(baseOffset) !== old) return false;
    swapIn(
      state,
      parts.map((part) => openCleaned(state, part)),
      [old],
    );
    return true;
  }

  /** The segments to be cleaned. */
  get segments(): readonly LogSegment[] {
    return [...this.#segments.values()];
  }
}

function openCleaned(state: LogState, { baseOffset, size, hasTxnIndex }: Omit<CleanedSegment, 'replaces'>): LogSegment {
  return segmentOf(state, baseOffset, { transition: CLEANED_SUFFIX, existingSize: size, hasTxnIndex });
}

/**
 * Swaps the new segments into the log, renaming their files from the last segment to the first. So after a crash, a
 * `.cleaned` file that precedes `.swap` files shows that the swap is incomplete.
 */
function swapIn(state: LogState, added: readonly LogSegment[], replaced: readonly LogSegment[]): void {
  for (const segment of added.toReversed()) segment.renameFiles(CLEANED_SUFFIX, SWAP_SUFFIX);
  for (const old of replaced) {
    state.segments.remove(old);
    deleteFilesLater(state, old);
  }
  for (const segment of added) {
    state.segments.add(segment);
    segment.renameFiles(SWAP_SUFFIX, '');
  }
  state.isDirectoryDirty = true;
  deleteSnapshotsLater(
    state,
    replaced.filter(({ baseOffset }) => baseOffset !== added[0]!.baseOffset),
  );
  // Clear the caches: positions have changed, and cached batches and their aborted transaction entries may have been
  // removed.
  state.tail.clear();
  state.knownBounds = [];
}

function describe({ baseOffset, size, modifiedMs, offsetIndex, timeIndex }: LogSegment): SegmentToClean {
  const offsetIndexSize = offsetIndex.sizeInBytes;
  const timeIndexSize = timeIndex.sizeInBytes;
  return { baseOffset, size, modifiedMs, offsetIndexSize, timeIndexSize };
}

function lastRecordsOf({ producers }: LogState): LastRecord[] {
  return [...producers.producers.values()].map(({ producerId, producerEpoch, lastDataOffset }) => ({
    producerId,
    producerEpoch,
    lastDataOffset,
  }));
}
