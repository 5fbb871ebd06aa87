/** The pace of tools that write records at a given rate. Source: org.apache.kafka.server.util.ThroughputThrottler. */
import { MAX_TIMER_MS } from '../stop-request.ts';

/**
 * Returns how long to wait after sending the record with this index, counted from 0. `rate` is in records per second.
 * With a negative rate, tools never wait. With the rate 0, they send two records and then wait until they are stopped,
 * like JVM Kafka's tools.
 */
export function pauseMs(index: number, rate: number, elapsedMs: number): number {
  if (rate < 0 || index === 0) return 0;
  return Math.min(Math.max(0, (index * 1000) / rate - elapsedMs), MAX_TIMER_MS);
}
