/** Defines the options of `LogManager`, and the progress reports that it emits while loading. */
import type { StorageError, Uuid } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import type { CleanerSettings } from '../core/cleaner/cleaner-settings.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import type { LogHostOptions } from './log-host.ts';
import type { MaintenanceIntervals } from './log-maintenance.ts';

export interface LogManagerOptions extends LogHostOptions {
  /** `log.dirs`. */
  readonly logDirs: readonly string[];
  /** Maps each directory of `logDirs` that is already offline at startup to its error. */
  readonly failedLogDirs?: ReadonlyMap<string, StorageError>;
  /** Returns the configuration of a topic's logs. */
  readonly configFor: (topic: string) => LogConfig;
  /** Returns true if a loaded log does not belong on this broker. It is then set aside. */
  readonly isStray?: (log: PartitionLog) => boolean;
  /** Returns false if the metadata assigns the replica of a loaded log to another log directory. */
  readonly isAssigned?: (log: PartitionLog, directoryId: Uuid | null) => boolean;
  readonly intervals?: Partial<MaintenanceIntervals>;
  /** `log.cleaner.…`. */
  readonly cleaner?: CleanerSettings;
  /** Returns `log.segment.delete.delay.ms`: how long the directory of a deleted log is kept. Default: one minute. */
  readonly fileDeleteDelayMs?: () => number;
  readonly onProgress?: (progress: LoadProgress) => void;
}

/** The progress of loading a log directory. */
export interface LoadProgress {
  readonly logDir: string;
  readonly logsLoaded: number;
  readonly logCount: number;
  /** Segments yet to be recovered in the current log. */
  readonly segmentsLeft: number;
}

export interface CreateLogOptions {
  readonly topicId?: Uuid | null;
  /**
   * The ID or path of the preferred log directory. If it is not given or not online, the directory with the fewest logs
   * is used.
   */
  readonly directory?: Uuid | string | null;
  /** True if the log is known not to exist yet, not even in an offline log directory. */
  readonly isNew?: boolean;
}
