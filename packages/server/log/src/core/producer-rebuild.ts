/**
 * Restores the producer state as of an offset:
 * 1. Loads the newest snapshot up to that offset.
 * 2. Adds the recent batches that the snapshot lacks (`recallBatches`).
 * 3. Applies the batches after the snapshot.
 *
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog (rebuildProducerState).
 */

import { assert, CorruptDataError } from '@skarab/base';
import { RecordBatch } from '@skarab/records';
import type { BatchScan } from './batch-scan.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { recallBatches } from './producer-recall.ts';
import { decodeSnapshot, encodeSnapshot } from './producer-snapshot.ts';
import { ProducerState } from './producer-state.ts';
import { applyReplicated } from './segment-recovery.ts';

/**
 * The producer state to restore, and the time that decides which producers have expired. They default to the log's own
 * producer state and the current time.
 */
interface RebuildTarget {
  readonly producers: ProducerState;
  readonly logStartOffset: number;
  readonly nowMs: number;
}

interface RebuildOptions extends Partial<RebuildTarget> {
  /** If true, a log without snapshots is assumed to have no producers, so its batches need not be read. */
  readonly isCleanReload?: boolean;
  /**
   * If true, all expired producers are removed. If false, expired producers are removed only if they come from a
   * snapshot, and are kept if they come from batches.
   */
  readonly removesExpired?: boolean;
}

/** Restores the producer state as of `endOffset`, and takes the snapshots that make the next load fast. */
export function rebuildProducers(state: LogState, endOffset: number, options: RebuildOptions = {}): void {
  const { segments, snapshots, environment } = state;
  const {
    producers = state.producers,
    logStartOffset = state.logStartOffset,
    nowMs = environment.clock.nowMs(),
  } = options;
  const active = segments.all().at(-1);
  const previous = active === undefined ? undefined : segments.lower(active.baseOffset);

  const offsetsToSnapshot = [previous?.baseOffset, active?.baseOffset, endOffset].filter(
    (offset) => offset !== undefined,
  );
  if (snapshots.latestOffset === null && options.isCleanReload) {
    for (const offset of offsetsToSnapshot) {
      producers.mapEndOffset = offset;
      snapshots.take(producers);
    }
    return;
  }

  const wasEmpty = producers.isEmpty && producers.mapEndOffset >= endOffset;
  truncateAndReload(state, endOffset, { producers, logStartOffset, nowMs });
  if (endOffset > producers.mapEndOffset && !wasEmpty) {
    for (const segment of segments.range(producers.mapEndOffset, endOffset)) {
      const startOffset = Math.max(segment.baseOffset, producers.mapEndOffset, logStartOffset);
      producers.mapEndOffset = startOffset;
      if (offsetsToSnapshot.includes(segment.baseOffset)) snapshots.take(producers);
      applyIntact(state, segment, producers, [startOffset, endOffset]);
    }
  }

  producers.mapEndOffset = endOffset;
  snapshots.take(producers);
  if (options.removesExpired === true) producers.removeExpired(nowMs, environment.settings.producerIdExpirationMs);
}

/**
 * Returns the bytes of the producer snapshot at the base offset of a segment. If the snapshot is missing or damaged,
 * rebuilds it from an earlier snapshot and the batches in between.
 *
 * A snapshot can be missing because recovery has deleted it, or because it was written without a sync before tiering
 * was enabled.
 */
export function snapshotAt(state: LogState, offset: number): Uint8Array {
  const { segments, snapshots, localStartOffset } = state;
  const intact = snapshots.readIntact(offset);
  if (intact !== null) return intact;
  const producers = new ProducerState(state.name);
  const isUsable = (other: number): boolean =>
    other < offset && other >= segments.first!.baseOffset && snapshots.readIntact(other) !== null;
  const earlier = snapshots.offsets.findLast(isUsable);
  if (earlier !== undefined)
    for (const entry of decodeSnapshot(snapshots.readIntact(earlier)!, snapshots.pathOf(earlier)))
      producers.load(entry);
  const startOffset = earlier ?? localStartOffset;
  for (const segment of segments.range(startOffset, offset))
    applyIntact(state, segment, producers, [Math.max(segment.baseOffset, startOffset), offset]);
  const bytes = encodeSnapshot(producers.producers.values());
  snapshots.put(offset, bytes);
  return bytes;
}

/**
 * Applies the batches of a segment up to the first damaged batch. Damage causes no error, so that later segments are
 * still read.
 */
function applyIntact(state: LogState, segment: LogSegment, producers: ProducerState, range: [number, number]): void {
  try {
    applyBatches(segment, producers, ...range);
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
    state.reportDamage(error);
  }
}

/**
 * Deletes the snapshots outside the log's offset range. Then reloads the producer state, unless it already covers the
 * log exactly up to `endOffset`.
 */
function truncateAndReload(state: LogState, endOffset: number, target: RebuildTarget): void {
  const { segments, snapshots, environment } = state;
  const { producers, logStartOffset, nowMs } = target;
  snapshots.deleteOutside(logStartOffset, endOffset);
  if (endOffset !== producers.mapEndOffset) {
    producers.clear(logStartOffset);
    snapshots.loadLatest(producers, logStartOffset, nowMs, environment.settings.producerIdExpirationMs);
    recallBatches(segments, producers, producers.mapEndOffset);
  } else {
    producers.onLogStartOffset(logStartOffset);
    snapshots.onLogStartOffset(logStartOffset);
  }
}

/** Applies the batches of a segment in [startOffset, endOffset). Reads only headers, and the records of markers. */
function applyBatches(segment: LogSegment, producers: ProducerState, startOffset: number, endOffset: number): void {
  const scan = segment.scanFrom(startOffset);
  while (scan.next()) {
    const { header, lastOffset } = scan;
    if (lastOffset < startOffset || header === null) continue;
    if (lastOffset >= endOffset) return;
    applyReplicated(header.isControlBatch ? readBatch(segment, scan) : header, producers, null);
  }
}

function readBatch(segment: LogSegment, { position, size }: BatchScan): RecordBatch {
  const bytes = new Uint8Array(size);
  assert(segment.log.read(bytes, position) === size, `unexpected end of ${segment.log.path}`);
  return new RecordBatch(bytes);
}
