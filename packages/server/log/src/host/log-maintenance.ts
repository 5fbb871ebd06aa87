/**
 * Periodic maintenance of all logs: retention, flushes by time, checkpoints, expiration of producers.
 *
 * Each task is scheduled again after it has completed, so it never overlaps itself. Source: kafka.log.LogManager
 * (startup).
 */

import { StorageError, type Timer } from '@skarab/base';
import type { LogEnvironment } from '../core/log-environment.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import { preloadRetention } from '../core/retention.ts';
import type { LogDirectory } from './log-directory.ts';
import type { OffsetCheckpoint } from './offset-checkpoint.ts';
import { applyRetention, type LogVisitor, visitLogs } from './visit-logs.ts';

/** The intervals of the tasks, with Kafka's configuration names in comments. */
export interface MaintenanceIntervals {
  /** `log.retention.check.interval.ms` */
  readonly retentionCheckMs: number;
  /**
   * `log.flush.scheduler.interval.ms`. With JVM Kafka's default value, `flush.ms` has no effect, because logs are never
   * checked.
   */
  readonly flushCheckMs: number;
  /** `log.flush.offset.checkpoint.interval.ms` */
  readonly recoveryPointCheckpointMs: number;
  /** `log.flush.start.offset.checkpoint.interval.ms` */
  readonly logStartOffsetCheckpointMs: number;
  /** `replica.high.watermark.checkpoint.interval.ms` */
  readonly highWatermarkCheckpointMs: number;
  /** `producer.id.expiration.check.interval.ms` */
  readonly producerExpirationCheckMs: number;
  /**
   * `log.initial.task.delay.ms`. Unlike in JVM Kafka, a task whose interval is shorter than this delay first runs after
   * its interval.
   */
  readonly initialDelayMs: number;
}

/** Kafka's defaults, except for `flushCheckMs`. */
export const defaultMaintenanceIntervals: MaintenanceIntervals = {
  retentionCheckMs: 5 * 60_000,
  flushCheckMs: 1000,
  recoveryPointCheckpointMs: 60_000,
  logStartOffsetCheckpointMs: 60_000,
  highWatermarkCheckpointMs: 5000,
  producerExpirationCheckMs: 10 * 60_000,
  initialDelayMs: 30_000,
};

/** The logs to be maintained; a `LogManager`. */
export interface MaintenanceOwner
  extends Pick<LogEnvironment, 'clock' | 'logger' | 'storage' | 'isOnline' | 'onStorageError'> {
  readonly host: { readonly appended: Set<PartitionLog> };
  /** Returns all logs in online log directories. */
  logs(): PartitionLog[];
  logsWithFlushMs(): PartitionLog[];
  onlineLogDirectories(): LogDirectory[];
  /**
   * True if the periodic retention task must skip this log, because the cleaner applies its retention or is currently
   * cleaning it.
   */
  isLeftToCleaner(log: PartitionLog): boolean;
}

/**
 * How often index entries are written for tools that read the files of a running broker. JVM Kafka memory-maps its
 * index files, so its entries appear immediately.
 */
const EXPOSE_INDEXES_MS = 1000;
/**
 * The maximum number of logs whose indexes are written per interval. If more logs receive appends, their index entries
 * take several intervals to appear.
 */
const MAX_EXPOSED_LOGS = 200;
/** A write that has been pending for this long is logged, and is logged again at this interval while it lasts. */
const HANG_WARNING_MS = 5000;

export class LogMaintenance {
  readonly #owner: MaintenanceOwner;
  readonly #timers = new Map<string, Timer>();
  #isStopped = false;

  constructor(owner: MaintenanceOwner, intervals: MaintenanceIntervals) {
    this.#owner = owner;
    const { initialDelayMs } = intervals;
    this.#repeat('retention', initialDelayMs, intervals.retentionCheckMs, () => this.deleteOldSegments());
    this.#repeat('flush', initialDelayMs, intervals.flushCheckMs, () => this.#flushByTime());
    for (const directory of owner.onlineLogDirectories()) this.#maintain(directory, intervals);
    this.#repeat('indexes', EXPOSE_INDEXES_MS, EXPOSE_INDEXES_MS, () => this.#exposeIndexes());
    this.#repeat('producers', initialDelayMs, intervals.producerExpirationCheckMs, () => this.removeExpiredProducers());
  }

