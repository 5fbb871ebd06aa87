/** Renders tables for the benchmarks whose runs return labelled results instead of predefined metrics. */
import { summarize } from '../stats/summary.ts';
import { renderGrid } from './grid.ts';
import { formatValue } from './metrics.ts';

/** The results of a run by their labels. */
export type Results = Readonly<Record<string, number>>;

/** Returns one line with all results of a run. */
export function describeResults(results: Results): string {
  return Object.entries(results)
    .map(([label, value]) => `${formatValue(value)} ${label}`)
    .join(', ');
}

/**
 * Returns a table with the median and the range of each result. With two columns, it also has the ratio of the medians.
 */
export function renderComparison(title: string, runs: ReadonlyMap<string, readonly Results[]>): string {
  const rows = Object.keys([...runs.values()][0]![0]!).map((label) => {
    const summaries = [...runs.values()].map((results) => summarize(results.map((one) => one[label]!))!);
    const cells = summaries.map(
      ({ median, min, max }) => `${formatValue(median)} (${formatValue(min)}…${formatValue(max)})`,
    );
    return [
      label,
      ...cells,
      ...(summaries.length === 2 ? [`${(summaries[0]!.median / summaries[1]!.median).toFixed(2)}x`] : []),
    ];
  });
  const header = ['', ...runs.keys(), ...(runs.size === 2 ? [[...runs.keys()].join('/')] : [])];
  return [`### ${title}`, '', ...renderGrid([header, ...rows]), ''].join('\n');
}
