/** How long each test file took in its last run. The longest files start first, so that no core is idle at the end of a run. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Milliseconds by the path of a test file. */
export type Durations = Readonly<Record<string, number>>;

/** Returns no durations if the file is missing or damaged. */
export function readDurations(file: string): Durations {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return {};
  }
}

export function saveDurations(file: string, durations: Durations): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ ...readDurations(file), ...durations }));
}

export function longestFirst(files: readonly string[], durations: Durations): string[] {
  return files.toSorted((a, b) => (durations[b] ?? 0) - (durations[a] ?? 0));
}

/** Returns a line for each of the `count` slowest files. */
export function slowestLines(durations: Durations, count: number): string[] {
  return longestFirst(Object.keys(durations), durations)
    .slice(0, count)
    .map((path) => `${(durations[path]! / 1000).toFixed(1).padStart(7)} s  ${path}`);
}
