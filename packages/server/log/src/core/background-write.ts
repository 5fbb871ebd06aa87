/**
 * Writes staged batches without blocking the event loop, for disks that are slower than the appends.
 *
 * 1. `beginWrite` takes the staged batches.
 * 2. Another thread writes them to the file.
 * 3. When the write has ended, the batches are added to the indexes and the written end offset advances.
 *
 * If an operation needs the file up to date during step 2, `writeStaged` writes the same batches synchronously, and
 * step 3 has nothing left to do. The background write still finishes later, and writes the same bytes to the same
 * position. So the log must not be truncated until the background write has finished.
 */
import { holdMemory, releaseMemory } from '@skarab/base';
import type { BackgroundWrite, LogState } from './log-state.ts';
import { onWritten } from './writing.ts';

/**
 * Begins a background write and returns it, or null if nothing is staged. The caller must call `endWrite` when the
 * write has ended.
 */
export function beginWrite(state: LogState): BackgroundWrite | null {
  const { staged, segments } = state;
  if (staged.isEmpty) return null;
  const { log: file, size: position } = segments.active;
  const write = { file, chunks: staged.begin(), position };
  // Keep the buffers from being reused. If `writeStaged` writes these batches first, it releases their buffers while
  // the background thread still reads them.
  for (const chunk of write.chunks) holdMemory(chunk);
  state.backgroundWrite = write;
  state.unfinishedWrites++;
  return write;
}

/**
 * Finishes a background write. Call this when the other thread has completed the write or has failed.
 *
 * @throws StorageError if an index cannot be written. The log is then no longer usable in this process.
 */
export function endWrite(state: LogState, write: BackgroundWrite, hasSucceeded: boolean): void {
  for (const chunk of write.chunks) releaseMemory(chunk);
  state.unfinishedWrites--;
  if (state.backgroundWrite !== write) return;
  state.backgroundWrite = null;
  if (hasSucceeded) onWritten(state, state.staged.takeWritten());
}
