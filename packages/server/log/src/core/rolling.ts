/**
 * Starts new segments and deletes old ones.
 *
 * A roll writes, deletes and creates about ten files, and each of these calls can wait for a busy disk. So the storage
 * defers them: the log has its new segment at once, and the disk gets the same changes in the same order a little
 * later. Records become visible only after that, so a crash in between loses none that were acknowledged.
 *
 * Files are deleted in two steps, so that running reads can finish. They are renamed to `.deleted` immediately, and
 * deleted after `file.delete.delay.ms`. If a crash leaves such files behind, they are deleted when the log is
 * loaded. Source: org.apache.kafka.storage.internals.log.LocalLog, UnifiedLog.
 */
import { assert } from '@skarab/base';
import { deferring } from '@skarab/storage';
import { DELETED_SUFFIX } from './file-names.ts';
import { deleteSegmentFiles, LogSegment, type SegmentOptions } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { writeStaged } from './writing.ts';

/**
 * Creates an empty segment. First deletes any old files that have the segment's file names, unless the partition
 * directory is new.
 */
export function createSegment(state: LogState, baseOffset: number, { isDirectoryNew = false } = {}): LogSegment {
  if (!isDirectoryNew) deleteSegmentFiles(state.environment.storage, state.directory, baseOffset);
  state.isDirectoryDirty = true;
  return segmentOf(state, baseOffset);
}

/** Opens the files of a segment, or creates them if `found.existingSize` is absent. */
export function segmentOf(state: LogState, baseOffset: number, found: Partial<SegmentOptions> = {}): LogSegment {
  const { storage, clock, recentWrites } = state.environment;
  return new LogSegment({
    storage,
    directory: state.directory,
    baseOffset,
    config: state.config,
    nowMs: clock.nowMs(),
    rollJitterMs: state.rollJitterMs(),
    writesBefore: recentWrites.total,
    ...found,
  });
}

/** Starts a new segment at the log end, or at `expectedNextOffset` if that is greater. */
export function roll(state: LogState, expectedNextOffset = 0): LogSegment {
  return deferring(state.environment.storage, state.directory, () => startSegment(state, expectedNextOffset));
}

function startSegment(state: LogState, expectedNextOffset: number): LogSegment {
  writeStaged(state);
  const { segments, producers, snapshots } = state;
  const baseOffset = Math.max(expectedNextOffset, state.writtenEndOffset);
  const { active } = segments;
  assert(baseOffset >= active.baseOffset, `cannot roll ${state.name} back to ${baseOffset} from ${active.baseOffset}`);

  if (baseOffset === active.baseOffset) {
    assert(active.size === 0, `cannot roll ${state.name}: segment ${baseOffset} is not empty`);
    return active;
  }

  active.becomeInactive();
  const segment = createSegment(state, baseOffset);
  segments.add(segment);

  // The snapshot is named after the new segment's base offset, even if that is beyond the last record.
  producers.mapEndOffset = baseOffset;
  snapshots.take(producers);
  if (state.logEnd.offset === state.writtenEndOffset) state.logEnd = state.writtenEnd();
  state.onRolled();
  return segment;
}

/** Removes segments from the log in the order given, and schedules the deletion of their files. */
export function removeSegments(state: LogState, removed: readonly LogSegment[]): void {
  for (const segment of removed) {
    state.segments.remove(segment);
    deleteFilesLater(state, segment);
  }
}

/** Schedules the deletion of the files of a segment that is no longer part of the log. */
export function deleteFilesLater(state: LogState, segment: LogSegment): void {
  if (!segment.isInTransition) segment.renameFiles('', DELETED_SUFFIX);
  state.isDirectoryDirty = true;
  state.removedSegments.add(segment);
  state.environment.deleteLater(state.logDir, state.config.fileDeleteDelayMs, () => {
    if (!state.removedSegments.delete(segment)) return;
    segment.closeFiles();
    state.environment.remove(
      segment.files.map((file) => file.path),
      state.logDir,
    );
  });
}

/** Schedules the deletion of the producer snapshots of segments. */
export function deleteSnapshotsLater(state: LogState, segments: readonly LogSegment[]): void {
  for (const { baseOffset } of segments) deleteSnapshotLater(state, baseOffset);
}

/** Schedules the deletion of the producer snapshot at `offset`, if there is one. */
export function deleteSnapshotLater(state: LogState, offset: number): void {
  const path = state.snapshots.markDeleted(offset);
  if (path === null) return;
  state.environment.deleteLater(state.logDir, state.config.fileDeleteDelayMs, () => {
    // Build the path only when the delay has passed, because the partition directory may have been renamed meanwhile.
    state.environment.remove([`${state.directory}${path.slice(path.lastIndexOf('/'))}`], state.logDir);
  });
}
