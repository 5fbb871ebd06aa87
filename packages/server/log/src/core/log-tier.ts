/**
 * The log operations that tiered storage needs. They provide the closed segments to copy, and the local data that a
 * remote read needs. A topic can delay the copies, so that fewer records are stored in both tiers (KIP-1241).
 *
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog, LogSegment.
 */
import type { ByteSource } from '@skarab/base';
import { FileSlice } from '@skarab/storage';
import { encodeEpochs } from './checkpoint-text.ts';
import type { EntryFile } from './entry-file.ts';
import type { EpochEntry } from './leader-epochs.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { snapshotAt } from './producer-rebuild.ts';
import { collectAborted } from './reading.ts';
import type { AbortedTxn } from './transaction-index.ts';
import { hasVerifiedTimestamps } from './verified-timestamps.ts';

/** A segment that receives no more appends. */
export interface ClosedSegment {
  readonly startOffset: number;
  /** The base offset of the next segment. */
  readonly nextOffset: number;
  readonly size: number;
  readonly maxTimestamp: number;
  /** The epochs of its records; at least one. */
  readonly epochs: readonly EpochEntry[];
  readonly hasAborts: boolean;
}

/**
 * The open files of a closed segment. The caller must release each `ByteSource`. Until then it stays readable, even if
 * the segment is deleted.
 */
interface OpenedSegment {
  readonly log: ByteSource;
  readonly offsetIndex: ByteSource;
  readonly timeIndex: ByteSource;
  readonly txnIndex: ByteSource;
  /**
   * The producer snapshot and the leader epoch checkpoint at the end of the segment, each encoded in its file format.
   */
  readonly producerSnapshot: Uint8Array;
  readonly leaderEpochs: Uint8Array;
}

export class LogTier {
  readonly #state: LogState;

  constructor(state: LogState) {
    this.#state = state;
  }

  /**
   * Changes when the log is truncated or closed. Data that was read under an earlier version may no longer be in the
   * log.
   */
  get version(): number {
    return this.#state.isClosed ? -1 : this.#state.truncationCount;
  }

  /** The highest offset that is in remote storage. Retention deletes no local segment above it. */
  get highestRemoteOffset(): number | 'unknown' {
    return this.#state.tiering.highestRemoteOffset;
  }

  set highestRemoteOffset(offset: number | 'unknown') {
    this.#state.tiering.highestRemoteOffset = offset;
  }

  /**
   * Local segments below this offset have exceeded local retention. To delete them, the caller must get the object
   * store's confirmation that their copies exist, and pass the confirmed offset to `deleteOldSegments`.
   */
  get dueOffset(): number {
    const { isClosed, config, tiering } = this.#state;
    return isClosed || !config.copiesToRemote ? 0 : tiering.dueOffset;
  }

  /** The end offset of the remote records that were dropped because tiering was disabled. */
  get disabledRemoteEnd(): number {
    return this.#state.tiering.disabledRemoteEnd;
  }

  /** The first offset that is not known to be in remote storage. */
  get pendingOffset(): number {
    return Math.max(this.#state.pendingUploadOffset, this.#state.localStartOffset);
  }

  /** The closed segments that are due to be copied to remote storage. Those that the topic delays don't count. */
  get copyLag(): { readonly segments: number; readonly bytes: number } {
    const lag = { segments: 0, bytes: 0 };
    let newerBytes = this.onlyLocalBytes;
    for (const segment of this.#state.segments.inactiveFrom(this.pendingOffset)) {
      newerBytes -= segment.size;
      if (this.#isDelayed(segment.largestTimestamp, () => newerBytes)) break;
      lag.segments++;
      lag.bytes += segment.size;
    }
    return lag;
  }

  /** The total size of the segments that are only local, including the active segment. */
  get onlyLocalBytes(): number {
    const { segments } = this.#state;
    return segments.inactiveFrom(this.pendingOffset).reduce((sum, { size }) => sum + size, segments.active.size);
  }

  /** Whether the first copy of a segment must wait, because the segment has reached neither `remote.copy.lag.*`. */
  isDelayed({ maxTimestamp, nextOffset }: ClosedSegment): boolean {
    return this.#isDelayed(maxTimestamp, () => this.bytesFrom(nextOffset));
  }

  #isDelayed(maxTimestamp: number, newerBytes: () => number): boolean {
    const { config, environment } = this.#state;
    const ageMs = environment.clock.nowMs() - maxTimestamp;
    // A timestamp from the future says nothing about the age, and must not keep this and all later segments waiting.
    const isOld = ageMs >= config.copyLagMs || (ageMs < 0 && Number.isFinite(config.copyLagMs));
    return !isOld && newerBytes() < config.copyLagBytes;
  }

  /**
   * Returns the size of the local records from `offset` on. If `offset` is inside a segment, that segment's share is
   * estimated from its range of offsets.
   */
  bytesFrom(offset: number): number {
    const { segments, writtenEndOffset } = this.#state;
    return segments.all().reduce((sum, { baseOffset, size }, index, all) => {
      const nextOffset = all[index + 1]?.baseOffset ?? writtenEndOffset;
      if (nextOffset <= Math.max(offset, baseOffset)) return sum;
      return sum + Math.floor((size * (nextOffset - Math.max(offset, baseOffset))) / (nextOffset - baseOffset));
    }, 0);
  }

  /**
   * Returns the exact size in bytes of the local batches that end in [from, to).
   *
   * @throws StorageError
   * @throws CorruptDataError
   */
  sizeBetween(from: number, to: number): number {
    const { segments, writtenEndOffset } = this.#state;
    const positionIn = (segment: LogSegment, offset: number): number => {
      if (offset <= segment.baseOffset) return 0;
      const isInside = offset < (segments.higher(segment.baseOffset)?.baseOffset ?? writtenEndOffset);
      return (isInside ? segment.findBatch(offset)?.position : undefined) ?? segment.size;
    };
    return this.#state.onStorage(() =>
      segments.range(from, to).reduce((sum, segment) => sum + positionIn(segment, to) - positionIn(segment, from), 0),
    );
  }

