/**
 * Truncates a log, either from an offset on or completely. A follower does this when its log diverges from the leader's
 * log.
 *
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog and LocalLog (truncateTo, truncateFullyAndStartAt).
 */
import { assert } from '@skarab/base';
import { encodeEpochs } from './checkpoint-text.ts';
import { preparedFor } from './committed-truncation.ts';
import { LEADER_EPOCH_CHECKPOINT } from './file-names.ts';
import type { EpochEntry } from './leader-epochs.ts';
import type { LogState } from './log-state.ts';
import { rebuildProducers } from './producer-rebuild.ts';
import { createSegment, deleteSnapshotsLater, removeSegments } from './rolling.ts';
import { writeStaged } from './writing.ts';

/** Removes everything from `targetOffset` on; returns whether any records were removed. */
export function truncateTo(state: LogState, targetOffset: number): boolean {
  writeStaged(state);
  if (targetOffset >= state.writtenEndOffset) {
    // Remove an epoch that starts at the log end and has no records, because the leader may have started a different
    // epoch at that offset.
    state.epochs.truncateFromEnd(state.writtenEndOffset);
    return false;
  }

  const removed = state.segments.all().filter((segment) => segment.baseOffset > targetOffset);
  preparedFor(state, targetOffset)?.quarantine.take(removed);
  if (state.segments.first!.baseOffset > targetOffset) {
    // The target offset is below the first local segment, so a tiered log cannot rebuild its producer state there. The
    // log starts over, and restores that state from remote storage.
    startAfter(state, noHistory(Math.min(targetOffset, state.logStartOffset)));
    return true;
  }

  assert(state.unfinishedWrites === 0, `cannot truncate ${state.name} before a background write has ended`);
  const { segments, environment } = state;
  // Remove from the last segment to the first, so that a crash in between leaves no gap.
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

/** The leader epochs and producer state of the records before a log's first local segment. */
export interface LogHistory {
  readonly logStartOffset: number;
  /**
   * The offset after the records that precede the first local segment. If it is above the log start offset, those
   * records are in remote storage.
   */
  readonly endOffset: number;
  readonly epochs: readonly EpochEntry[];
  /** The bytes of a producer snapshot as of `endOffset`. */
  readonly producerSnapshot: Uint8Array | null;
}

/** Returns an empty history, for a log that has no records before `offset`. */
export function noHistory(offset: number): LogHistory {
  return { logStartOffset: offset, endOffset: offset, epochs: [], producerSnapshot: null };
}

/** Returns the leader epochs and the producer state of the records that precede the log's local segments. */
export function historyOf({ logStartOffset, localStartOffset, epochs, snapshots }: LogState): LogHistory {
  if (logStartOffset === localStartOffset) return noHistory(logStartOffset);
  const producerSnapshot = snapshots.readIntact(localStartOffset);
  return { logStartOffset, endOffset: localStartOffset, epochs: epochs.entries, producerSnapshot };
}

/** Removes all local records. The log then continues at the end offset of `history`. */
export function startAfter(state: LogState, history: LogHistory): void {
  const { logStartOffset, endOffset, producerSnapshot } = history;
  writeStaged(state);
  const removed = state.segments.all();
  deleteSnapshotsLater(state, removed);
  removeSegments(state, removed.toReversed());
  state.snapshots.deleteAll();

  // Write the producer snapshot and the epochs before creating the segment, so that a crash in between never leaves a
  // segment without them.
  if (producerSnapshot !== null) state.snapshots.put(endOffset, producerSnapshot);
  state.epochs.replaceWith(history.epochs.filter(({ startOffset }) => startOffset < endOffset));
  state.epochs.truncateFromStart(logStartOffset);
  if (endOffset > logStartOffset && !state.isFuture) {
    const path = `${state.directory}/${LEADER_EPOCH_CHECKPOINT}`;
    state.environment.storage.replaceFile(path, encodeEpochs(state.epochs.entries));
  }

  state.segments.add(createSegment(state, endOffset));
  state.producers.clear(producerSnapshot === null ? endOffset : logStartOffset);
  state.logStartOffset = logStartOffset;
  finishTruncation(state, endOffset);
  rebuildProducers(state, endOffset);
  state.setHighWatermark(endOffset);
}

function finishTruncation(state: LogState, endOffset: number): void {
  state.tail.clear();
  state.truncationCount++;
  if (state.tiering.highestRemoteOffset !== 'unknown')
    state.tiering.highestRemoteOffset = Math.min(state.tiering.highestRemoteOffset, endOffset - 1);
  state.tiering.durableBaseOffset = 0;
  // Make the next flush sync the directory. Until that sync, a power loss could undo the truncation.
  state.isDirectoryDirty = true;
  const oldRecoveryPoint = state.recoveryPoint;
  state.setEnd(endOffset);
  state.knownBounds = [];
  state.onTruncated(oldRecoveryPoint);
}
