/** Formats the progress line that is printed after each run. */
import { formatValue, type MetricName, metrics } from './metrics.ts';
import { DISTURBED_CORES, type Run, type ScenarioInfo } from './report.ts';

const SHOWN_METRICS = 3;

/** Returns a line with the first few metrics of a run, or with its error. */
export function runLine(info: ScenarioInfo, run: Run): string {
  const shown: MetricName[] = [...info.metrics.slice(0, SHOWN_METRICS), 'jitPercent'];
  const results = shown.flatMap((name) => {
    const value = run.measurement[name];
    return value === undefined ? [] : [`${metrics[name].label} ${formatValue(value)}`];
  });
  const outcome = run.error === undefined ? results.join(', ') : `FAILED: ${run.error}`;
  const { otherCores = 0 } = run.measurement;
  const warning =
    otherCores > DISTURBED_CORES ? ` — DISTURBED: ${formatValue(otherCores)} cores busy with other processes` : '';
  return `${run.scenario} ${run.system} ${run.round === 0 ? 'warm-up' : `round ${run.round}`}: ${outcome}${warning}`;
}
