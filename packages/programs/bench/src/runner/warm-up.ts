/**
 * Decides when a server is warm. A JVM needs a minute of load or more until its code is compiled, and its CPU time per
 * record falls several-fold during that time. So no fixed number of warm-up runs is fair to every load.
 */
import type { Measurement } from '../report/metrics.ts';

/** The CPU time has stopped falling once this many runs in a row have brought no improvement. */
const PATIENCE_RUNS = 2;
/** A run must beat all earlier ones by this fraction to count as an improvement. */
const MIN_GAIN = 0.05;
/** CPU time can stay level for a minute while a JVM's compiler works through its queue, and fall only then. */
const MAX_JIT_PERCENT = 10;

const costOf = (run: Measurement): number => run.brokerUsPerRecord ?? run.brokerUsPerRequest ?? Number.NaN;

/** Returns true if the broker's CPU time has stopped falling, and its JIT compiler was nearly idle in the last run. */
export function isWarm(runs: readonly Measurement[]): boolean {
  if (runs.length <= PATIENCE_RUNS || (runs.at(-1)!.jitPercent ?? 0) > MAX_JIT_PERCENT) return false;
  const costs = runs.map(costOf);
  return Math.min(...costs.slice(-PATIENCE_RUNS)) >= Math.min(...costs.slice(0, -PATIENCE_RUNS)) * (1 - MIN_GAIN);
}