  /** Applies retention to all logs, except those whose retention the cleaner applies. */
  deleteOldSegments(logs = this.#owner.logs()): Promise<void> {
    const unowned = (log: PartitionLog): boolean => !this.#owner.isLeftToCleaner(log);
    return this.#forEachLog(
      logs,
      (log) => unowned(log) && applyRetention(log),
      (log) => preloadRetention(log.state),
    );
  }

  removeExpiredProducers(): Promise<void> {
    return this.#forEachLog(this.#owner.logs(), (log) => log.removeExpiredProducers());
  }

  /** Cancels all scheduled tasks. Tasks that are already running finish normally. */
  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  /** Each log directory has its own tasks, so that a slow disk does not delay the checkpoints of another. */
  #maintain(directory: LogDirectory, intervals: MaintenanceIntervals): void {
    const { path, recoveryPoints, logStartOffsets, highWatermarks } = directory;
    const { initialDelayMs, highWatermarkCheckpointMs } = intervals;
    for (const [checkpoint, delayMs, intervalMs] of [
      [recoveryPoints, initialDelayMs, intervals.recoveryPointCheckpointMs],
      [logStartOffsets, initialDelayMs, intervals.logStartOffsetCheckpointMs],
      [highWatermarks, highWatermarkCheckpointMs, highWatermarkCheckpointMs],
    ] as const) {
      this.#repeat(checkpoint.path, delayMs, intervalMs, () => this.#writeCheckpoint(path, checkpoint));
    }
    if (this.#owner.storage.backlog === undefined) return;
    this.#repeat(path, HANG_WARNING_MS, HANG_WARNING_MS, async () => this.#warnOfHang(path));
  }

  #warnOfHang(logDir: string): void {
    const { storage, logger } = this.#owner;
    const { waitedMs, bytes } = storage.backlog!(logDir);
    if (waitedMs < HANG_WARNING_MS || !this.#owner.isOnline(logDir)) return;
    const fields = { logDir, waitedMs: Math.round(waitedMs), pendingBytes: bytes };
    logger.warn(fields, 'a log directory does not complete its writes, and its partitions wait; check its disk');
  }

  #repeat(task: string, delayMs: number, intervalMs: number, run: () => Promise<void>): void {
    if (!Number.isFinite(intervalMs)) return;
    const start = (): void => {
      run()
        .catch((error: unknown) =>
          this.#owner.logger.error({ task, error: String(error) }, 'log maintenance task failed'),
        )
        .finally(() => this.#arm(task, intervalMs, start));
    };
    this.#arm(task, Math.min(delayMs, intervalMs), start);
  }

  #arm(task: string, delayMs: number, start: () => void): void {
    if (!this.#isStopped) this.#timers.set(task, this.#owner.clock.after(delayMs, start));
  }

  async #flushByTime(): Promise<void> {
    const nowMs = this.#owner.clock.nowMs();
    const due = this.#owner.logsWithFlushMs().filter((log) => nowMs - log.lastFlushMs >= log.config.flushMs);
    await this.#forEachLog(due, (log) => log.flush());
  }

  async #exposeIndexes(): Promise<void> {
    const { appended } = this.#owner.host;
    const logs = [...appended].slice(0, MAX_EXPOSED_LOGS);
    for (const log of logs) appended.delete(log);
    await this.#forEachLog(logs, (log) => log.exposeIndexes());
  }

  /**
   * Visits the logs, and yields to the event loop from time to time. A storage failure takes its log directory offline,
   * but does not stop the visit of the other logs.
   */
  #forEachLog(
    logs: readonly PartitionLog[],
    visit: LogVisitor['visit'],
    preload?: LogVisitor['preload'],
  ): Promise<void> {
    return visitLogs(this.#owner.clock, logs, {
      isWanted: (log) => !this.#isStopped && !log.state.isClosed,
      preload,
      visit,
      onError: (_log, error) => {
        if (!(error instanceof StorageError)) throw error;
      },
    });
  }

  async #writeCheckpoint(logDir: string, checkpoint: OffsetCheckpoint): Promise<void> {
    try {
      // Write even an unchanged checkpoint, as Kafka does. This is how an idle node notices that a disk has failed.
      await checkpoint.rewrite();
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#owner.onStorageError(logDir, error);
    }
  }
}
