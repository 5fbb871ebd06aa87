/**
 * Reads records of a log from remote storage, and searches them by timestamp. Every returned batch has been validated.
 *
 * Source: RemoteLogManager (read, findOffsetByTimestamp, collectAbortedTransactions).
 */
import { Buffer } from 'node:buffer';
import { type Clock, CorruptDataError, StateError, TimeSlice, type Uuid } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import {
  type AbortedTxn,
  collectAbortedIn,
  offsetIn,
  type PartitionLog,
  positionIn,
  type TimestampAndOffset,
} from '@skarab/log';
import { EMPTY_BYTES } from '@skarab/protocol';
import { findRecord, iterateBatches } from '@skarab/records';
import type { Cursor } from '../core/batch-window.ts';
import type { Piece, RemoteLog } from '../core/remote-log.ts';
import type { RemoteSegment } from '../core/remote-segment.ts';
import { DamagedSegmentError, type SegmentStore } from '../objects/segment-store.ts';

/** A log and its remote part. */
export interface BothTiers {
  readonly log: PartitionLog;
  readonly remote: RemoteLog;
}

export interface RemoteRecords {
  /** Whole batches. No other code uses the buffer that holds them. */
  readonly records: Uint8Array;
  /** Null unless the reader is `read_committed`. */
  readonly abortedTransactions: readonly AbortedTxn[] | null;
  /**
   * Set if remote storage has no batch from the requested offset on. The next batch is then in the local log, at or
   * after this offset.
   */
  readonly localOffset?: number;
  /** The place in remote storage from which the records can be read again. Absent if `records` is empty. */
  readonly origin?: { readonly segment: RemoteSegment; readonly position: number };
  /** The offset after the last batch. Absent if `records` is empty. */
  readonly nextOffset?: number;
}

interface Batches {
  readonly records: Uint8Array;
  /** The byte position of the records in their segment. */
  readonly position: number;
  readonly nextOffset: number;
  readonly hasTransactions: boolean;
}

/** A buffer for several reads. Each read transfers its memory, and so replaces `bytes`. */
interface Memory {
  bytes: Uint8Array;
}

const SEARCH_BYTES = 256 * 1024;
const LOOKUP_BYTES = 16 * 1024;
/** The number of cached cursors. A cursor lets a sequential reader continue without loading the offset index. */
const MAX_CURSORS = 4096;

export class RemoteReader {
  readonly #store: SegmentStore;
  readonly #clock: Clock;
  /** Cursors by segment ID and offset, in insertion order. */
  readonly #cursors = new Map<string, Cursor>();

