/**
 * Parses the command line of `npm run sim`.
 */
import { parseArgs } from 'node:util';
import { scenarioNamed, scenarios } from './scenarios/index.ts';
import type { Scenario } from './scenarios/scenario.ts';

export interface SimOptions {
  readonly scenarios: readonly Scenario[];
  readonly firstSeed: number;
  readonly seeds: number;
  /** Limit in real time; Infinity if there is none. */
  readonly seconds: number;
  /** Prints a line for each successful run. */
  readonly printsRuns: boolean;
  /** Prints the logs of the nodes. */
  readonly printsNodeLogs: boolean;
  readonly json: boolean;
  readonly help: boolean;
}

export const usage = `Usage: npm run sim -- [options]

Simulates whole clusters with faults, in this process and on a virtual clock. The same scenario and seed always give the
same run. A run fails if an invariant is violated or a check at the end fails.

  --scenario NAME  run one scenario; default: all of these:
                   ${scenarios.map(({ name }) => name).join('\n                   ')}
  --seed N         first seed; default 1
  --seeds N        number of seeds; default 1
  --seconds N      start no more runs after this time
  --quiet          print only failed runs
  --verbose        print the logs of the nodes
  --json           print a line of JSON for each run and for the total
  -h, --help       print this text

Exit code: 1 if a run failed, 2 for an invalid option.

  npm run sim -- --scenario power-loss-of-all --seed 7 --verbose
`;

/** @throws Error with a one-sentence description of an invalid argument. */
export function parseOptions(args: readonly string[]): SimOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      scenario: { type: 'string' },
      seed: { type: 'string', default: '1' },
      seeds: { type: 'string', default: '1' },
      seconds: { type: 'string' },
      quiet: { type: 'boolean', default: false },
      verbose: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });

  return {
    scenarios: values.scenario === undefined ? scenarios : [scenarioNamed(values.scenario)],
    firstSeed: parseInteger('--seed', values.seed, 0),
    seeds: parseInteger('--seeds', values.seeds, 1),
    seconds: values.seconds === undefined ? Number.POSITIVE_INFINITY : parseInteger('--seconds', values.seconds, 1),
    printsRuns: !values.quiet,
    printsNodeLogs: values.verbose,
    json: values.json,
    help: values.help,
  };
}

function parseInteger(option: string, text: string, minimum: number): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < minimum)
    throw new Error(`${option} must be an integer of at least ${minimum}, not '${text}'`);
  return value;
}
