/**
 * Counts the calls of a run without faults, and then repeats the run with one fault each time, several runs at once.
 */
import { availableParallelism } from 'node:os';
import type { CountedCall } from './fault.ts';
import { INTERVALS, type Intervals, type RunReport, runNode } from './node-run.ts';
import { type Choice, choosePoints, type Point, shuffled } from './points.ts';

const PROGRESS_RUNS = 20;

export interface SweepOptions extends Choice {
  readonly intervals: readonly Intervals[];
  /** Tests only this point. */
  readonly only?: Point;
  /** Time limit; the remaining points are skipped. */
  readonly maxMs?: number;
  /** Limit on the number of runs, which does not depend on the speed of the machine. */
  readonly maxRuns?: number;
  readonly parallel?: number;
  readonly say: (line: string) => void;
}

export interface Failure {
  readonly point: Point;
  readonly faultAt: CountedCall | undefined;
  readonly violation: string;
}

export interface Tally {
  runs: number;
  /** Runs that ended before the fault could happen. */
  notReached: number;
  failures: number;
}

export interface SweepReport {
  readonly pointCount: number;
  readonly tallies: ReadonlyMap<string, Tally>;
  readonly failures: readonly Failure[];
}

/** @throws Error if a run without faults fails. */
export async function sweep(options: SweepOptions): Promise<SweepReport> {
  const { only, maxMs = Number.POSITIVE_INFINITY, parallel = availableParallelism(), say } = options;
  const endMs = performance.now() + maxMs;
  const points = only === undefined ? await countPoints(options) : [only];
  const tallies = new Map<string, Tally>();
  const failures: Failure[] = [];
  const left = points.slice(0, options.maxRuns)[Symbol.iterator]();
  let done = 0;

  const worker = async (): Promise<void> => {
    for (const point of left) {
      const report = await runNode(point);
      record(point, report);
      done++;
      if (done % PROGRESS_RUNS === 0) say(`${done} of ${points.length} runs, ${failures.length} failures`);
      if (performance.now() > endMs) return;
    }
  };

  const record = (point: Point, { faultAt, violation }: RunReport): void => {
    const { kind } = point.fault;
    const tally = tallies.get(kind) ?? { runs: 0, notReached: 0, failures: 0 };
    tallies.set(kind, tally);
    tally.runs++;
    if (faultAt === undefined) tally.notReached++;
    if (violation === undefined) return;
    tally.failures++;
    failures.push({ point, faultAt, violation });
    say(describeFailure({ point, faultAt, violation }));
  };

  await Promise.all(Array.from({ length: parallel }, worker));
  return { pointCount: points.length, tallies, failures };
}

/** Returns the command that repeats a failure, the call and the violation. */
export function describeFailure({ point, faultAt, violation }: Failure): string {
  const { kind, number } = point.fault;
  const where = faultAt === undefined ? 'not reached' : `${faultAt.operation} ${faultAt.path}`;
  const again = `npm run crash-points -- --intervals ${point.intervals} --only ${number} --fault ${kind}`;
  return `${again}\n  ${where}\n  ${violation.replaceAll('\n', '\n  ')}`;
}

async function countPoints(options: SweepOptions): Promise<Point[]> {
  const points: Point[] = [];
  for (const intervals of INTERVALS.filter((one) => options.intervals.includes(one))) {
    const { calls, violation } = await runNode({ intervals });
    if (violation !== undefined) throw new Error(`the run without faults failed: ${violation}`);
    const chosen = choosePoints(calls, intervals, options);
    options.say(`${intervals} intervals: ${calls.length} calls, ${chosen.length} faults to try`);
    points.push(...chosen);
  }
  return shuffled(points, options.seed);
}
