import type { PartitionLog } from '../core/partition-log.ts';

/** Receives events of logs. Must not throw. */
export interface LogListener {
  /**
   * Called when `logEndOffset` has advanced: the records are written, and synced if the log's configuration requires
   * it.
   */
  onAppended(log: PartitionLog): void;
}
