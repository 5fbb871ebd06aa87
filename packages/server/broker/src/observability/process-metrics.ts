/**
 * Memory, CPU time, garbage collections, threads, files and disk traffic of the process.
 *
 * Dashboards for JVM Kafka expect these metrics under the names of the Prometheus JMX exporter (`jvm_…`), so they
 * appear under those names, with the corresponding values of the JavaScript heap. `/proc` is read before each scrape.
 * On systems without `/proc`, the metrics that come from it have no series.
 */
import { readdir, readFile } from 'node:fs/promises';
import { constants, type PerformanceNodeEntry, PerformanceObserver } from 'node:perf_hooks';
import type { Counter, MetricName, MetricsRegistry } from '@skarab/telemetry';

const GC_KINDS: ReadonlyMap<number, string> = new Map([
  [constants.NODE_PERFORMANCE_GC_MINOR, 'minor'],
  [constants.NODE_PERFORMANCE_GC_MAJOR, 'major'],
  [constants.NODE_PERFORMANCE_GC_INCREMENTAL, 'incremental'],
  [constants.NODE_PERFORMANCE_GC_WEAKCB, 'weak callbacks'],
]);

/** Registers the metrics. Returns a function that stops measuring. */
export function watchProcess(metrics: MetricsRegistry): () => void {
  addProcess(metrics);
  addHeap(metrics);
  addProcFiles(metrics);
  return watchGarbageCollections(metrics);
}

function addProcess(metrics: MetricsRegistry): void {
  metrics.gauge('process_resident_memory_bytes', 'Resident memory.', () => process.memoryUsage.rss());
  metrics.collected('process_cpu_seconds_total', 'CPU time, user and system.', 'counter', [], () => {
    const { user, system } = process.cpuUsage();
    return [[{}, (user + system) / 1e6]];
  });
  metrics.gauge('process_uptime_seconds', 'Time since the process started.', () => process.uptime());
  const startSeconds = Math.round(performance.timeOrigin) / 1000;
  metrics.gauge('process_start_time_seconds', 'Start of the process, in Unix time.', () => startSeconds);
}

function addHeap(metrics: MetricsRegistry): void {
  metrics.collected(
    'jvm_memory_used_bytes',
    'Memory in use: the JavaScript heap, and buffers outside of it (nonheap).',
    'gauge',
    ['area'],
    () => {
      const { heapUsed, external } = process.memoryUsage();
      return [
        [{ area: 'heap' }, heapUsed],
        [{ area: 'nonheap' }, external],
      ];
    },
  );
  const max: MetricName = ['jvm_memory_max_bytes', 'jvm_memory_bytes_max'];
  metrics.gauge(max, 'Limit of the JavaScript heap.', heapLimit, { area: 'heap' });
}

const heapLimit = (): number => process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit;

function watchGarbageCollections(metrics: MetricsRegistry): () => void {
  const series = new Map<number, { readonly seconds: Counter; readonly count: Counter }>();
  for (const [kind, gc] of GC_KINDS) {
    series.set(kind, {
      seconds: metrics.counter('jvm_gc_collection_seconds_sum', 'Pauses for garbage collections.', { gc }),
      count: metrics.counter('jvm_gc_collection_seconds_count', 'Garbage collections.', { gc }),
    });
  }
  const observer = new PerformanceObserver((list) => {
    for (const { duration, detail } of list.getEntries() as PerformanceNodeEntry[]) {
      const found = series.get((detail as { readonly kind: number }).kind);
      found?.seconds.add(duration / 1000);
      found?.count.add();
    }
  });
  observer.observe({ entryTypes: ['gc'] });
  return () => observer.disconnect();
}

const IO_PREFIX = 'kafka_server_kafkaserver_linux_disk_';
/** The fields of `/proc/self/io` (KIP-551, KIP-1291). */
const IO_FIELDS = {
  read_bytes: 'Bytes read from disk',
  write_bytes: 'Bytes written to disk',
  rchar: 'Bytes read by system calls, also from the page cache',
  wchar: 'Bytes written by system calls',
  syscr: 'System calls that read',
  syscw: 'System calls that write',
  cancelled_write_bytes: 'Bytes that were deleted before they reached the disk',
};

function addProcFiles(metrics: MetricsRegistry): void {
  /** The values read from `/proc`, by metric. Empty on systems without `/proc`. */
  const values = new Map<string, number>();
  const fromProc = (name: string, help: string, type: 'counter' | 'gauge' = 'gauge'): void =>
    metrics.collected(name, help, type, [], () => {
      const value = values.get(name);
      return value === undefined ? [] : [[{}, value]];
    });

  fromProc('process_open_fds', 'Open file descriptors.');
  fromProc('process_max_fds', 'Limit of open file descriptors.');
  fromProc('jvm_threads_current', 'Threads of the process.');
  for (const [field, help] of Object.entries(IO_FIELDS))
    fromProc(`${IO_PREFIX}${field}`, `${help} (linux-disk-${field.replaceAll('_', '-')}).`);

  metrics.beforeScrape(async () => {
    try {
      const [fds, threads, limits, io] = await Promise.all([
        readdir('/proc/self/fd'),
        readdir('/proc/self/task'),
        readFile('/proc/self/limits', 'utf8'),
        readFile('/proc/self/io', 'utf8'),
      ]);
      values.set('process_open_fds', fds.length);
      values.set('jvm_threads_current', threads.length);
      values.set('process_max_fds', numberIn(limits, /^Max open files\s+(\d+)/m));
      for (const field of Object.keys(IO_FIELDS))
        values.set(`${IO_PREFIX}${field}`, numberIn(io, new RegExp(`^${field}: (\\d+)`, 'm')));
    } catch {
      // Not Linux, or /proc is not mounted.
    }
  });
}

/**
 * Returns the number that `pattern` captures in `text`, or NaN if there is no number, as for a limit of `unlimited`.
 */
function numberIn(text: string, pattern: RegExp): number {
  return Number(pattern.exec(text)?.[1] ?? Number.NaN);
}
