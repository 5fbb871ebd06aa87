/** What is known of a log's files before the log is loaded. */
import type { Storage } from '@skarab/storage';
import { LOG_SUFFIX, segmentFileName } from './file-names.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import type { LogSummary } from './log-summary.ts';
import { segmentOf } from './rolling.ts';

export interface FoundFiles {
  /** The files in the partition directory; empty for a new log. */
  readonly fileNames: readonly string[];
  /** True if the previous process shut down cleanly. */
  readonly isClean: boolean;
  /** From `log-start-offset-checkpoint`; 0 if missing. */
  readonly logStartOffset: number;
  /** From `recovery-point-offset-checkpoint`; 0 if missing. */
  readonly recoveryPoint: number;
  /** From `replication-offset-checkpoint`; 0 if missing. Undefined for a log without checkpoints: the metadata log. */
  readonly highWatermark: number | undefined;
  /** The log's sizes at the last clean shutdown. Undefined unless Skarab has shut the log down cleanly. */
  readonly summary: LogSummary | undefined;
  /** True if the log has been compacted or may have been, whatever the topic's configuration is now. */
  readonly wasCompacted: boolean;
  /** True if unsynced writes of the previous process may have been lost, for example in a power loss. */
  readonly mayHaveLostPower: boolean;
  /** True if `leader-epoch-checkpoint` was unreadable; the epochs are then read from the batches. */
  readonly hasLostEpochs: boolean;
  /** Where the first entry of `leader-epoch-checkpoint` starts; undefined if it has none. */
  readonly firstEpochOffset: number | undefined;
}

/** Returns the names of the files in a directory. */
export function fileNamesIn(storage: Storage, directory: string): string[] {
  return storage
    .list(directory)
    .filter((entry) => !entry.isDirectory)
    .map((entry) => entry.name);
}

export function openSegment(state: LogState, baseOffset: number, hasTxnIndex: boolean, transition = ''): LogSegment {
  const path = `${state.directory}/${segmentFileName(baseOffset, LOG_SUFFIX, transition)}`;
  const existingSize = state.environment.storage.status(path)?.size ?? 0;
  return segmentOf(state, baseOffset, { transition, existingSize, hasTxnIndex });
}
