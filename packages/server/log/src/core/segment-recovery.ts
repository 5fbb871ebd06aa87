/**
 * Recovers a segment after an unclean shutdown: validates every batch, rebuilds the indexes, and truncates at the first
 * invalid batch.
 *
 * A power loss can leave any part of the data that was not synced: half a batch, zeros, or index entries that point
 * past the end. Suppose that a segment has batches at the positions 0, 4096 and 8192, and that the checksum of the
 * third is wrong. The segment is truncated to 8192 bytes, and its indexes are rebuilt from the first two batches. A
 * follower then fetches the rest from its leader.
 *
 * Source: org.apache.kafka.storage.internals.log.LogSegment (recover).
 */

import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { batchAt, LOG_OVERHEAD, RECORD_BATCH_OVERHEAD, type RecordBatch } from '@skarab/records';
import { IndexBuilder } from './index-rebuild.ts';
import type { LeaderEpochs } from './leader-epochs.ts';
import type { LogSegment } from './log-segment.ts';
import { TRANSACTION_VERSION_UNKNOWN } from './producer-append.ts';
import type { ProducerState } from './producer-state.ts';
import { SegmentOverflow } from './segment-split.ts';
import type { Steps } from './steps.ts';
import { isIntact, unlessCorrupt } from './unless-corrupt.ts';
import { eachWholeBatch } from './whole-batches.ts';

const LENGTH_POSITION = 8;
const LAST_OFFSET_DELTA_POSITION = 23;

/** The state that recovery updates in addition to the segment. */
interface RecoveryTargets {
  /** The log start offset, as far as it is known. */
  readonly logStartOffset: number;
  /** The producer state at the segment's base offset. */
  readonly producers: ProducerState;
  readonly epochs: LeaderEpochs;
  readonly indexIntervalBytes: number;
  readonly nowMs: number;
  /** Called with the position at which the segment is about to be truncated. */
  readonly beforeTruncation: (position: number) => Steps<void>;
}

export interface RecoveredSegment {
  /** Number of invalid bytes removed from the end. */
  readonly removedBytes: number;
  /**
   * True if a batch that was already applied turned out to have a wrong offset. That batch has been removed, and the
   * segment must be recovered again.
   */
  readonly mustRepeat: boolean;
  /**
   * True if offsets are missing between or within batches, which is typical of a compacted log. Gaps before the log
   * start offset do not count.
   */
  readonly isSparse: boolean;
}

/**
 * Recovers a segment.
 *
 * @throws CorruptDataError if offsets decrease, so that nothing in the segment can be trusted.
 * @throws SegmentOverflow if the segment must be split first. Nothing has been truncated in that case.
 */
export function* recoverSegment(segment: LogSegment, targets: RecoveryTargets): Steps<RecoveredSegment> {
  segment.resetIndexes();
  const order = new OffsetOrder(segment, targets.logStartOffset);
  const index = new IndexBuilder(segment, targets.indexIntervalBytes);
  const fileSize = segment.size;
  let misplaced: { readonly position: number; readonly offset: number } | null = null;
  let overflow: SegmentOverflow | null = null;

  const validSize = yield* eachWholeBatch(segment.log, 0, fileSize, (batch, position, size, bytes, at) => {
    if (batch === null) {
      index.add(batchAt(bytes, at), position);
      return true;
    }

    if (!isValidBatch(batch, size)) return false;
    if (!order.isAfterLast(batch)) {
      misplaced = order.gapBefore(batch);
      if (misplaced === null) order.check(batch, position);
      return false;
    }

    if (overflow !== null) throw overflow;
    if (!segment.offsetIndex.canAppendOffset(batch.lastOffset)) {
      // Do not throw the overflow error yet. This batch's offset may only look too large because it is corrupt, and the
      // next batch would show that.
      overflow = new SegmentOverflow(segment, batch.lastOffset);
      order.add(batch, position);
      return true;
    }

    if (!applyBatch(batch, segment, targets)) return false;
    order.add(batch, position);
    index.add(batch, position);
    return true;
  });

  const cut = misplaced as { readonly position: number; readonly offset: number } | null;
  if (cut === null && overflow !== null) throw overflow;
  if (cut !== null) targets.epochs.truncateFromEnd(cut.offset);

  const size = cut?.position ?? validSize;
  if (size < fileSize) yield* targets.beforeTruncation(size);
  segment.truncateFile(size, targets.nowMs);
  index.complete();
  segment.writeIndexes();
  for (const { entries } of [segment.offsetIndex, segment.timeIndex, segment.txnIndex]) entries.releaseMemory();
  return { removedBytes: fileSize - segment.size, mustRepeat: cut !== null, isSparse: order.isSparse };
}

/**
 * True if the segment ends with one partial batch at `position`, which is what a crash during a write leaves. No reader
 * can have seen the records of that batch. A batch with a corrupt length field looks similar, but can be told apart
 * because more batches follow it.
 */
