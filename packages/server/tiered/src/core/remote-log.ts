/**
 * The remote part of one replica's log. It consists of the records in remote segments that match the replica's own
 * history of leader epochs.
 *
 * Segments overlap, because replicas roll at different offsets. After an unclean election, a segment may also contain
 * records that the log has lost. Two logs that have the same epoch at an offset are equal up to that offset, so the
 * valid part of a segment is always a prefix.
 *
 * This rule does not hold for a segment whose metadata was rebuilt from the store, because a cluster that is restored
 * from a backup assigns the same epochs again. So a rebuilt segment serves only the offsets that neither the local log
 * nor a segment copied by a broker has.
 *
 * ```
 *  log       │ epoch 0            │ epoch 2          │
 *  segments  ├── A ──┼── B ───────┼╌╌╌╌┤                  B ends in the lost epoch 1
 *                 ├── C ──────────┴────────┤              C was copied by the leader of epoch 2
 * ```
 * Source: RemoteLogManager (isRemoteSegmentWithinLeaderEpochs, findHighestRemoteOffset, findLogStartOffset).
 */
import type { Uuid } from '@skarab/base';
import type { EpochEntry } from '@skarab/log';
import type { RemoteSegment } from './remote-segment.ts';
import type { SegmentTable } from './segment-table.ts';

/** The offsets and epochs of a log that determine which remote records belong to it. `PartitionLog` implements this. */
export interface Lineage {
  readonly epochEntries: readonly EpochEntry[];
  readonly logStartOffset: number;
  readonly localStartOffset: number;
  readonly logEndOffset: number;
}

/** A range of the log, [startOffset, nextOffset), together with the remote segment from which it is read. */
export interface Piece {
  readonly segment: RemoteSegment;
  readonly startOffset: number;
  readonly nextOffset: number;
}

export class RemoteLog {
  readonly #table: () => SegmentTable;
  readonly #lineage: Lineage;

  /** `table` and `lineage` are read again on every method call, so their contents may change at any time. */
  constructor(table: () => SegmentTable, lineage: Lineage) {
    this.#table = table;
    this.#lineage = lineage;
  }

  get table(): SegmentTable {
    return this.#table();
  }

  /**
   * The first offset whose epoch the log knows. It is above the log start offset if the log has lost its checkpoint of
   * epochs.
   */
  get epochsKnownFrom(): number {
    const { epochEntries, logStartOffset, logEndOffset } = this.#lineage;
    return Math.max(logStartOffset, epochEntries[0]?.startOffset ?? logEndOffset);
  }

  /**
   * Returns the offset up to which the records of a segment are known to belong to the log. If none of its records is
   * known to belong to the log, returns the segment's start offset.
   */
  validEnd({ epochs, startOffset, nextOffset }: RemoteSegment): number {
    const { epochEntries: own, localStartOffset, logEndOffset } = this.#lineage;
    const earliest = own[0];
    for (let index = epochs.length - 1; index >= 0 && earliest !== undefined; index--) {
      const { epoch, startOffset: from } = epochs[index]!;
      const to = epochs[index + 1]?.startOffset ?? nextOffset;
      const same = own.findLastIndex((entry) => entry.epoch === epoch);
      const end = same < 0 ? from : Math.min(to, own[same + 1]?.startOffset ?? logEndOffset);
      // Compare only where the epoch ends, not where it starts. The epoch may start later in the log than in the
      // segment, if this replica fetched the records after they were compacted.
      if (end > from) return end;
      // Records in legacy formats have no epoch, so their remote segments list them under epoch 0. They belong to this
      // log if the log still has some of them on disk.
      if (epoch === 0 && earliest.startOffset > Math.max(from, localStartOffset))
        return Math.min(to, earliest.startOffset);
    }
    return startOffset;
  }

