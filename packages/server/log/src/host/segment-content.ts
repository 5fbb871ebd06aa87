/**
 * Reads and validates a whole closed segment before it is copied to remote storage. The copy must be sound, because the
 * other replicas will rely on it instead of their own segments.
 */
import { type ByteSource, StorageError } from '@skarab/base';
import { eachWholeBatch } from '../core/whole-batches.ts';
import { runSteps } from './run-steps.ts';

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
 * Validates all batches of a segment's log file. `pause` is awaited before each read, and can cancel the validation by
 * rejecting.
 *
 * @throws StorageError if the file cannot be read.
 */
export async function inspectSegment(
  log: ByteSource,
  baseOffset: number,
  pause: () => Promise<void>,
): Promise<SegmentContent> {
  const readAsync = async (target: Uint8Array, position: number): Promise<number> => {
    await pause();
    let count = 0;
    try {
      while (count < target.length) count += await log.readInto(position + count, target.subarray(count));
    } catch (error) {
      // A file that is too short is damaged, and its intact prefix ends here.
      if (!(error instanceof StorageError && error.errno === 'EOF')) throw error;
    }
    return count;
  };

  let nextOffset = baseOffset;
  let isDense = true;
  const steps = eachWholeBatch({ readAsync }, 0, log.byteLength, (batch) => {
    if (batch?.isValidCrc() === false) return false;
    // The header of a message in an older format does not say how many records it has.
    isDense &&= batch !== null && batch.nextOffset === nextOffset + batch.recordCount;
    nextOffset = batch?.nextOffset ?? nextOffset;
    return true;
  });
  const intactSize = await runSteps(steps);
  return { intactSize, nextOffset, isDense };
}
