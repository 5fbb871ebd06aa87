/**
 * The report of a benchmark: its runs, their summaries, and the JSON file.
 */
import { ratioOf, type Summary, summarize } from '../stats/summary.ts';
import { type Measurement, type MetricName, metrics } from './metrics.ts';

/**
 * State of the server before a run: just started (cold), after unmeasured warm-up runs (warm), or started by the run
 * itself (once).
 */
export type WarmupState = 'cold' | 'warm' | 'once';

/** One run of a scenario on one system. */
export interface Run {
  readonly scenario: string;
  readonly system: string;
  readonly warmth: WarmupState;
  readonly round: number;
  /** Empty if the run failed. */
  readonly measurement: Measurement;
  /** Set if the run failed. */
  readonly error?: string;
}

export interface ScenarioInfo {
  readonly name: string;
  /** Describes the load and the measurement. */
  readonly about: string;
  /** Rows of the table. The first metric is also in the overview. */
  readonly metrics: readonly MetricName[];
}

export interface Report {
  readonly startedAt: string;
  readonly seconds: number;
  readonly machine: Readonly<Record<string, string | number>>;
  readonly settings: Readonly<Record<string, string | number | boolean>>;
  readonly systems: readonly string[];
  readonly scenarios: readonly ScenarioInfo[];
  readonly runs: readonly Run[];
}

/** The system that the others are compared with. */
export const OURS = 'skarab';

/** Summarizes a metric over the runs of a scenario on a system. */
export function summaryOf(
  runs: readonly Run[],
  scenario: string,
  system: string,
  warmth: WarmupState,
  metric: MetricName,
): Summary | undefined {
  return summarize(
    runs.flatMap((run) => {
      if (run.scenario !== scenario || run.system !== system || run.warmth !== warmth) return [];
      const value = run.measurement[metric];
      return value === undefined || Number.isNaN(value) ? [] : [value];
    }),
  );
}

/** An entry of `summary` in the JSON file. */
interface SummaryRow {
  readonly scenario: string;
  readonly warmth: WarmupState;
  readonly metric: MetricName;
  readonly unit: string;
  readonly systems: Readonly<Record<string, Summary>>;
  /** Skarab's median divided by the median of each other system. */
  readonly ratios: Readonly<Record<string, number>>;
}

/** Returns the warm-up states of a scenario's runs, cold before warm. */
export function warmupStates(runs: readonly Run[], scenario: string): WarmupState[] {
  const order: readonly WarmupState[] = ['cold', 'warm', 'once'];
  return order.filter((warmth) => runs.some((run) => run.scenario === scenario && run.warmth === warmth));
}

/** Renders the JSON file: machine and settings, then summaries, then all runs. */
export function reportAsJson(report: Report): string {
  const { runs, ...facts } = report;
  const summary = report.scenarios.flatMap(({ name }) =>
    warmupStates(runs, name).flatMap((warmth) =>
      (Object.keys(metrics) as MetricName[]).flatMap((metric) => rowOf(report, name, warmth, metric) ?? []),
    ),
  );
  return `${JSON.stringify({ ...facts, summary, runs }, undefined, 1)}\n`;
}

function rowOf(report: Report, scenario: string, warmth: WarmupState, metric: MetricName): SummaryRow | undefined {
  const systems = new Map<string, Summary>();
  for (const system of report.systems) {
    const summary = summaryOf(report.runs, scenario, system, warmth, metric);
    if (summary !== undefined) systems.set(system, summary);
  }

  if (systems.size === 0) return undefined;
  const ratios = [...systems].flatMap(([system, summary]): [string, number][] => {
    const ratio = ratioOf(systems.get(OURS), summary);
    return system === OURS || ratio === undefined ? [] : [[system, ratio]];
  });

  return {
    scenario,
    warmth,
    metric,
    unit: metrics[metric].unit,
    systems: Object.fromEntries(systems),
    ratios: Object.fromEntries(ratios),
  };
}
