/**
 * Recovers the leader epoch history of a log from its remote segments, after the log has lost its epoch checkpoint or
 * its whole directory.
 *
 * The recovery relies on the fact that each epoch has only one leader. So if two logs both have a record of the same
 * epoch, the logs are identical up to the earlier of those two records.
 */
import type { EpochEntry } from '@skarab/log';
import type { Lineage } from './remote-log.ts';
import { type RemoteSegment, SegmentState } from './remote-segment.ts';
import type { SegmentTable } from './segment-table.ts';

/**
 * Returns the epoch of the record at `offset`. Records in legacy formats have no epoch, and get the segment's first
 * epoch.
 */
function epochAt({ epochs }: RemoteSegment, offset: number): number {
  return (epochs.findLast(({ startOffset }) => startOffset <= offset) ?? epochs[0])?.epoch ?? 0;
}

/**
 * Returns the anchors of a log. An anchor is a remote segment that is known to hold records of this log from before the
 * log's earliest epoch entry. The result is empty if the store has several diverging histories just before that entry,
 * and nothing shows which of them belongs to this log.
 */
export function anchorsBefore(table: SegmentTable, { epoch, startOffset }: EpochEntry): RemoteSegment[] {
  const before = startOffset - 1;
  const at = startOffset;
  const linked = [before, at].flatMap((offset) =>
    table.containing(offset).filter((one) => epochAt(one, offset) === epoch),
  );

  // A log deletes local records only after they are in remote storage. So at least one of the segments that contain the
  // offset `before` belongs to this log. If all these segments have the same epoch at that offset, they all share the
  // log's history.
  const earlier = table.containing(before).filter((one) => epochAt(one, before) <= epoch);
  const isUnanimous = new Set(earlier.map((one) => epochAt(one, before))).size === 1;
  return isUnanimous ? [...linked, ...earlier] : linked;
}

/**
 * Prepends the earlier epochs of an anchor segment to a log's own epochs. `history` is the anchor's leader epoch index.
 */
export function withEarlierEpochs(
  own: readonly EpochEntry[],
  anchor: RemoteSegment,
  history: readonly EpochEntry[],
): readonly EpochEntry[] {
  const earliest = own[0]!;
  const first = { epoch: epochAt(anchor, anchor.startOffset), startOffset: anchor.startOffset };
  // Also add the epochs from the anchor's own metadata. `history` may be incomplete, because the broker that wrote it
  // may have lost its epochs too.
  const known = [...history.filter(({ startOffset }) => startOffset < anchor.startOffset), first, ...anchor.epochs];
  const earlier = known.filter(
    ({ epoch, startOffset }) => epoch <= earliest.epoch && startOffset < earliest.startOffset,
  );
  return [...earlier, ...own].filter(({ epoch }, index, all) => epoch !== all[index - 1]?.epoch);
}

/**
 * Returns the last segment of the newest history: the segment with the highest epoch, and among those the segment with
 * the highest offset.
 */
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

/**
 * Returns whether `history`, the leader epoch index of a remote segment, is a continuation of the log. Both of these
 * must hold:
 * - The last epoch in `history` is at least the log's last epoch.
 * - Every newer epoch in `history` starts at or after the log end offset.
 */
export function continues({ epochEntries, logEndOffset }: Lineage, history: readonly EpochEntry[]): boolean {
  if (logEndOffset === 0) return true;
  const own = epochEntries.at(-1);
  const last = history.at(-1);
  if (own === undefined || last === undefined || last.epoch < own.epoch) return false;
  return history.every(({ epoch, startOffset }) => epoch <= own.epoch || startOffset >= logEndOffset);
}

/**
 * Returns the log start offset for a log that resumes after a remote segment. `history` is that segment's leader epoch
 * index.
 *
 * The index normally begins at the offset that was the log start offset when the segment was copied. But if the broker
 * that wrote the index had lost its epochs, the index begins too late. Using that offset would make retention delete
 * segments by mistake. So the index's first offset is used only if no whole segment lies below it.
 */
export function resumedStartOffset(table: SegmentTable, history: readonly EpochEntry[]): number {
  const lowest = table.startAbove(-1) ?? 0;
  const indexed = history[0]?.startOffset ?? lowest;
  const passesSegment = table.containing(lowest).some(({ nextOffset }) => nextOffset <= indexed);
  return passesSegment ? lowest : Math.max(lowest, indexed);
}
