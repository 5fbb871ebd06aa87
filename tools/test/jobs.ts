/** Divides test files into jobs, each of which is one process, and orders them. */
import { type Durations, expectedSeconds } from './durations.ts';
import { groupOf, weightOf } from './tiers.ts';

export interface Job {
  /** Several files only of one package. */
  readonly files: readonly string[];
  /** Undefined for the fixed seeds. */
  readonly seed?: number;
}

/** Longer jobs start first, so that no core is idle at the end of a run. */
const LONG_SECONDS = 20;

/** A shared process takes no further file after this sum of durations. */
const SHARED_SECONDS = 60;

/**
 * Returns the jobs in the order in which they start: the long ones, and then package by package.
 *
 * Short files of a package share a process if `mayShare` allows it. Loading a broker's modules costs a second of CPU
 * time, which is more than most files need for their tests.
 */
export function planJobs(files: readonly string[], durations: Durations, mayShare: (file: string) => boolean): Job[] {
  const jobs: { files: string[]; seconds: number }[] = [];
  const unfilled = new Map<string, (typeof jobs)[number]>();

  for (const file of files.toSorted()) {
    const seconds = expectedSeconds(file, durations);
    const isShared = weightOf(file) === 'light' && seconds < LONG_SECONDS && mayShare(file);
    // Unit tests stay apart from those that start servers.
    const kind = `${groupOf(file)} ${file.includes('/src/')}`;
    const job = (isShared ? unfilled.get(kind) : undefined) ?? { files: [], seconds: 0 };
    if (job.files.length === 0) jobs.push(job);
    job.files.push(file);
    job.seconds += seconds;
    if (isShared && job.seconds < SHARED_SECONDS) unfilled.set(kind, job);
    else if (isShared) unfilled.delete(kind);
  }

  const priority = ({ files, seconds }: (typeof jobs)[number]): number =>
    files.length === 1 && seconds >= LONG_SECONDS ? seconds : 0;
  return jobs.sort((a, b) => priority(b) - priority(a)).map(({ files }) => ({ files }));
}

/** Yields the files in turn, each time with a new seed, until `isOver`. */
export function* exploringJobs(files: readonly string[], newSeed: () => number, isOver: () => boolean): Generator<Job> {
  // A short exploration starts anywhere, so that it does not always reach the same files.
  for (let turn = newSeed(); !isOver(); turn++) yield { files: [files[turn % files.length]!], seed: newSeed() };
}