  /** Returns true if the log is known to have lost all records of a segment, for example in an unclean election. */
  hasLost(segment: RemoteSegment): boolean {
    const from = Math.max(segment.startOffset, this.#lineage.logStartOffset);
    return from >= this.epochsKnownFrom && this.validEnd(segment) <= from;
  }

  /** Returns whether finished segments have all records of the log in [from, to). */
  covers(from: number, to: number): boolean {
    return from >= to || this.piecesFrom(from).some(({ nextOffset }) => nextOffset >= to);
  }

  /**
   * Returns the offset up to which segments cover the log without a gap, starting at `from`. The result is at most
   * `to`. Only segments that a broker copied count, not rebuilt ones.
   */
  copiedUntil(from: number, to: number, ignored?: { has(id: Uuid): boolean }): number {
    let reached = from;
    for (let before = -1; reached < to && reached > before; )
      [before, reached] = [reached, this.#copiedEnd(reached, ignored)];
    return Math.min(reached, to);
  }

  /** Returns the copied (not rebuilt) segments that have records of the log in [from, to), ordered by start offset. */
  copiesOf(from: number, to: number): RemoteSegment[] {
    const { table } = this;
    const found = table.containing(from).reverse();
    for (let at = table.startAbove(from); at !== undefined && at < to; at = table.startAbove(at))
      found.push(...table.containing(at).filter(({ startOffset }) => startOffset === at));
    return found.filter((one) => one.isRebuilt !== true && this.validEnd(one) > Math.max(from, one.startOffset));
  }

  /** Returns the longest piece that starts at `offset`, or undefined if no segment has that offset. */
  pieceAt(offset: number): Piece | undefined {
    let best: Piece | undefined;
    for (const segment of this.table.containing(offset)) {
      const nextOffset = segment.isRebuilt === true ? this.#rebuiltEnd(segment, offset) : this.validEnd(segment);
      if (nextOffset > (best?.nextOffset ?? offset)) best = { segment, startOffset: offset, nextOffset };
    }
    return best;
  }

  /**
   * Yields the pieces from `offset` on, until the remote records end or have a gap. Each piece is looked up only when
   * it is needed.
   */
  *piecesFrom(offset: number): Generator<Piece> {
    for (let piece = this.pieceAt(offset); piece !== undefined; piece = this.pieceAt(piece.nextOffset)) yield piece;
  }

  /** The lowest offset at or above the log start offset that may exist in local or remote storage. */
  get firstOffset(): number {
    const { logStartOffset, localStartOffset } = this.#lineage;
    const mayHave = (offset: number): boolean =>
      offset < this.epochsKnownFrom ? this.table.containing(offset).length > 0 : this.pieceAt(offset) !== undefined;
    let offset = logStartOffset;
    while (offset < localStartOffset && !mayHave(offset)) offset = this.table.startAbove(offset) ?? localStartOffset;
    return Math.min(offset, localStartOffset);
  }

  /**
   * The offset up to which all local records are also in remote storage; -1 if no record of the log is in remote
   * storage.
   *
   * A segment counts only if its records belong to the log right up to the segment's end. A follower cannot start from
   * the producer snapshot of any other segment.
   */
  get highestOffset(): number {
    const { localStartOffset } = this.#lineage;
    let next = localStartOffset;
    for (let reached = -1; reached !== next; ) {
      reached = next;
      for (const segment of this.table.containing(reached))
        if (segment.isRebuilt !== true && this.validEnd(segment) === segment.nextOffset)
          next = Math.max(next, segment.nextOffset);
    }
    return next > localStartOffset || this.pieceAt(next - 1) !== undefined ? next - 1 : -1;
  }

  /**
   * Yields the segments that may have abort markers from `offset` on, in the order of their start offsets. Each segment
   * is looked up only when it is needed.
   */
  *withAbortsFrom(offset: number): Generator<RemoteSegment> {
    const counts = (segment: RemoteSegment): boolean => segment.hasAborts && !this.#isSuperseded(segment);
    yield* this.table.containing(offset).filter(counts).reverse();
    for (let at = this.table.startAbove(offset, true); at !== undefined; at = this.table.startAbove(at, true))
      yield* this.table.containing(at).filter((segment) => segment.startOffset === at && counts(segment));
  }

  /** Returns the offset up to which a rebuilt segment is the only source of the records from `offset` on. */
  #rebuiltEnd(segment: RemoteSegment, offset: number): number {
    const end = Math.min(this.validEnd(segment), this.#lineage.localStartOffset);
    for (let at: number | undefined = offset; at !== undefined && at < end; at = this.table.startAbove(at))
      if (this.#copiedEnd(at) > at) return at;
    return end;
  }

  /** True for a rebuilt segment that is never read, because the local log or copied segments have all its offsets. */
  #isSuperseded({ isRebuilt, startOffset, nextOffset }: RemoteSegment): boolean {
    if (isRebuilt !== true) return false;
    const end = Math.min(nextOffset, this.#lineage.localStartOffset);
    for (let at = startOffset; at < end; at = this.#copiedEnd(at)) if (this.#copiedEnd(at) === at) return false;
    return true;
  }

  /**
   * Among the copied segments that contain `offset`, returns the highest offset that any of them reaches. Rebuilt
   * segments do not count.
   */
  #copiedEnd(offset: number, ignored?: { has(id: Uuid): boolean }): number {
    const copied = this.table.containing(offset).filter(({ id, isRebuilt }) => isRebuilt !== true && !ignored?.has(id));
    return Math.max(offset, ...copied.map((segment) => this.validEnd(segment)));
  }
}
