/**
 * How long each test file takes on two cores. The numbers are committed, so that every clone starts the longest files
 * first and the gate selects the same suites everywhere. `--save-durations` renews those of the files that have run.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Tier, tierOf } from './tiers.ts';

/** Whole seconds by the path of a test file. */
export type Durations = Readonly<Record<string, number>>;

const FILE = join(import.meta.dirname, 'durations.json');

/** For a file that is not listed. The guess for interop is high, so that new suites cannot overrun the gate. */
const DEFAULT_SECONDS: Readonly<Record<Tier, number>> = { quick: 1, system: 20, interop: 150, long: 600 };

export function readDurations(): Durations {
  return JSON.parse(readFileSync(FILE, 'utf8'));
}

export function expectedSeconds(file: string, durations: Durations): number {
  return durations[file] ?? DEFAULT_SECONDS[tierOf(file)];
}

/** Merges measurements into the committed file. Leaves out deleted files, and the hundreds that take about a second. */
export function saveDurations(root: string, measured: Durations): void {
  const entries = Object.entries({ ...readDurations(), ...measured })
    .filter(([file, seconds]) => existsSync(join(root, file)) && (seconds > 2 || tierOf(file) !== 'quick'))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}
