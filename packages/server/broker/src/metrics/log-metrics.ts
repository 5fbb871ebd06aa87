/**
 * Metrics of the log directories and the log cleaner. Kafka's names: kafka.log:type=LogManager, LogCleaner,
 * LogCleanerManager.
 */
import type { Clock } from '@skarab/base';
import type { LogManager } from '@skarab/log';
import type { CollectedSeries, GaugeRead, MetricsRegistry } from '@skarab/telemetry';
import { orStorageError } from '../replica/storage-error.ts';

export function addLogMetrics(metrics: MetricsRegistry, logs: LogManager, clock: Clock): void {
  addDirectories(metrics, logs);
  addCleaner(metrics, logs, clock);
}

function addDirectories(metrics: MetricsRegistry, logs: LogManager): void {
  metrics.gauge(
    'kafka_log_logmanager_offlinelogdirectorycount',
    'Log directories that have failed (OfflineLogDirectoryCount).',
    () => logs.directories.describe().filter(({ isOnline }) => !isOnline).length,
  );
  metrics.collected(
    'kafka_log_logmanager_logdirectoryoffline',
    '1 for a log directory that has failed, else 0 (LogDirectoryOffline).',
    'gauge',
    ['logDirectory'],
    () => logs.directories.describe().map(({ path, isOnline }) => [{ logDirectory: path }, isOnline ? 0 : 1] as const),
  );

  const space = (name: string, help: string, key: 'totalBytes' | 'usableBytes'): void => {
    function* series(): Generator<CollectedSeries> {
      for (const path of logs.onlineDirectories()) {
        const found = orStorageError(() => logs.space(path));
        if (typeof found !== 'number') yield [{ log_directory: path }, found[key]];
      }
    }
    metrics.collected(`skarab_log_directory_${name}_bytes`, help, 'gauge', ['log_directory'], series);
  };

  space('size', 'Size of the volume that contains a log directory.', 'totalBytes');
  space('available', 'Free space on the volume that contains a log directory.', 'usableBytes');
  metrics.collected(
    'skarab_log_directory_full',
    '1 for a log directory that rejects produce requests because only its reserve is free, else 0.',
    'gauge',
    ['log_directory'],
    () => logs.onlineDirectories().map((path) => [{ log_directory: path }, Number(logs.host.spaceOf(path).isFull)]),
  );
}

/** Registers the log cleaner's metrics, unless `log.cleaner.enable` is off. */
function addCleaner(metrics: MetricsRegistry, { cleaner }: LogManager, clock: Clock): void {
  if (cleaner === null) return;
  const gauge = (name: string, help: string, read: GaugeRead): void => metrics.gauge(`kafka_log_${name}`, help, read);
  const { metrics: own } = cleaner;
  gauge(
    'logcleaner_cleaner_recopy_percent',
    'Bytes written by the last cleanings, in percent of those read (cleaner-recopy-percent).',
    () => own.cleanerRecopyPercent,
  );
  gauge(
    'logcleaner_max_buffer_utilization_percent',
    'Highest usage of an offset map in the last cleanings (max-buffer-utilization-percent).',
    () => own.maxBufferUtilizationPercent,
  );
  gauge(
    'logcleaner_max_clean_time_secs',
    'Duration of the longest of the last cleanings (max-clean-time-secs).',
    () => own.maxCleanTimeSecs,
  );
  gauge(
    'logcleaner_max_compaction_delay_secs',
    'Longest time by which a log exceeded max.compaction.lag.ms (max-compaction-delay-secs).',
    () => own.maxCompactionDelaySecs,
  );
  gauge(
    'logcleanermanager_max_dirty_percent',
    'Dirty percentage of the dirtiest log at the last check (max-dirty-percent).',
    () => own.maxDirtyPercent,
  );
  gauge(
    'logcleanermanager_time_since_last_run_ms',
    'Time since the last check for dirty logs (time-since-last-run-ms).',
    () => clock.nowMs() - own.lastRunMs,
  );
}
