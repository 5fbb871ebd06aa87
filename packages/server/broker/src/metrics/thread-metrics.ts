/**
 * The load of the threads for TLS and compression. Kafka's counterparts are NetworkProcessorAvgIdlePercent and
 * RequestHandlerAvgIdlePercent.
 */
import type { MetricsRegistry } from '@skarab/telemetry';
import type { ThreadLoad } from '@skarab/threads';

export function addThreadMetrics(metrics: MetricsRegistry, running: () => readonly ThreadLoad[]): void {
  metrics.collected(
    'skarab_thread_busy_seconds_total',
    'Time in which a thread for TLS (network-N) or for compressed batches (inspector-N) was working. Only threads that have started are listed.',
    'counter',
    ['thread'],
    () => running().map(({ name, busySeconds }) => [{ thread: name }, busySeconds]),
  );
}
