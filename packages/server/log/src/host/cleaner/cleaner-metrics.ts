/**
 * The values of Kafka's compaction gauges (`kafka.log:type=LogCleaner` and `LogCleanerManager`).
 */
import type { CleanerStats } from '../../core/cleaner/cleaner-stats.ts';
import type { LogToClean } from '../../core/cleaner/log-to-clean.ts';

export class CleanerMetrics {
  /** `max-dirty-percent`: the dirty percentage of the dirtiest log in the last assessment. */
  maxDirtyPercent = 0;
  /** `max-compaction-delay-secs`, as of the last assessment that found a log to clean. */
  maxCompactionDelaySecs = 0;
  /** Time of the last assessment. */
  lastRunMs: number;
  readonly #threads: () => number;
  /** Statistics of the last cleanings, one per thread. */
  #last: readonly CleanerStats[] = [];

  constructor(nowMs: number, threads: () => number) {
    this.lastRunMs = nowMs;
    this.#threads = threads;
  }

  /** `max-buffer-utilization-percent` */
  get maxBufferUtilizationPercent(): number {
    return Math.floor(100 * Math.max(0, ...this.#last.map((stats) => stats.bufferUtilization)));
  }

  /** `max-clean-time-secs` */
  get maxCleanTimeSecs(): number {
    return Math.floor(Math.max(0, ...this.#last.map((stats) => stats.elapsedMs)) / 1000);
  }

  /** `cleaner-recopy-percent` */
  get cleanerRecopyPercent(): number {
    const written = this.#last.reduce((sum, stats) => sum + stats.bytesWritten, 0);
    const read = this.#last.reduce((sum, stats) => sum + stats.bytesRead, 0);
    return Math.floor((100 * written) / Math.max(read, 1));
  }

  /**
   * Called after the cleaner has computed how dirty each log is. `chosen` is the log that will be cleaned next, or
   * null.
   */
  onAssessed(logs: readonly LogToClean[], chosen: LogToClean | null, nowMs: number): void {
    this.lastRunMs = nowMs;
    this.maxDirtyPercent = Math.floor(100 * Math.max(0, ...logs.map((log) => log.cleanableRatio)));
    if (chosen === null) return;
    this.maxCompactionDelaySecs = Math.floor(Math.max(0, ...logs.map((log) => log.compactionDelayMs)) / 1000);
  }

  onCleaned(stats: CleanerStats): void {
    this.#last = [...this.#last, stats].slice(-Math.max(1, this.#threads()));
  }
}
