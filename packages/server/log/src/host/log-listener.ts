import type { TopicPartition } from '@skarab/base';
import type { PartitionLog } from '../core/partition-log.ts';

/** Receives events of logs. Must not throw. */
export interface LogListener {
  /**
   * Called when `logEndOffset` has advanced: the records are written, and synced if the log's configuration requires
   * it.
   */
  onAppended(log: PartitionLog): void;
  /** Called while records are removed from the start or the end of a log, which must not be read meanwhile. */
  onTrimmed?(topicPartition: TopicPartition): void;
}
