/**
 * The input and the results of cleaning one log, as plain data that can be sent to another thread.
 */
import type { LogConfig } from '@skarab/config';
import type { AbortedTxn } from '../transaction-index.ts';
import type { CleanerStats } from './cleaner-stats.ts';

/** Describes a segment as it was when the cleaning started. */
export interface SegmentToClean {
  readonly baseOffset: number;
  readonly size: number;
  readonly modifiedMs: number;
  readonly offsetIndexSize: number;
  readonly timeIndexSize: number;
}

/** The last batch of an active producer. */
export interface LastRecord {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The offset of the producer's last data record, or -1 if the producer has no data record. */
  readonly lastDataOffset: number;
}

/** The resource limits of a cleaning. */
export interface CleaningLimits {
  /** Maximum size of the offset map. */
  readonly dedupeBufferBytes: number;
  /** `log.cleaner.io.buffer.load.factor` */
  readonly loadFactor: number;
  /** Size of the read buffer. */
  readonly readBufferBytes: number;
  /** Maximum decompressed size of a batch. */
  readonly batchBytes: number;
  readonly maxIoBytesPerSecond: number;
}

export interface CleaningTask {
  /** `<topic>-<partition>` */
  readonly name: string;
  readonly directory: string;
  readonly config: LogConfig;
  readonly nowMs: number;
  /** Records before this offset have already been cleaned. */
  readonly firstDirtyOffset: number;
  /** The byte position from which to search for `firstDirtyOffset` in the segment that contains it. */
  readonly firstDirtyPosition: number;
  /** Base offset of the first segment that must not be cleaned. */
  readonly upperBoundOffset: number;
  readonly highWatermark: number;
  /** All segments below `upperBoundOffset`, oldest first. */
  readonly segments: readonly SegmentToClean[];
  /**
   * The segments from `upperBoundOffset` on. They are read only to find the markers that end transactions from earlier
   * segments.
   */
  readonly laterSegments: readonly Pick<SegmentToClean, 'baseOffset' | 'size'>[];
  /** All aborted transactions that overlap the segments of this task. */
  readonly abortedTransactions: readonly AbortedTxn[];
  readonly lastRecords: readonly LastRecord[];
  readonly limits: CleaningLimits;
  /** The cleaning fails with `NO_ROOM` rather than leave less free space on the disk. */
  readonly minFreeBytes: number;
  /** The seed for hashing record keys. */
  readonly seed: number;
}

/**
 * A new segment, and the old segments that it replaces. The new segment has been completely written and synced as
 * `.cleaned` files.
 */
export interface CleanedSegment {
  readonly baseOffset: number;
  readonly size: number;
  readonly hasTxnIndex: boolean;
  /** Base offsets of the old segments, in order. */
  readonly replaces: readonly number[];
}

export interface CleaningOutcome {
  /** False if the cleaning was cancelled; the checkpoint must then not be advanced. */
  readonly isComplete: boolean;
  /** The first offset that is not clean. */
  readonly endOffset: number;
  readonly stats: CleanerStats;
}