  constructor(store: SegmentStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /**
   * Reads at least one batch from `startOffset` on. The batches are read into the memory of `bytes`, unless the first
   * batch is too large for it. `bytes` must cover its whole buffer, which is detached.
   *
   * @throws KafkaError if the remote read fails.
   */
  async read(tiers: BothTiers, startOffset: number, bytes: Uint8Array, isCommitted: boolean): Promise<RemoteRecords> {
    const memory = { bytes };
    const { log, remote } = tiers;
    // `read_committed` stops at the last stable offset for remote records too. A lagging follower may still lack the
    // abort markers for records that the leader copied long ago.
    const boundOffset = isCommitted ? log.lastStableOffset : log.highWatermark;

    // Try one segment after another, because a segment may have no batch at or after this offset. That happens if the
    // topic was compacted before it was tiered.
    let offset = startOffset;
    while (offset < Math.min(boundOffset, log.localStartOffset)) {
      const piece = pieceAt(remote, offset);
      const found = await this.#batches(piece, boundOffset, memory, segmentsAfter(piece, tiers));
      if (found === undefined) offset = piece.nextOffset;
      else {
        const abortedTransactions = isCommitted ? await this.#aborted(tiers, startOffset, found) : null;
        const origin = { segment: piece.segment, position: found.position };
        return { records: found.records, abortedTransactions, origin, nextOffset: found.nextOffset };
      }
    }

    const isGap = offset > startOffset && offset < boundOffset;
    return {
      records: EMPTY_BYTES,
      abortedTransactions: isCommitted ? [] : null,
      ...(isGap && { localOffset: offset }),
    };
  }

  /**
   * Returns the first record below the local start offset with at least this timestamp, or null. Segments whose
   * metadata rules out a match are skipped. If `signal` is aborted, rejects with its reason.
   *
   * @throws KafkaError if a remote read fails.
   */
  async search({ log, remote }: BothTiers, timestamp: number, signal: AbortSignal): Promise<TimestampAndOffset | null> {
    const slice = new TimeSlice(this.#clock);
    for (let offset = log.logStartOffset; offset < log.localStartOffset; ) {
      signal.throwIfAborted();
      const piece = pieceAt(remote, offset);
      const found =
        piece.segment.maxTimestamp >= timestamp ? await this.#searchPiece(piece, timestamp, slice, log.config) : null;
      if (found !== null) return found;
      if (slice.isOver) await slice.renew();
      offset = Math.max(piece.nextOffset, log.logStartOffset);
    }
    return null;
  }

  /**
   * Returns the largest timestamp of the records below the local start offset; -1 if there is none.
   *
   * @throws the same errors as `search`.
   */
  async maxTimestamp({ log, remote }: BothTiers, signal: AbortSignal): Promise<number> {
    const slice = new TimeSlice(this.#clock);
    const partial: Piece[] = [];
    let largest = -1;

    for (let offset = log.logStartOffset; offset < log.localStartOffset; ) {
      const piece = pieceAt(remote, offset);
      const { segment, nextOffset } = piece;
      // If only part of the segment belongs to the log, the segment's largest timestamp may be that of a deleted or
      // lost record. So that part must be scanned.
      if (segment.startOffset < log.logStartOffset || nextOffset < segment.nextOffset) partial.push(piece);
      else largest = Math.max(largest, segment.maxTimestamp);
      if (slice.isOver) await slice.renew();
      offset = Math.max(nextOffset, log.logStartOffset);
    }

    for (const piece of partial) {
      if (piece.segment.maxTimestamp <= largest) continue;
      const isInPiece = (await this.#searchPiece(piece, piece.segment.maxTimestamp, slice, log.config)) !== null;
      largest = Math.max(
        largest,
        isInPiece ? piece.segment.maxTimestamp : await this.#scanTimestamps(piece, slice, log.config, signal),
      );
    }

    return largest;
  }

  /**
   * Returns the exact size in bytes of the batches of a segment that end in [from, to).
   *
   * @throws KafkaError if a remote read fails.
   */
  async sizeBetween(segment: RemoteSegment, from: number, to: number): Promise<number> {
    const positionOf = async (offset: number): Promise<number> =>
      offset <= segment.startOffset ? 0 : ((await this.#batchesAt(segment, offset))?.position ?? segment.size);
    return (await positionOf(to)) - (await positionOf(from));
  }

  /**
   * Returns the checksum of the batch that contains `offset`, or of the next batch if no batch contains it.
   *
   * @throws KafkaError if the remote read fails.
   */
  async checksumAt(segment: RemoteSegment, offset: number): Promise<number | undefined> {
    const [batch] = iterateBatches((await this.#batchesAt(segment, offset))?.records ?? EMPTY_BYTES);
    return batch?.crc;
  }

  /**
   * Returns the batch that contains `offset`, or the next batch if none contains it, possibly followed by more batches.
   * Returns undefined if the segment has no such batch.
   */
  async #batchesAt(segment: RemoteSegment, offset: number): Promise<Batches | undefined> {
    const { nextOffset } = segment;
    if (offset >= nextOffset) return undefined;
    return this.#batches({ segment, startOffset: offset, nextOffset }, nextOffset, {
      bytes: Buffer.allocUnsafeSlow(LOOKUP_BYTES),
    });
  }

  /** Returns the largest timestamp in a piece by reading all of it. */
  async #scanTimestamps(
    piece: Piece,
    slice: TimeSlice,
    { maxRecordBytes }: LogConfig,
    signal: AbortSignal,
  ): Promise<number> {
    const memory = { bytes: Buffer.allocUnsafeSlow(SEARCH_BYTES) };
    const pause = () => (slice.isOver ? slice.renew() : undefined);
    let largest = -1;

    const visit = ({ offset, timestamp }: { readonly timestamp: number; readonly offset: number }): boolean => {
      if (offset >= piece.startOffset) largest = Math.max(largest, timestamp);
      return false;
    };

    for (let { startOffset } = piece; startOffset < piece.nextOffset; await pause()) {
      signal.throwIfAborted();
      const found = await this.#batches({ ...piece, startOffset }, piece.nextOffset, memory);
      if (found === undefined) break;
      for (const batch of iterateBatches(found.records)) {
        if (batch.baseOffset >= piece.startOffset) largest = Math.max(largest, batch.maxTimestamp);
        else await findRecord(batch.inCurrentFormat(), visit, pause, maxRecordBytes);
      }
      startOffset = found.nextOffset;
    }

    return largest;
  }

  async #searchPiece(
    piece: Piece,
    timestamp: number,
    slice: TimeSlice,
    { maxRecordBytes }: LogConfig,
  ): Promise<TimestampAndOffset | null> {
    const { segment, nextOffset } = piece;
    const indexed = offsetIn(await this.#store.index(segment, 'timestamp'), segment.startOffset, timestamp);
    const memory = { bytes: Buffer.allocUnsafeSlow(SEARCH_BYTES) };
    const pause = () => (slice.isOver ? slice.renew() : undefined);
    const matches = (record: { readonly timestamp: number; readonly offset: number }): boolean =>
      record.timestamp >= timestamp && record.offset >= piece.startOffset;

    for (let startOffset = Math.max(indexed, piece.startOffset); startOffset < nextOffset; ) {
      const found = await this.#batches({ segment, startOffset, nextOffset }, nextOffset, memory);
      if (found === undefined) break;
      for (const batch of iterateBatches(found.records)) {
        const record =
          batch.maxTimestamp < timestamp
            ? null
            : await findRecord(batch.inCurrentFormat(), matches, pause, maxRecordBytes);
        if (record === null) continue;
        const leaderEpoch = batch.partitionLeaderEpoch < 0 ? null : batch.partitionLeaderEpoch;
        return { timestamp: record.timestamp, offset: record.offset, leaderEpoch };
      }
      startOffset = found.nextOffset;
      await pause();
    }

    return null;
  }

  /** Returns the first batches of a piece; undefined if it has none below `boundOffset`. */
  async #batches(
    { segment, startOffset, nextOffset }: Piece,
    boundOffset: number,
    memory: Memory,
    following?: Iterable<RemoteSegment>,
  ): Promise<Batches | undefined> {
    const wanted = { startOffset, boundOffset: Math.min(boundOffset, nextOffset), segmentEnd: segment.nextOffset };

    try {
      let cursor = await this.#cursorAt(segment, startOffset);
      for (let size = memory.bytes.length; cursor.position !== segment.size; ) {
        const left = segment.size - cursor.position;
        const fits = size <= memory.bytes.length;
        const target = (fits ? memory.bytes : Buffer.allocUnsafeSlow(Math.min(size, left))).subarray(0, left);
        const window = await this.#store.scan(segment, cursor, wanted, target, following);
        const { records, hasTransactions, next, nextSize, isAtBound } = window;
        if (fits) memory.bytes = new Uint8Array(records.buffer);
        if (records.length > 0) {
          this.#remember(segment, next);
          return { records, position: next.position - records.length, hasTransactions, nextOffset: next.offset };
        }

        if (isAtBound) break;
        if (next.position === cursor.position && (nextSize < 0 || nextSize > left))
          throw new CorruptDataError(`The batch at position ${cursor.position} ends after the segment`);
        size = nextSize;
        cursor = next;
      }

      return undefined;
    } catch (error) {
      if (!(error instanceof CorruptDataError)) throw error;
      this.#store.forget(segment);
      const { topic, partition, id } = segment;
      const name = `${id} of ${topic}-${partition} from offset ${segment.startOffset}`;
      throw new DamagedSegmentError(`The remote segment ${name} is damaged: ${error.message}`);
    }
  }

  /**
   * Returns the position of a batch at or before `offset`. Errors of the store are passed on.
   *
   * @throws CorruptDataError if the offset index is damaged.
   */
  async #cursorAt(segment: RemoteSegment, offset: number): Promise<Cursor> {
    const { id, startOffset, size } = segment;
    const known = offset === startOffset ? { position: 0, offset } : this.#cursors.get(`${id} ${offset}`);
    if (known !== undefined) return known;
    const position = positionIn(await this.#store.index(segment, 'offset'), startOffset, offset);
    if (position < 0 || (position > 0 && position >= size))
      throw new CorruptDataError(`Its index has the position ${position}`);
    return { position, offset: startOffset, isIndexed: position > 0 };
  }

  #remember({ id }: RemoteSegment, cursor: Cursor): void {
    this.#cursors.set(`${id} ${cursor.offset}`, cursor);
    if (this.#cursors.size > MAX_CURSORS) this.#cursors.delete(this.#cursors.keys().next().value!);
  }

  /**
   * Returns the aborted transactions that overlap `batches`. Their markers may be in any later segment, local or
   * remote.
   */
  async #aborted({ log, remote }: BothTiers, startOffset: number, batches: Batches): Promise<AbortedTxn[]> {
    if (!batches.hasTransactions) return [];
    const range = [startOffset, batches.nextOffset] as const;
    const found: AbortedTxn[] = [];
    const searched = new Set<Uuid>();
    let isComplete = false;
    let searchedOffset = startOffset;

    while (!isComplete) {
      // Search from `startOffset` again in each iteration. While a transaction index loads, local retention may delete
      // local segments with abort markers. Those markers are then only in remote segments, which may lie before the
      // segment just searched.
      const segment = remote.withAbortsFrom(startOffset).find(({ id }) => !searched.has(id));
      if (segment === undefined || segment.startOffset >= log.localStartOffset) break;
      searched.add(segment.id);
      searchedOffset = Math.max(searchedOffset, segment.startOffset);
      const index = await this.#store.index(segment, 'transaction');
      isComplete = collectAbortedIn(index, remote.validEnd(segment), range, found);
    }

    // Check the remote segments for gaps. A segment that was deleted meanwhile, or that is missing from the metadata,
    // may have had an abort marker.
    const gap = remote.table.firstGap(startOffset, isComplete ? searchedOffset + 1 : log.localStartOffset);
    if (gap !== undefined)
      throw new StateError(`No remote segment has the offset ${gap}, so aborted transactions are unknown`);

    if (!isComplete) found.push(...log.tier.collectAborted(...range));
    // Remove duplicate transactions, which occur because remote segments overlap.
    return [...new Map(found.map((txn) => [txn.lastOffset, txn])).values()];
  }
}

/** @throws StateError */
function pieceAt(remote: RemoteLog, offset: number): Piece {
  const piece = remote.pieceAt(offset);
  if (piece === undefined) throw new StateError(`No remote segment has the offset ${offset}`);
  return piece;
}

/** Returns the segments that a sequential reader needs after `piece`. The result can be iterated several times. */
function segmentsAfter({ nextOffset }: Piece, { log, remote }: BothTiers): Iterable<RemoteSegment> {
  return {
    *[Symbol.iterator]() {
      for (const { segment, startOffset } of remote.piecesFrom(nextOffset)) {
        if (startOffset >= log.localStartOffset) return;
        yield segment;
      }
    },
  };
}
