/** Renders the results of client libraries: the median of the rounds, with the best of each row in bold. */
import { renderGrid } from '../report/grid.ts';
import { formatValue } from '../report/metrics.ts';
import { summarize } from '../stats/summary.ts';
import { type CaseResult, type ClientCase, results } from './client-cases.ts';
import type { ClientName } from './client-driver.ts';

export interface ClientRun {
  readonly case: string;
  readonly client: ClientName;
  readonly result: CaseResult;
  readonly error?: string;
}

/** Returns the lines of a table, and a note for each missing result. */
export function renderClients(
  cases: readonly ClientCase[],
  clients: readonly ClientName[],
  runs: readonly ClientRun[],
): string[] {
  const rows = cases.flatMap(({ name, about }) =>
    Object.entries(results).flatMap(([metric, label]) => {
      const medians = clients.map((client) => medianOf(runs, name, client, metric));
      const best = Math.min(...medians.map((median) => median ?? Number.POSITIVE_INFINITY));
      if (best === Number.POSITIVE_INFINITY) return [];
      const cells = medians.map((median) => {
        if (median === undefined) return '–';
        return median === best ? `**${formatValue(median)}**` : formatValue(median);
      });
      return [[about, label, ...cells]];
    }),
  );

  const notes = runs.flatMap(({ case: name, client, error }) =>
    error === undefined ? [] : [`- ${client}, ${name}: ${error}`],
  );
  return ['', ...renderGrid([['load', 'metric', ...clients], ...rows]), '', ...new Set(notes)];
}

/** Returns the median of one result over the runs of a client, or undefined if one of those runs has failed. */
function medianOf(runs: readonly ClientRun[], name: string, client: ClientName, metric: string): number | undefined {
  const own = runs.filter((run) => run.case === name && run.client === client);
  if (own.some(({ error }) => error !== undefined)) return undefined;
  return summarize(own.flatMap(({ result }) => result[metric] ?? []))?.median;
}
