/**
 * Finds records by timestamp: the first one at or after a time, or the one with the largest timestamp.
 *
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog (fetchOffsetByTimestamp), LogSegment
 * (findOffsetByTimestamp), FileRecords.
 */

import {
  batchAt,
  type DecodedRecord,
  LegacyBatch,
  NO_TIMESTAMP,
  ONE_TURN,
  type RecordBatch,
  type RecordOutline,
  recordSizeLimit,
} from '@skarab/records';
import type { BatchScan } from './batch-scan.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { unlessCorrupt } from './unless-corrupt.ts';

/** The log end offset. */
export const LATEST_TIMESTAMP = -1;
/** The log start offset. */
export const EARLIEST_TIMESTAMP = -2;
/** The record with the largest timestamp. */
export const MAX_TIMESTAMP = -3;
/** The first offset in local storage. */
const EARLIEST_LOCAL_TIMESTAMP = -4;
/** The last offset in remote storage. */
const LATEST_TIERED_TIMESTAMP = -5;
/** The first offset that is yet to be copied to remote storage. */
const EARLIEST_PENDING_UPLOAD_TIMESTAMP = -6;

/** The timestamp, offset and leader epoch of a record; the epoch is null if unknown. */
export interface TimestampAndOffset {
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number | null;
  /**
   * Set if the record is in a batch that takes too long to search. The timestamp, offset and epoch then describe the
   * start of that batch.
   */
  readonly within?: LargeBatch;
}

/** A batch that may contain the record. See `BatchInspector.locate`. */
interface LargeBatch {
  readonly batch: RecordBatch;
  readonly matches: (record: Candidate) => boolean;
  readonly maxRecordBytes: number;
}

/** The properties by which records are searched. */
type Candidate = Pick<RecordOutline, 'timestamp' | 'offset'>;

/**
 * Returns the first local record whose timestamp is `timestamp` or later, or null if there is no such record.
 * `timestamp` may also be one of the special values above. Skips batches that end before `fromOffset`.
 */
export function offsetForTimestamp(state: LogState, timestamp: number, fromOffset: number): TimestampAndOffset | null {
  const { epochs, segments, logStartOffset, localStartOffset, logEnd } = state;
  const { highestRemoteOffset } = state.tiering;
  const { maxRecordBytes } = state.config;
  const at = (offset: number): TimestampAndOffset => ({
    timestamp: NO_TIMESTAMP,
    offset,
    leaderEpoch: offset === -1 ? -1 : epochs.epochAt(offset),
  });

  switch (timestamp) {
    case EARLIEST_TIMESTAMP:
      return at(logStartOffset);
    case EARLIEST_LOCAL_TIMESTAMP:
      return at(localStartOffset);
    case LATEST_TIMESTAMP:
      return { timestamp: NO_TIMESTAMP, offset: logEnd.offset, leaderEpoch: epochs.latestEpoch };
    case LATEST_TIERED_TIMESTAMP:
      return at(highestRemoteOffset === 'unknown' ? -1 : highestRemoteOffset);
    case EARLIEST_PENDING_UPLOAD_TIMESTAMP: {
      const isUnknown = !state.config.isTiered || state.pendingUploadOffset < localStartOffset;
      return at(isUnknown ? -1 : state.pendingUploadOffset);
    }
    case MAX_TIMESTAMP:
      return findMaxTimestamp(
        segments.all().reduce((a, b) => (b.maxTimestamp.timestamp > a.maxTimestamp.timestamp ? b : a)),
        fromOffset,
        maxRecordBytes,
      );
    default:
      for (const segment of segments.all()) {
        if (segment.largestTimestamp < timestamp) continue;
        const found = findByTimestamp(segment, timestamp, Math.max(logStartOffset, fromOffset), maxRecordBytes);
        // If the log is not tiered, stop at this segment even if all its matching records are below the log start
        // offset, as JVM Kafka does. In a tiered log, continue with the next segment, because such segments are common
        // there until retention removes them.
        if (found !== null || !state.config.isTiered) return found;
      }
      return null;
  }
}

/** Returns the first record of a segment with at least this timestamp and offset, or null. */
function findByTimestamp(
  segment: LogSegment,
  timestamp: number,
  startOffset: number,
  maxRecordBytes: number,
): TimestampAndOffset | null {
  const indexed = segment.timeIndex.lookup(timestamp);
  const scan = segment.scanFrom(Math.max(indexed.offset, startOffset));
  while (scan.next()) {
    if (scan.maxTimestamp < timestamp || scan.lastOffset < startOffset) continue;
    const matches = (record: Candidate): boolean => record.timestamp >= timestamp && record.offset >= startOffset;
    const found = findRecord(segment, scan, matches, maxRecordBytes);
    if (found !== null) return found;
  }
  return null;
}

/** Returns the record with the largest timestamp of a segment, or null. */
function findMaxTimestamp(segment: LogSegment, fromOffset: number, maxRecordBytes: number): TimestampAndOffset | null {
  const { timestamp, offset } = segment.maxTimestamp;
  const scan = segment.scanFrom(Math.max(offset, fromOffset));
  while (scan.next()) {
    if (scan.maxTimestamp !== timestamp || scan.lastOffset < fromOffset) continue;
    const found = findRecord(segment, scan, (record) => record.timestamp === timestamp, maxRecordBytes);
    if (found !== null) return found;
  }
  return null;
}

function findRecord(
  segment: LogSegment,
  { position, size }: BatchScan,
  matches: (record: Candidate) => boolean,
  maxRecordBytes: number,
): TimestampAndOffset | null {
  const bytes = new Uint8Array(size);
  segment.log.read(bytes, position);
  const batch = batchAt(bytes);
  const leaderEpoch = batch.partitionLeaderEpoch >= 0 ? batch.partitionLeaderEpoch : null;
  const large = { batch, matches, maxRecordBytes };
  // Only batches of the current format can be searched in slices.
  const found = batch instanceof LegacyBatch ? (batch.records().find(matches) ?? null) : findWithinTurn(large);
  if (found === undefined) {
    const { baseOffset: offset, baseTimestamp: timestamp } = batch;
    return { timestamp, offset, leaderEpoch, within: large };
  }
  return found === null ? null : { timestamp: found.timestamp, offset: found.offset, leaderEpoch };
}

/**
 * Returns the first record that matches, or null if no record matches. Returns undefined if the batch is damaged, or
 * too large to search in one event loop iteration, or large enough to have a record above `maxRecordBytes`.
 */
function findWithinTurn({ batch, matches, maxRecordBytes }: LargeBatch): DecodedRecord | null | undefined {
  if (batch.recordCount > ONE_TURN.readRecords) return undefined;
  const maxBytes = Math.min(ONE_TURN.decompressedBytes, recordSizeLimit(batch, maxRecordBytes));
  return unlessCorrupt(() => batch.records(maxBytes).find(matches) ?? null, undefined);
}
