/**
 * Simulates compaction by removing random superseded records from a coordinator's log. It also simulates a replica that
 * has copied parts of its log from different leaders.
 */
import type { Random } from '@skarab/base';
import { buildBatch, RecordBatch } from '@skarab/records';

/**
 * Returns the batches with a random selection of superseded records removed. A record is superseded if a later,
 * committed record has the same key. Records in transactions supersede nothing, because their transaction may be
 * aborted.
 */
export function compactAtRandom(batches: readonly RecordBatch[], highWatermark: number, random: Random): RecordBatch[] {
  const keyOf = (key: Uint8Array | null): string => String(key);
  const lastOffsets = new Map<string, number>();
  for (const batch of batches) {
    if (batch.isTransactional || batch.lastOffset >= highWatermark) continue;
    for (const { key, offset } of batch.records()) lastOffsets.set(keyOf(key), offset);
  }
  const share = random.next();
  // Simulate a replica that was offline. It has its own uncompacted records up to some offset, and the leader's
  // compacted records after that offset.
  const intactEnd = random.int(2) === 0 ? 0 : random.next() * highWatermark;
  const isKept = ({ key, offset }: { key: Uint8Array | null; offset: number }): boolean =>
    offset < intactEnd || offset >= (lastOffsets.get(keyOf(key)) ?? 0) || (intactEnd === 0 && random.next() >= share);
  return batches.map((batch) => {
    if (batch.isControlBatch) return batch;
    const { baseOffset, lastOffset, producerId, producerEpoch, isTransactional } = batch;
    const records = [...batch.records()].filter(isKept);
    return new RecordBatch(buildBatch({ baseOffset, lastOffset, producerId, producerEpoch, isTransactional, records }));
  });
}
