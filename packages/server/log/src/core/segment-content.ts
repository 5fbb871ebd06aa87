/**
 * Reads and validates a whole closed segment before it is copied to remote storage. The copy must be sound, because the
 * other replicas will rely on it instead of their own segments.
 */
import type { LogSegment } from './log-segment.ts';
import type { Steps } from './steps.ts';
import { eachWholeBatch } from './whole-batches.ts';

export interface SegmentContent {
  /** The size in bytes of the intact prefix of the segment: the complete batches with valid checksums at its start. */
  readonly intactSize: number;
  /** The offset after the last batch of the intact prefix. */
  readonly nextOffset: number;
  /**
   * True if the intact prefix has a record at every offset from the base offset on, so that it shows no sign of
   * compaction.
   */
  readonly isDense: boolean;
}

/**
 * Validates all batches of a segment. The segment may be deleted while this runs. `onBatch` can cancel the validation
 * by throwing.
 *
 * @throws StorageError if the file cannot be read.
 */
export function* inspectSegment({ log, size, baseOffset }: LogSegment, onBatch: () => void): Steps<SegmentContent> {
  let [nextOffset, isDense] = [baseOffset, true];
  log.retain();
  try {
    const intactSize = yield* eachWholeBatch(log, 0, size, (batch) => {
      onBatch();
      if (batch?.isValidCrc() === false) return false;
      // The header of a message in an older format does not say how many records it has.
      isDense &&= batch !== null && batch.nextOffset === nextOffset + batch.recordCount;
      nextOffset = batch?.nextOffset ?? nextOffset;
      return true;
    });
    return { intactSize, nextOffset, isDense };
  } finally {
    log.release();
  }
}
