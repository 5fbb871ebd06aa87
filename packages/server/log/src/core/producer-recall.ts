/**
 * Restores the recent batches of producers that a snapshot does not contain, by reading the log before the snapshot's
 * offset.
 *
 * A snapshot has only the last batch of each producer. A client has up to five batches in flight, and resends all
 * batches that got no response before the broker stopped. If the log does not recognize them as duplicates, it rejects
 * them as out of order. The client then fails, or starts a new epoch in which it writes records that the log already
 * has.
 *
 * JVM Kafka restores only the last batch.
 */

import { incrementSequence } from '@skarab/records';
import { BatchScan } from './batch-scan.ts';
import type { LogSegment } from './log-segment.ts';
import type { ProducerState } from './producer-state.ts';
import { BATCHES_TO_RETAIN, type BatchMetadata, firstSequence } from './producer-state-entry.ts';
import type { LogSegments } from './segments.ts';
import { unlessCorrupt } from './unless-corrupt.ts';

/**
 * How many bytes of the log before the snapshot's offset are read. That is enough for the in-flight batches of a dozen
 * producers with Kafka's default batch size.
 */
const RECALLED_BYTES = 1 << 20;

/**
 * Restores the earlier batches of the producers that were loaded from the snapshot at `endOffset`. The snapshot itself
 * has only each producer's last batch.
 *
 * @throws StorageError
 */
export function recallBatches(segments: LogSegments, producers: ProducerState, endOffset: number): void {
  if (producers.producers.size === 0) return;
  const found = new Map<number, BatchMetadata[]>();
  // Damaged data is skipped, so batches after the damage are not restored.
  unlessCorrupt(() => {
    for (const scan of scansOfEnd(segments, endOffset)) unlessCorrupt(() => collect(scan, producers, found), undefined);
  }, undefined);
  for (const [producerId, batches] of found) {
    const entry = producers.producers.get(producerId)!;
    if (isFollowedBy(batches, entry.batches[0]!)) entry.recall(batches);
  }
}

/** Returns the scans that together cover about `RECALLED_BYTES` before `endOffset`, in log order. */
function scansOfEnd(segments: LogSegments, endOffset: number): BatchScan[] {
  const scans: BatchScan[] = [];
  let left = RECALLED_BYTES;
  let offset = endOffset;
  for (let segment = segments.lower(offset); segment !== undefined && left > 0; segment = segments.lower(offset)) {
    const { scan, bytes } = scanEnd(segment, offset, left);
    scans.unshift(scan);
    left -= bytes;
    offset = segment.baseOffset;
  }
  return scans;
}

/**
 * Returns a scan that starts about `bytes` bytes before the batch that ends at `offset`. Also returns how many bytes
 * before that batch the scan really starts.
 *
 * @throws CorruptDataError if the indexes are wrong and cannot be rebuilt.
 * @throws StorageError if a file cannot be read.
 */
function scanEnd(segment: LogSegment, offset: number, bytes: number): { scan: BatchScan; bytes: number } {
  const { end } = segment.scanFrom(offset - 1);
  if (end <= bytes) return { scan: new BatchScan(segment.log, 0, segment.size), bytes: end };
  const scan = segment.scanFrom(segment.offsetIndex.upperBoundOffset(end - bytes) ?? offset - 1);
  return { scan, bytes: Math.max(0, end - scan.end) };
}

/**
 * True if the sequence numbers of `next` continue those of `batches`. If they do not, the producer expired in between.
 * The earlier batches must then not be restored, because new records may use the same sequence numbers.
 */
function isFollowedBy(batches: readonly BatchMetadata[], next: BatchMetadata): boolean {
  const last = batches.at(-1);
  return last === undefined || incrementSequence(last.lastSequence, 1) === firstSequence(next);
}

/**
 * For each producer, adds to `found` the scanned batches that are older than the batches that its state already has.
 *
 * @throws CorruptDataError
 * @throws StorageError
 */
function collect(scan: BatchScan, { producers }: ProducerState, found: Map<number, BatchMetadata[]>): void {
  while (scan.next()) {
    const { header } = scan;
    if (header === null || !header.hasProducerId || header.isControlBatch) continue;
    const { producerId, producerEpoch, baseOffset, lastOffset, lastSequence, maxTimestamp: timestamp } = header;
    const entry = producers.get(producerId);
    if (entry === undefined || entry.producerEpoch !== producerEpoch) continue;
    const known = entry.batches[0];
    if (known === undefined || lastOffset >= known.lastOffset) continue;
    const batch = { lastSequence, lastOffset, offsetDelta: lastOffset - baseOffset, timestamp };
    const before = found.get(producerId) ?? [];
    found.set(producerId, isFollowedBy(before, batch) ? [...before, batch].slice(-BATCHES_TO_RETAIN) : [batch]);
  }
}
