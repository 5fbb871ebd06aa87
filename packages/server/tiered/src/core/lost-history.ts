/**
 * Finds the history of a log in its remote segments, after the log has lost its epochs or its whole directory.
 *
 * Two logs that have records of the same epoch are equal up to the earlier of those records, because one leader wrote both.
 */
import type { EpochEntry } from '@skarab/log';
import type { Lineage } from './remote-log.ts';
import { type RemoteSegment, SegmentState } from './remote-segment.ts';
import type { SegmentTable } from './segment-table.ts';

/** Returns the epoch of the record at `offset`. Records of the oldest formats count for the first epoch after them. */
function epochAt({ epochs }: RemoteSegment, offset: number): number {
  return (epochs.findLast(({ startOffset }) => startOffset <= offset) ?? epochs[0])?.epoch ?? 0;
}

/**
 * Returns the segments that are known to have the history of a log before its earliest epoch entry. Returns none if the
 * store has several histories there, and nothing shows which is that of the log.
 */
export function anchorsBefore(table: SegmentTable, { epoch, startOffset }: EpochEntry): RemoteSegment[] {
  const [before, at] = [startOffset - 1, startOffset];
  const linked = [before, at].flatMap((offset) =>
    table.containing(offset).filter((one) => epochAt(one, offset) === epoch),
  );

  // A log deletes its local records only after segments of its own history have them. If all agree, that is their history.
  const earlier = table.containing(before).filter((one) => epochAt(one, before) <= epoch);
  const isUnanimous = new Set(earlier.map((one) => epochAt(one, before))).size === 1;
  return isUnanimous ? [...linked, ...earlier] : linked;
}

/** Returns the epochs of a log, extended by those of an anchor. `history` is the anchor's index of epochs. */
export function withEarlierEpochs(
  own: readonly EpochEntry[],
  anchor: RemoteSegment,
  history: readonly EpochEntry[],
): readonly EpochEntry[] {
  const earliest = own[0]!;
  const first = { epoch: epochAt(anchor, anchor.startOffset), startOffset: anchor.startOffset };
  // The writer of the index may have lost its epochs too.
  const known = [...history.filter(({ startOffset }) => startOffset < anchor.startOffset), first, ...anchor.epochs];
  const earlier = known.filter(
    ({ epoch, startOffset }) => epoch <= earliest.epoch && startOffset < earliest.startOffset,
  );
  return [...earlier, ...own].filter(({ epoch }, index, all) => epoch !== all[index - 1]?.epoch);
}

/** Returns the last segment of the newest history: that with the highest epoch, and among those the highest offset. */
export function newestOf(segments: Iterable<RemoteSegment>): RemoteSegment | undefined {
  let newest: RemoteSegment | undefined;
  for (const one of segments) {
    if (one.state !== SegmentState.COPY_FINISHED) continue;
    if (newest === undefined || (lastEpochOf(one) - lastEpochOf(newest) || one.nextOffset - newest.nextOffset) > 0)
      newest = one;
  }
  return newest;
}

export function lastEpochOf(segment: RemoteSegment): number {
  return epochAt(segment, segment.nextOffset - 1);
}

/** Returns whether the history with this index of epochs has come from the log, and has never replaced a record of it. */
export function continues({ epochEntries, logEndOffset }: Lineage, history: readonly EpochEntry[]): boolean {
  if (logEndOffset === 0) return true;
  const [own, last] = [epochEntries.at(-1), history.at(-1)];
  if (own === undefined || last === undefined || last.epoch < own.epoch) return false;
  return history.every(({ epoch, startOffset }) => epoch <= own.epoch || startOffset >= logEndOffset);
}

/**
 * Returns the log start offset for a log that continues after a segment with this index of epochs.
 *
 * The index begins at the log start offset of its time. That offset is used only if it passes no whole segment, because
 * retention would then delete the segment, and an index also begins late if its writer had lost its epochs.
 */
export function resumedStartOffset(table: SegmentTable, history: readonly EpochEntry[]): number {
  const lowest = table.startAbove(-1) ?? 0;
  const indexed = history[0]?.startOffset ?? lowest;
  const passesSegment = table.containing(lowest).some(({ nextOffset }) => nextOffset <= indexed);
  return passesSegment ? lowest : Math.max(lowest, indexed);
}
