/**
 * Writes staged batches without blocking the event loop, for disks that are slower than the appends.
 *
 * ```
 *  staged ─► begin ─► another thread writes ─► complete: in the indexes, the written end advances
 *                          └── `writeStaged` overtakes it, for an operation that needs the file up to date: nothing is left to complete
 * ```
 * An overtaken write ends later, and has the same bytes for the same place. So the log must not be truncated before it has ended.
 */
import { holdMemory, releaseMemory } from '@skarab/base';
import type { BackgroundWrite, LogState } from './log-state.ts';
import { onWritten } from './writing.ts';

/** Returns what to write, or null if nothing is staged. `endWrite` must follow. */
export function beginWrite(state: LogState): BackgroundWrite | null {
  const { staged, segments } = state;
  if (staged.isEmpty) return null;
  const { log: file, size: position } = segments.active;
  const write = { file, chunks: staged.begin(), position };
  // Staged batches release their memory when the write is overtaken, which is too early for the other thread.
  for (const chunk of write.chunks) holdMemory(chunk);
  state.backgroundWrite = write;
  state.unfinishedWrites++;
  return write;
}

/** Call when the write has ended. Errors: `StorageError` if an index cannot be written. The log is then no longer usable in this process. */
export function endWrite(state: LogState, write: BackgroundWrite, hasSucceeded: boolean): void {
  for (const chunk of write.chunks) releaseMemory(chunk);
  state.unfinishedWrites--;
  if (state.backgroundWrite !== write) return;
  state.backgroundWrite = null;
  if (hasSucceeded) onWritten(state, state.staged.takeWritten());
}
