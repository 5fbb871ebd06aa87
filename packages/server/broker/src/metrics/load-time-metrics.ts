/**
 * How long coordinators take to load a partition of their topic. Kafka's names:
 * kafka.server:type=group-coordinator-metrics and so on.
 */
import type { Clock } from '@skarab/base';
import type { MetricsRegistry, Summary } from '@skarab/telemetry';

export function addLoadTimes(
  metrics: MetricsRegistry,
  coordinator: 'group' | 'transaction',
  driver: { readonly loadMs: Summary },
  clock: Clock,
): void {
  const gauge = (name: 'avg' | 'max', help: string, key: 'mean' | 'max'): void =>
    metrics.gauge(
      `kafka_server_${coordinator}_coordinator_metrics_partition_load_time_${name}`,
      `${help} time to load a partition, in milliseconds; NaN if none was loaded lately (partition-load-time-${name}).`,
      () => driver.loadMs.recent(clock.monotonicMs())[key],
    );
  gauge('avg', 'Average', 'mean');
  gauge('max', 'Longest', 'max');
}
