/** The broker-wide load counters, which DescribeLogDirs reports to a rebalancer. */
import type { Clock } from '@skarab/base';
import type { MetricsRegistry } from '@skarab/telemetry';
import { requestSeconds } from '../dispatch/request-metrics.ts';

/** Returns the function that reads the counters. */
export function loadCounters({ metrics, clock }: { readonly metrics: MetricsRegistry; readonly clock: Clock }) {
  const startMs = clock.monotonicMs();
  return () => {
    const { count, sum } = requestSeconds(metrics, 'Produce');
    return {
      uptimeMs: clock.monotonicMs() - startMs,
      busyMs: performance.eventLoopUtilization().active,
      produceRequests: count,
      produceMs: sum * 1000,
    };
  };
}
