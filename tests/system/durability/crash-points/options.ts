/**
 * Parses the command line of `npm run crash-points`.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { parseInteger, parseNames } from '../../../../tools/options/option-values.ts';
import { FAULT_KINDS, type FaultKind } from './fault.ts';
import { INTERVALS } from './node-run.ts';
import type { SweepOptions } from './sweep.ts';

export interface CrashPointArguments extends Omit<SweepOptions, 'say'> {
  readonly help: boolean;
}

export const usage = `Usage: npm run crash-points -- [options]

Runs a node through a short scenario: it is formatted, started, used, stopped and started again. All calls that modify
the log directories are counted. The scenario is then repeated for each call with a fault at this call. Afterwards, the
node must start without help, have kept every acknowledged change, and work normally.

  --intervals WHICH  default: Kafka's intervals; short: frequent checkpoints, retention, compaction and snapshots;
                     single: like short, with one log directory. Without this option, all are tested
  --fault KINDS      list of: before, after (the process is killed before or after the call), torn (it is killed during a
                     write), short (half of the bytes are written), EIO, ENOSPC (the call fails); or all. Without this
                     option, one random fault per call
  --distinct         test one random call of each kind instead of all calls
  --from N           number of the first call; default 1
  --every K          test only every Kth call
  --only N           test only this call; requires one --intervals and one --fault
  --minutes N        time limit; default: none
  --parallel N       number of concurrent runs; default: the number of processors
  --seed N           seed of random choices; default: taken from the clock
  -h, --help         print this text

Exit code: 1 if there are failures, which are printed with the command that repeats them; 2 for an error such as an
invalid option.
`;

/** @throws Error with a one-sentence description of an invalid argument. */
export function parseOptions(args: readonly string[], nowMs: number): CrashPointArguments {
  const { values } = parseArgs({
    args: [...args],
    options: {
      intervals: { type: 'string', default: INTERVALS.join(',') },
      fault: { type: 'string', default: 'any' },
      distinct: { type: 'boolean', default: false },
      from: { type: 'string', default: '1' },
      every: { type: 'string', default: '1' },
      only: { type: 'string' },
      minutes: { type: 'string' },
      parallel: { type: 'string', default: String(availableParallelism()) },
      seed: { type: 'string', default: String(nowMs % 1_000_000) },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });

  const intervals = parseNames('--intervals', values.intervals, INTERVALS);
  const faults = faultsOf(values.fault);
  const options = {
    intervals,
    faults,
    isDistinct: values.distinct,
    from: parseInteger('--from', values.from, 1),
    every: parseInteger('--every', values.every, 1),
    parallel: parseInteger('--parallel', values.parallel, 1),
    seed: parseInteger('--seed', values.seed, 0),
    ...(values.minutes !== undefined && { maxMs: parseInteger('--minutes', values.minutes, 1) * 60_000 }),
    help: values.help,
  };
  if (values.only === undefined) return options;

  const number = parseInteger('--only', values.only, 1);
  const [kind, ...kinds] = faults;
  if (faults === 'any' || kind === undefined || kinds.length > 0 || intervals.length > 1)
    throw new Error('--only requires one --intervals and one --fault');
  return { ...options, only: { intervals: intervals[0]!, fault: { kind: faults[0]!, number } } };
}

function faultsOf(text: string): readonly FaultKind[] | 'any' {
  if (text === 'any') return text;
  return text === 'all' ? FAULT_KINDS : parseNames('--fault', text, FAULT_KINDS);
}
