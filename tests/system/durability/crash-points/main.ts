/**
 * `npm run crash-points`: causes a fault at each file-system call of a node. options.ts describes the command line.
 */
import { exitOnSignals } from '../../../harness/cluster/exit-on-signals.ts';
import { parseOptions, usage } from './options.ts';
import { describeFailure, type SweepReport, sweep } from './sweep.ts';

function summary({ pointCount, tallies, failures }: SweepReport, seed: number): string {
  const runs = [...tallies.values()].reduce((sum, tally) => sum + tally.runs, 0);
  const row = (...cells: readonly (string | number)[]): string =>
    cells.map((cell) => String(cell).padStart(12)).join('');
  return [
    `${runs} of ${pointCount} runs (seed ${seed})`,
    row('fault', 'runs', 'not reached', 'failures'),
    ...[...tallies].map(([kind, tally]) => row(kind, tally.runs, tally.notReached, tally.failures)),
    failures.length === 0 ? 'no acknowledged change was lost' : 'FAILURES:',
    ...failures.map(describeFailure),
  ].join('\n');
}

exitOnSignals();

try {
  const { help, ...options } = parseOptions(process.argv.slice(2), Date.now());
  if (help) console.log(usage);
  else {
    const report = await sweep({ ...options, say: (line) => console.error(line) });
    console.log(summary(report, options.seed));
    process.exitCode = report.failures.length === 0 ? 0 : 1;
  }
} catch (error) {
  console.error(
    `crash-points: ${error instanceof Error ? error.message : String(error)}; see npm run crash-points -- --help`,
  );
  process.exitCode = 2;
}
