/**
 * Splits segments whose offsets are out of range for their indexes, during loading and during compaction.
 *
 * 1. Write the new segments as `.cleaned` files, and sync them.
 * 2. Rename the files to `.swap`, from the last segment to the first, and sync the directory.
 * 3. Load the log again, which completes the swap.
 *
 * If the log is in use, `CleaningPlan.commitSplit` replaces the old segment instead of steps 2 and 3.
 *
 * If the process crashes before the last rename to `.swap`, the next start keeps the old segment. If it crashes later,
 * the next start keeps the new segments (see `loading.ts`).
 */

import type { CleanedSegmentWriter } from '../core/cleaner/cleaned-segment-writer.ts';
import type { CleanedSegment } from '../core/cleaner/cleaning-task.ts';
import { CLEANED_SUFFIX, SWAP_SUFFIX } from '../core/file-names.ts';
import { deleteSegmentFiles, type LogSegment } from '../core/log-segment.ts';
import { type SplitTarget, splitSegment } from '../core/segment-split.ts';
import { runSteps } from './run-steps.ts';

/** One of the new segments. */
type SplitPart = Omit<CleanedSegment, 'replaces'>;

/**
 * Writes the parts of a segment as durable `.cleaned` files.
 *
 * @throws StorageError
 */
export async function writeSplit(segment: LogSegment, target: SplitTarget): Promise<readonly SplitPart[]> {
  const writers = await runSteps(splitSegment(segment, target));
  await syncAll(segment, writers);
  return writers.map(({ baseOffset, size, hasTxnIndex }) => ({ baseOffset, size, hasTxnIndex }));
}

/**
 * Deletes parts that were not committed.
 *
 * @throws StorageError
 */
export function discardSplit({ storage, directory }: SplitTarget, parts: readonly SplitPart[]): void {
  for (const { baseOffset } of parts) deleteSegmentFiles(storage, directory, baseOffset, CLEANED_SUFFIX);
}

/**
 * Splits a segment so that its parts replace it when the log is loaded again.
 *
 * @throws StorageError
 */
export async function splitBeforeLoading(segment: LogSegment, target: SplitTarget): Promise<void> {
  const writers = await runSteps(splitSegment(segment, target));
  segment.closeFiles();
  await syncAll(segment, writers);
  for (const writer of writers.toReversed()) {
    for (const { path } of writer.files) {
      if (target.storage.status(path) !== null) {
        target.storage.rename(path, path.slice(0, -CLEANED_SUFFIX.length) + SWAP_SUFFIX);
      }
    }
  }
  await target.storage.syncDirectory(target.directory);
}

async function syncAll(segment: LogSegment, writers: readonly CleanedSegmentWriter[]): Promise<void> {
  const { modifiedMs } = segment;
  for (const writer of writers) {
    await Promise.all(writer.files.map((file) => file.sync()));
    writer.setModifiedMs(modifiedMs);
    writer.closeFiles();
  }
}
