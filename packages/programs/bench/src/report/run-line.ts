/** Formats the progress line that is printed after each run. */
import { formatValue, metrics } from './metrics.ts';
import type { Run, ScenarioInfo } from './report.ts';

const SHOWN_METRICS = 3;
/** A run's results are unreliable if other processes use more than this many cores. */
const DISTURBED_CORES = 0.3;

/** Returns a line with the first few metrics of a run, or with its error. */
export function runLine(info: ScenarioInfo, run: Run): string {
  const results = info.metrics.slice(0, SHOWN_METRICS).flatMap((name) => {
    const value = run.measurement[name];
    return value === undefined ? [] : [`${metrics[name].label} ${formatValue(value)}`];
  });
  const outcome = run.error === undefined ? results.join(', ') : `FAILED: ${run.error}`;
  const { otherCores = 0 } = run.measurement;
  const warning =
    otherCores > DISTURBED_CORES ? ` — DISTURBED: ${formatValue(otherCores)} cores busy with other processes` : '';
  return `${run.scenario} ${run.system} ${run.warmth} ${run.round}: ${outcome}${warning}`;
}
