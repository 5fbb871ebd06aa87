/**
 * Renders the report as text: a table for each scenario, and an overview with the first metric of each.
 *
 * A cell is `median (min…max)`. A ratio compares the first system with another one, and has its confidence interval.
 */
import { type Ratio, verdictOf } from '../stats/ratio.ts';
import { summarize } from '../stats/summary.ts';
import { renderGrid } from './grid.ts';
import { formatValue, type Metric, type MetricName, metrics } from './metrics.ts';
import { type Report, type Run, ratioOf, type ScenarioResult, valuesOf } from './report.ts';

const MARKS = { win: '+', loss: '−', undecided: ' ' };

/** Returns the systems that the first one is compared with: all others except the null broker. */
const rivalsOf = (systems: readonly string[]): string[] => systems.slice(1).filter((system) => system !== 'null');

const headerOf = (systems: readonly string[]): string[] => [
  ...systems,
  ...rivalsOf(systems).map((rival) => `${systems[0]}/${rival} (95 %)`),
];

const cellsOf = (runs: readonly Run[], systems: readonly string[], metric: MetricName): string[] => [
  ...systems.map((system) => formatSpread([...valuesOf(runs, system, metric).values()])),
  ...rivalsOf(systems).map((rival) => formatRatio(metrics[metric], ratioOf(runs, systems[0]!, rival, metric))),
];

/** Renders the table of one scenario, followed by its failed runs. */
export function renderScenario(result: ScenarioResult, systems: readonly string[]): string[] {
  const { name, about, runs, notWarm } = result;
  const rows = [...result.metrics, 'jitPercent' as const]
    .map((metric) => [metrics[metric].label, ...cellsOf(runs, systems, metric)])
    .filter((row) => row.slice(1).some((cell) => cell !== ''));

  return [
    `### ${name}`,
    '',
    about,
    '',
    ...(rows.length === 0 ? [] : renderGrid([['', ...headerOf(systems)], ...rows])),
    ...notWarm.map((system) => `NOT WARM ${system}: the warm-up ended before its CPU time had settled`),
    ...runs.flatMap(({ system, round, error }) => (error === undefined ? [] : [`FAILED ${system} ${round}: ${error}`])),
    '',
  ];
}

/** Renders a table of the first metric of each scenario. */
export function renderOverview({ systems, scenarios }: Pick<Report, 'systems' | 'scenarios'>): string[] {
  const rows = scenarios.map(({ name, runs, metrics: [first] }) => [
    runs.some(({ error }) => error !== undefined) ? `${name} (FAILED runs)` : name,
    metrics[first!].label,
    ...cellsOf(runs, systems, first!),
  ]);
  return ['## Overview', '', ...renderGrid([['scenario', 'metric', ...headerOf(systems)], ...rows]), ''];
}

/** Formats `median (min…max)`, or just the value if there is only one. */
function formatSpread(values: readonly number[]): string {
  const summary = summarize(values);
  if (summary === undefined) return '';
  if (summary.count === 1) return formatValue(summary.median);
  return `${formatValue(summary.median)} (${formatValue(summary.min)}…${formatValue(summary.max)})`;
}

/** Formats a ratio, such as `1.25× (1.10…1.42) +`. A win has a +, and a loss a −. */
export function formatRatio(metric: Metric, ratio: Ratio | undefined): string {
  if (ratio === undefined) return '';
  const interval = ratio.interval === undefined ? '' : ` (${ratio.interval.map(formatValue).join('…')})`;
  return `${formatValue(ratio.value)}×${interval} ${MARKS[verdictOf(ratio, metric.better)]}`;
}
