/**
 * Recovers the leader epoch history of a log from its remote segments, after the log has lost its epoch checkpoint or
 * its whole directory.
 *
 * If two logs each have a record of the same epoch, the logs are identical up to the earlier of the two records,
 * because one leader wrote both records.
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
 * Returns the anchors of a log. An anchor is a remote segment that is known to hold this log's records from before its
 * earliest epoch entry. Returns no segment if the choice is ambiguous: the store has several diverging histories at
 * that offset, and nothing shows which one is this log's.
 */
export function anchorsBefore(table: SegmentTable, { epoch, startOffset }: EpochEntry): RemoteSegment[] {
  const [before, at] = [startOffset - 1, startOffset];
  const linked = [before, at].flatMap((offset) =>
    table.containing(offset).filter((one) => epochAt(one, offset) === epoch),
  );

  // A log deletes local records only after remote segments of its own history contain them. So at least one segment
  // with the preceding offset belongs to this log. If all such segments agree on the epoch of that offset, they all
  // share the log's history.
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
  // Add the epochs from the anchor's own metadata, because the broker that wrote the index `history` may have lost its
  // epochs too.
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
 * Returns whether the leader epoch index `history` continues the log. Both of these must hold:
 * - The last epoch in `history` is at least the log's last epoch.
 * - Every newer epoch in `history` starts at or after the log end offset.
 */
export function continues({ epochEntries, logEndOffset }: Lineage, history: readonly EpochEntry[]): boolean {
  if (logEndOffset === 0) return true;
  const [own, last] = [epochEntries.at(-1), history.at(-1)];
  if (own === undefined || last === undefined || last.epoch < own.epoch) return false;
  return history.every(({ epoch, startOffset }) => epoch <= own.epoch || startOffset >= logEndOffset);
}

/**
 * Returns the log start offset for a log that resumes after a remote segment with the leader epoch index `history`.
 *
 * The first offset in the index is normally the log start offset from the time of the copy. But it is too high if the
 * broker that wrote the index had lost its epochs, and retention would then delete segments by mistake. So the first
 * offset in the index is used only if no whole segment lies below it.
 */
export function resumedStartOffset(table: SegmentTable, history: readonly EpochEntry[]): number {
  const lowest = table.startAbove(-1) ?? 0;
  const indexed = history[0]?.startOffset ?? lowest;
  const passesSegment = table.containing(lowest).some(({ nextOffset }) => nextOffset <= indexed);
  return passesSegment ? lowest : Math.max(lowest, indexed);
}
