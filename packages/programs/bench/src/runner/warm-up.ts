/**
 * Decides when a server is warm. A JVM needs about a minute of load until its code is compiled, and its p99 latency
 * falls more than tenfold during that time. So no fixed number of warm-up runs is fair to every load.
 */
import { type Measurement, type MetricName, metrics } from '../report/metrics.ts';

/** The server is warm once this many runs in a row have brought no improvement. */
const PATIENCE_RUNS = 4;
/** A result must beat all earlier ones by this fraction to count as an improvement. */
const MIN_GAIN = 0.05;
/**
 * The CPU cost metrics. A drop in one of them also counts as an improvement, because the broker's CPU time keeps
 * falling while its JIT compiler works, even if the clients limit the throughput.
 */
const COSTS: readonly MetricName[] = ['brokerUsPerRecord', 'brokerUsPerRequest'];

/**
 * Returns true if the headline metric or the broker's CPU time has improved in one of the last runs, or if there are
 * too few runs to tell.
 */
export function isImproving(runs: readonly Measurement[], headline: MetricName): boolean {
  if (runs.length <= PATIENCE_RUNS) return true;
  return [headline, ...COSTS].some((name) => {
    const costs = runs.map((run) =>
      metrics[name].better === 'higher' ? 1 / (run[name] ?? Number.NaN) : (run[name] ?? Number.NaN),
    );
    return Math.min(...costs.slice(-PATIENCE_RUNS)) < Math.min(...costs.slice(0, -PATIENCE_RUNS)) * (1 - MIN_GAIN);
  });
}