export function isTornWrite({ log, size }: LogSegment, position: number, maxBatchBytes: number): boolean {
  const left = size - position;
  if (left < RECORD_BATCH_OVERHEAD) return true;
  if (left > maxBatchBytes) return false;

  const bytes = Buffer.alloc(left);
  log.read(bytes, position);
  if (LOG_OVERHEAD + bytes.readInt32BE(LENGTH_POSITION) <= left) return false;
  const nextOffset = Buffer.alloc(8);
  nextOffset.writeBigInt64BE(
    BigInt.asIntN(64, bytes.readBigInt64BE(0) + BigInt(bytes.readInt32BE(LAST_OFFSET_DELTA_POSITION)) + 1n),
  );
  return !bytes.includes(nextOffset, RECORD_BATCH_OVERHEAD);
}

function isValidBatch(batch: RecordBatch, size: number): boolean {
  const isValid = (): boolean =>
    batch.isValidCrc() && batch.sizeInBytes === size && batch.lastOffset >= batch.baseOffset;
  return unlessCorrupt(isValid, false);
}

/** Checks the order of offsets in a segment. */
class OffsetOrder {
  readonly #segment: LogSegment;
  #lastOffset: number;
  /**
   * Set if there is an offset gap just before the most recent batch. Holds that batch's position and the first missing
   * offset.
   */
  #gap: { readonly position: number; readonly offset: number } | null = null;
  isSparse = false;
  readonly #logStartOffset: number;

  constructor(segment: LogSegment, logStartOffset: number) {
    this.#segment = segment;
    this.#logStartOffset = logStartOffset;
    this.#lastOffset = segment.baseOffset - 1;
  }

  /**
   * True if the batch starts after the previous batch. This must be checked separately, because the CRC does not cover
   * the base offset.
   */
  isAfterLast({ baseOffset }: RecordBatch): boolean {
    return baseOffset > this.#lastOffset;
  }

  /**
   * Called for a batch that is out of order, to find out which batch has the wrong offset. If this batch fits into the
   * offset gap before the previous batch, the previous batch is the wrong one. In that case, returns the start of the
   * gap.
   */
  gapBefore({ baseOffset }: RecordBatch): { readonly position: number; readonly offset: number } | null {
    return this.#gap !== null && baseOffset >= this.#gap.offset ? this.#gap : null;
  }

  /** @throws CorruptDataError if offsets decrease. */
  check({ lastOffset }: RecordBatch, position: number): void {
    if (lastOffset > this.#lastOffset) return;
    throw new CorruptDataError(`Offset ${lastOffset} is out of order after ${this.#lastOffset}`, {
      file: this.#segment.log.path,
      position,
    });
  }

  add({ baseOffset, lastOffset, recordCount }: RecordBatch, position: number): void {
    // Ignore an offset gap before a batch that begins at or before the log start offset. A truncation can leave such a
    // gap even in a log that was never compacted.
    const isOfLog = baseOffset > this.#logStartOffset || lastOffset - baseOffset >= recordCount;
    if (isOfLog && lastOffset - this.#lastOffset > recordCount) this.isSparse = true;
    this.#gap = baseOffset > this.#lastOffset + 1 ? { position, offset: this.#lastOffset + 1 } : null;
    this.#lastOffset = lastOffset;
  }
}

/**
 * Applies a batch to the producer state and the leader epochs. Returns false for a control batch that has a correct CRC
 * but no valid marker.
 */
function applyBatch(batch: RecordBatch, segment: LogSegment, { producers, epochs }: RecoveryTargets): boolean {
  if (!isIntact(() => applyReplicated(batch, producers, segment))) return false;
  const epoch = batch.partitionLeaderEpoch;
  if (epoch >= 0) epochs.recover(epoch, batch.baseOffset, batch.lastOffset);
  return true;
}

/**
 * Applies a batch of the log to the producer state. If the batch aborts a transaction and `segment` is not null, adds
 * the transaction to that segment's transaction index.
 */
export function applyReplicated(batch: RecordBatch, producers: ProducerState, segment: LogSegment | null): void {
  if (batch.hasProducerId) {
    const append = producers.prepareUpdate(batch.producerId, 'replication');
    append.append(batch, TRANSACTION_VERSION_UNKNOWN);
    producers.update(append);
    const completed = append.completedTxn;

    if (completed !== null) {
      if (completed.isAborted) {
        segment?.txnIndex.append({
          producerId: completed.producerId,
          firstOffset: completed.firstOffset,
          lastOffset: completed.lastOffset,
          lastStableOffset: producers.lastStableOffset(completed),
        });
      }
      producers.completeTxn(completed);
    }
  }

  producers.mapEndOffset = batch.lastOffset + 1;
}
