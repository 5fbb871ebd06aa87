/**
 * Plans a read: finds the segment and the byte range, and decides where the bytes come from.
 *
 * 1. Find the segment and the position of the batch at the start offset. The tail cache is tried first, then the index
 *    and a scan of the batch headers.
 * 2. Find the position of the upper bound.
 * 3. If one range of the tail cache has all the bytes, return a view of that range. Otherwise return a slice of the
 *    file.
 *
 * Source: org.apache.kafka.storage.internals.log.LocalLog (read), LogSegment (read).
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { EMPTY_BYTES, ErrorCode, type RecordsPayload } from '@skarab/protocol';
import { FileSlice } from '@skarab/storage';
import type { BatchPlace } from './batch-scan.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import type { LogOffsetMetadata, ReadOptions, ReadResult, UpperBound } from './results.ts';
import { type CachedPlace, cachedBytes, copyOfCachedBytes } from './tail-cache.ts';
import type { AbortedTxn } from './transaction-index.ts';

/**
 * Where a read starts: its first batch, and that batch's segment. If the batch is in the tail cache, it also has the
 * cached range.
 */
interface Start {
  readonly segment: LogSegment;
  readonly place: BatchPlace | CachedPlace;
}

type DraftResult = { -readonly [Field in keyof ReadResult]: ReadResult[Field] };

const MAX_COPIED_BYTES = 32 * 1024;
const noTransactions: readonly AbortedTxn[] = [];

/**
 * Reads from the batch that contains the start offset, up to `maxBytes` or the upper bound. If the search finds damaged
 * data, logs it and returns CORRUPT_MESSAGE.
 *
 * Code path: fetch, step 7 — finds the batch in the tail cache, or by index and header scan; applies the upper bound;
 * adds aborted transactions.
 *
 * @throws StorageError
 */
export function planRead(state: LogState, options: ReadOptions): ReadResult {
  try {
    return planWholeRead(state, options);
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
    state.reportDamage(error);
    return newResult(state, ErrorCode.CORRUPT_MESSAGE, unknownPlace(options.startOffset));
  }
}

function planWholeRead(state: LogState, options: ReadOptions): ReadResult {
  const { startOffset, upperBound } = options;
  if (startOffset < state.logStartOffset || startOffset > state.stagedEndOffset) {
    return newResult(state, ErrorCode.OFFSET_OUT_OF_RANGE, unknownPlace(startOffset));
  }

  // Return no records instead of OFFSET_OUT_OF_RANGE. The reader is ahead of this replica's visible records, because it
  // has read from another replica. This replica has already staged the missing records, and will soon make them
  // visible.
  if (upperBound !== 'written' && startOffset > state.logEnd.offset)
    return noRecords(state, unknownPlace(startOffset), upperBound);

  const bound = boundOffset(state, upperBound);
  if (startOffset >= bound) {
    return noRecords(
      state,
      startOffset === bound ? boundPlace(state, bound) : findOffset(state, startOffset),
      upperBound,
    );
  }
  if (startOffset < state.localStartOffset)
    return newResult(state, ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE, unknownPlace(startOffset));

  const start = findStart(state, startOffset);
  // Compaction may have removed everything from the start offset on.
  if (start === null) return noRecords(state, state.logEnd, upperBound);
  return readFrom(state, start, boundPlace(state, bound), options);
}

function readFrom(state: LogState, start: Start, bound: LogOffsetMetadata, options: ReadOptions): ReadResult {
  const { segment, place } = start;
  const fetchOffset = {
    offset: place.baseOffset,
    segmentBaseOffset: segment.baseOffset,
    position: place.position,
  };
  const isInOlderSegment = segment.baseOffset < bound.segmentBaseOffset;
  const endPosition = isInOlderSegment ? segment.size : bound.position;
  const isBeyond = segment.baseOffset > bound.segmentBaseOffset || endPosition <= place.position;
  const maxBytes = options.minOneMessage ? Math.max(options.maxBytes, place.size) : options.maxBytes;
  if (maxBytes === 0 || isBeyond) return noRecords(state, fetchOffset, options.upperBound);

  const length = Math.min(endPosition - place.position, maxBytes);
  const result = newResult(state, ErrorCode.NONE, fetchOffset);
  if (options.upperBound === 'lastStable')
    result.abortedTransactions = findAborted(state, start, options.startOffset, length);
  result.records = bytesOf(state, start, length, options.mayCopy === true);
  result.firstEntryIncomplete = maxBytes < place.size;
  result.isInOlderSegment = isInOlderSegment;
  return result;
}

/**
 * Returns the bytes of a read. A small amount of recent data is copied into memory, so that the whole response can be
 * sent with one write instead of two writes per partition. Many small packets can overflow the client's receive buffer,
 * which causes a retransmission after 200 ms.
 */
