/** The rate at which a count has grown lately. */
import type { GaugeRead } from './registry.ts';

const WINDOW_MS = 30_000;

/**
 * Returns a gauge that reports how fast `count` grows per second, like the rates of JVM Kafka. The rate is averaged
 * over the last half minute or longer. The gauge samples the count only when it is read. So its first value is the
 * average rate since `recentRate` was called.
 */
export function recentRate(count: () => number, monotonicMs: () => number): GaugeRead {
  const sample = () => ({ count: count(), ms: monotonicMs() });
  let last = sample();
  let previous = last;
  return () => {
    const now = sample();
    const since = previous;
    if (now.ms - last.ms >= WINDOW_MS) {
      previous = last;
      last = now;
    }
    return now.ms === since.ms ? 0 : ((now.count - since.count) * 1000) / (now.ms - since.ms);
  };
}
