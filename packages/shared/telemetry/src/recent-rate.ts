/** The rate at which a count has grown lately. */
import type { GaugeRead } from './registry.ts';

const WINDOW_MS = 30_000;

/**
 * Returns a gauge of the increase of `count` per second over the last half minute or longer, like the rates of JVM Kafka. The gauge samples the count only when it is read, so its
 * first value is the rate since this call.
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