function bytesOf(state: LogState, { segment, place }: Start, length: number, mayCopy: boolean): RecordsPayload {
  const isCopied = mayCopy && length <= MAX_COPIED_BYTES;
  const cached = 'range' in place ? (isCopied ? copyOfCachedBytes : cachedBytes)(place, length) : null;
  if (cached !== null) return cached;
  const view = segment.log.view(place.position, length);
  if (view !== undefined) return view;
  const isRecent = state.environment.recentWrites.isRecent(segment.writesBefore(place.position));
  if (isCopied && isRecent) {
    const copy = Buffer.allocUnsafe(length);
    if (segment.log.read(copy, place.position) === length) return copy;
  }
  return new FileSlice(segment.log, place.position, length, isRecent);
}

/**
 * Returns the first batch that ends at or after `offset`. It is in the segment of that offset, or in a later segment if
 * compaction has left no such batch there.
 */
function findStart(state: LogState, offset: number): Start | null {
  let segment = state.segments.floor(offset);
  const cached = state.tail.find(offset);
  if (cached !== null && cached.range.segmentBaseOffset === segment?.baseOffset) return { segment, place: cached };
  while (segment !== undefined) {
    const place = segment.findBatch(offset);
    if (place !== null) return { segment, place };
    segment = state.segments.higher(segment.baseOffset);
  }
  return null;
}

function boundOffset(state: LogState, upperBound: UpperBound): number {
  switch (upperBound) {
    case 'written':
      return state.writtenEndOffset;
    case 'logEnd':
      return state.logEnd.offset;
    case 'highWatermark':
      return state.highWatermark;
    case 'lastStable':
      return state.lastStableOffset;
  }
}

/**
 * Returns the position of a read's upper bound. The positions of recent bounds are cached, because many reads have the
 * same bound.
 */
function boundPlace(state: LogState, offset: number): LogOffsetMetadata {
  if (offset === state.logEnd.offset) return state.logEnd;
  if (offset === state.writtenEndOffset) return state.writtenEnd();
  const known = state.knownBounds.find((place) => place.offset === offset);
  if (known !== undefined) return known;
  const found = findOffset(state, offset);
  state.knownBounds = [found, ...state.knownBounds.slice(0, 1)];
  return found;
}

/**
 * Returns the file position of the batch that contains `offset`. If no batch contains it, returns the end of its
 * segment.
 */
export function findOffset(state: LogState, offset: number): LogOffsetMetadata {
  if (offset === state.logEnd.offset) return state.logEnd;
  if (offset < state.logStartOffset || offset > state.logEnd.offset) return unknownPlace(offset);
  const segment = state.segments.floor(offset);
  if (segment === undefined) return unknownPlace(offset);
  const cached = state.tail.find(offset);
  const place = cached?.range.segmentBaseOffset === segment.baseOffset ? cached : segment.findBatch(offset);
  return { offset, segmentBaseOffset: segment.baseOffset, position: place?.position ?? segment.size };
}

function unknownPlace(offset: number): LogOffsetMetadata {
  return { offset, segmentBaseOffset: -1, position: -1 };
}

/** Returns the aborted transactions that overlap the bytes being read. */
function findAborted(state: LogState, { segment, place }: Start, startOffset: number, length: number): AbortedTxn[] {
  const upperBound =
    segment.offsetIndex.upperBoundOffset(place.position + length) ??
    state.segments.higher(segment.baseOffset)?.baseOffset ??
    state.logEnd.offset;
  return collectAborted(state, segment, startOffset, upperBound);
}

/**
 * Returns the aborted transactions that overlap [startOffset, upperBoundOffset), from the index of `segment` and later
 * ones.
 */
export function collectAborted(
  state: LogState,
  segment: LogSegment,
  startOffset: number,
  upperBoundOffset: number,
): AbortedTxn[] {
  const found: AbortedTxn[] = [];
  let current: LogSegment | undefined = segment;
  while (current !== undefined && !current.txnIndex.collect(startOffset, upperBoundOffset, found)) {
    current = state.segments.higher(current.baseOffset);
  }
  return found;
}

function noRecords(state: LogState, fetchOffset: LogOffsetMetadata, upperBound: UpperBound): ReadResult {
  const result = newResult(state, ErrorCode.NONE, fetchOffset);
  if (upperBound === 'lastStable') result.abortedTransactions = noTransactions;
  return result;
}

function newResult(state: LogState, errorCode: ErrorCode, fetchOffset: LogOffsetMetadata): DraftResult {
  return {
    errorCode,
    records: EMPTY_BYTES,
    fetchOffset,
    firstEntryIncomplete: false,
    isInOlderSegment: false,
    abortedTransactions: null,
    logStartOffset: state.logStartOffset,
    logEndOffset: state.logEnd.offset,
    highWatermark: state.highWatermark,
    lastStableOffset: state.lastStableOffset,
  };
}
