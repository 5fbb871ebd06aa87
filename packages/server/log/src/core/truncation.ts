/**
 * Truncates a log at its end, as a follower does if its log diverges from the leader's, or completely.
 *
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog and LocalLog (truncateTo, truncateFullyAndStartAt).
 */
import { assert } from '@skarab/base';
import type { LogState } from './log-state.ts';
import { rebuildProducers } from './producer-rebuild.ts';
import { createSegment, deleteSnapshotsLater, removeSegments } from './rolling.ts';
import { writeStaged } from './writing.ts';

/** Removes everything from `targetOffset` on; returns whether any records were removed. */
export function truncateTo(state: LogState, targetOffset: number): boolean {
  writeStaged(state);
  if (targetOffset >= state.writtenEndOffset) {
    // An epoch may have started at the log end without a record; the leader may have started a different one there.
    state.epochs.truncateFromEnd(state.writtenEndOffset);
    return false;
  }
  if (state.segments.first!.baseOffset > targetOffset) {
    truncateFullyAndStartAt(state, targetOffset, targetOffset);
    return true;
  }
  assert(state.unfinishedWrites === 0, `cannot truncate ${state.name} before a background write has ended`);
  const { segments, environment } = state;
  const removed = segments.all().filter((segment) => segment.baseOffset > targetOffset);
  // From the last to the first, so that a crash in between leaves no gap.
  removeSegments(state, removed.toReversed());
  deleteSnapshotsLater(state, removed);
  segments.active.truncateTo(targetOffset, environment.clock.nowMs());
  state.epochs.truncateFromEnd(targetOffset);
  state.logStartOffset = Math.min(targetOffset, state.logStartOffset);
  finishTruncation(state, targetOffset);
  rebuildProducers(state, targetOffset);
  if (state.highWatermark > targetOffset) state.setHighWatermark(targetOffset);
  return true;
}

/** Removes everything; the log continues, empty, at `newOffset`. */
export function truncateFullyAndStartAt(state: LogState, newOffset: number, logStartOffset: number): void {
  writeStaged(state);
  const removed = state.segments.all();
  deleteSnapshotsLater(state, removed);
  removeSegments(state, removed.toReversed());
  state.segments.add(createSegment(state, newOffset));
  state.epochs.clear();
  state.producers.clear(newOffset);
  state.snapshots.deleteAll();
  state.logStartOffset = logStartOffset;
  finishTruncation(state, newOffset);
  rebuildProducers(state, newOffset);
  state.setHighWatermark(newOffset);
}

function finishTruncation(state: LogState, endOffset: number): void {
  state.tail.clear();
  state.truncationCount++;
  // Until the next flush, a power loss would undo the truncation.
  state.isDirectoryDirty = true;
  state.setEnd(endOffset);
  state.knownBounds = [];
  state.onTruncated();
}