  /**
   * Returns the checksum of the local batch that contains `offset`. Returns undefined if there is no such batch in
   * format v2.
   *
   * @throws StorageError
   * @throws CorruptDataError
   */
  checksumAt(offset: number): number | undefined {
    return this.#state.onStorage(() => {
      const scan = this.#state.segments.floor(offset)?.scanFrom(offset);
      while (scan?.next() === true) if (scan.lastOffset >= offset) return scan.header?.crc;
      return undefined;
    });
  }

  /**
   * Returns whether the log can tell where an epoch ends. A log that has lost its leader epoch checkpoint knows only
   * the epochs of its local records. `restoreEpochs` adds the earlier epochs again.
   */
  knowsEpoch(epoch: number): boolean {
    const { epochs, logStartOffset, localStartOffset } = this.#state;
    const { earliest } = epochs;
    if (localStartOffset === logStartOffset || earliest === null) return true;
    return epoch >= earliest.epoch || earliest.startOffset <= logStartOffset;
  }

  /** Replaces the leader epochs with a list that also includes the epochs of earlier, remote records. */
  restoreEpochs(entries: readonly EpochEntry[]): void {
    this.#state.epochs.replaceWith(entries);
    this.#state.epochs.truncateFromStart(this.#state.logStartOffset);
  }

  /** The largest timestamp of the local records; -1 if there is none. */
  get maxTimestamp(): number {
    return this.#state.segments.all().reduce((max, { maxTimestamp }) => Math.max(max, maxTimestamp.timestamp), -1);
  }

  /**
   * Returns the local segment that contains `offset`, if that segment is closed and has no records of open
   * transactions.
   *
   * @throws StorageError
   */
  nextToCopy(offset = this.pendingOffset): ClosedSegment | undefined {
    const { segments, epochs, lastStableOffset } = this.#state;
    const segment = segments.floor(offset)!;
    const startOffset = segment.baseOffset;
    const nextOffset = segments.higher(startOffset)?.baseOffset;
    if (nextOffset === undefined || nextOffset > lastStableOffset) return undefined;
    // Do not offer the segment until its timestamps are verified, because its largest timestamp decides when remote
    // retention deletes the copy.
    if (!this.#state.onStorage(() => hasVerifiedTimestamps(this.#state, segment))) return undefined;

    const later = epochs.entries.filter((entry) => entry.startOffset > startOffset && entry.startOffset < nextOffset);
    // The segment's first offset may have no epoch: records of the oldest formats have none, and deleted records no
    // longer have an epoch entry.
    const firstEpoch = epochs.epochAt(startOffset) ?? (later.length === 0 ? 0 : null);

    return this.#state.onStorage(() => ({
      startOffset,
      nextOffset,
      size: segment.size,
      maxTimestamp: segment.largestTimestamp,
      epochs: firstEpoch === null ? later : [{ epoch: firstEpoch, startOffset }, ...later],
      hasAborts: segment.txnIndex.entries.count > 0,
    }));
  }

  /**
   * Opens only the log file of the segment that `nextToCopy` has just returned. The caller must release it.
   *
   * @throws StorageError
   */
  openLog({ startOffset }: ClosedSegment): ByteSource {
    const { log, size } = this.#state.segments.get(startOffset)!;
    return new FileSlice(log, 0, size, false);
  }

  /**
   * Opens the segment that `nextToCopy` has just returned.
   *
   * @throws StorageError
   */
  open({ startOffset, nextOffset }: ClosedSegment): OpenedSegment {
    const { segments, epochs } = this.#state;
    return this.#state.onStorage(() => {
      const segment = segments.get(startOffset)!;
      segment.writeIndexes();
      return {
        producerSnapshot: snapshotAt(this.#state, nextOffset),
        leaderEpochs: encodeEpochs(epochs.entries.filter((entry) => entry.startOffset < nextOffset)),
        log: new FileSlice(segment.log, 0, segment.size, false),
        offsetIndex: sourceOf(segment.offsetIndex.entries),
        timeIndex: sourceOf(segment.timeIndex.entries),
        txnIndex: sourceOf(segment.txnIndex.entries),
      };
    });
  }

  /**
   * Returns the aborted transactions that overlap [startOffset, upperBoundOffset) and whose markers are local.
   *
   * @throws StorageError
   */
  collectAborted(startOffset: number, upperBoundOffset: number): AbortedTxn[] {
    const state = this.#state;
    return state.onStorage(() => collectAborted(state, state.segments.first!, startOffset, upperBoundOffset));
  }
}

const EMPTY_SOURCE: ByteSource = { byteLength: 0, readInto: () => 0, release: () => {} };

/** An index without entries may have no file. */
function sourceOf({ file, count, entrySize }: EntryFile): ByteSource {
  return count === 0 ? EMPTY_SOURCE : new FileSlice(file, 0, count * entrySize, false);
}
