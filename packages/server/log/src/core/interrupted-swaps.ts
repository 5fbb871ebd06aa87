/** Finishes the deletions and the segment swaps of compaction that a crash has interrupted. */
import {
  CHECKPOINT_DELETED_SUFFIX,
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  LOG_SUFFIX,
  offsetOfFileName,
  STALE_CHECKPOINTS_MARKER,
  SWAP_SUFFIX,
} from './file-names.ts';
import { fileNamesIn, openSegment } from './found-files.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { unlessCorrupt } from './unless-corrupt.ts';

/**
 * Removes obsolete files and completes or undoes interrupted segment swaps; returns the names of the remaining files.
 */
export function finishSwaps(state: LogState, names: readonly string[]): readonly string[] {
  const { storage } = state.environment;
  const transient = names.filter((name) => /\.(deleted|cleaned|swap)$/.test(name));
  if (transient.length === 0) return names;

  const cleaned = names.filter((name) => name.endsWith(CLEANED_SUFFIX));
  const firstCleaned = Math.min(...cleaned.map((name) => offsetOfFileName(name) ?? Number.POSITIVE_INFINITY));
  const swaps = names.filter((name) => name.endsWith(SWAP_SUFFIX));
  const remove = (name: string): void => void storage.delete(`${state.directory}/${name}`);
  const isKept = (name: string): boolean =>
    name.endsWith(CHECKPOINT_DELETED_SUFFIX) || name === STALE_CHECKPOINTS_MARKER;
  names.filter((name) => name.endsWith(DELETED_SUFFIX) && !isKept(name)).forEach(remove);

  // Files are renamed to .swap from the last to the first. So a .swap file that follows a .cleaned file belongs to an
  // incomplete swap.
  swaps.filter((name) => (offsetOfFileName(name) ?? -1) >= firstCleaned).forEach(remove);
  cleaned.forEach(remove);
  completeSwaps(
    state,
    swaps.filter((name) => (offsetOfFileName(name) ?? -1) < firstCleaned),
  );
  return fileNamesIn(storage, state.directory);
}

/** Removes the segments that swap files replace, and gives the swap files their final names. */
function completeSwaps(state: LogState, swaps: readonly string[]): void {
  const { storage } = state.environment;
  let from = Number.POSITIVE_INFINITY;
  let to = Number.NEGATIVE_INFINITY;
  for (const name of swaps.filter((swap) => swap.endsWith(LOG_SUFFIX + SWAP_SUFFIX))) {
    const segment = openSegment(state, offsetOfFileName(name)!, false, SWAP_SUFFIX);
    from = Math.min(from, segment.baseOffset);
    to = Math.max(to, nextOffsetOf(segment));
    segment.closeFiles();
  }

  for (const name of fileNamesIn(storage, state.directory)) {
    const offset = offsetOfFileName(name) ?? -1;
    if (!name.endsWith(SWAP_SUFFIX) && offset >= from && offset < to) storage.delete(`${state.directory}/${name}`);
  }

  for (const name of swaps) {
    const path = `${state.directory}/${name}`;
    storage.rename(path, path.slice(0, -SWAP_SUFFIX.length));
  }

  if (swaps.length > 0)
    state.environment.logger.info({ log: state.name, swaps }, 'completed an interrupted segment swap');
}

/** Returns the offset after the last batch, or a lower bound of it if the end of the segment is damaged. */
function nextOffsetOf(segment: LogSegment): number {
  const least = segment.baseOffset + 1;
  return unlessCorrupt(() => Math.max(segment.readNextOffset(), least), least);
}
