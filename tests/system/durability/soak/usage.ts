/** Measures the memory and the open files of a process, and judges whether they level off. */
import { readdirSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export type Usage = Readonly<Record<Resource, number>>;
type Resource = keyof typeof MAX_GROWTH;

/** The most that each resource may grow between the first and the last third of the samples after the warm-up. */
const MAX_GROWTH = { 'heap MiB': 4, 'buffer MiB': 8, 'resident MiB': 24, 'open files': 10, handles: 10 };
const RESOURCES = Object.keys(MAX_GROWTH) as Resource[];
/** Samples before this part of the time are ignored, because caches fill and code is compiled. */
const WARMUP = 0.25;
const MIN_SAMPLES = 4;
const MIB = 2 ** 20;

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

/** Measures this thread after a garbage collection. Resident memory and open files are those of the process. */
export function measureUsage(): Usage {
  collectGarbage();
  const { heapUsed, external, rss } = process.memoryUsage();
  return {
    'heap MiB': heapUsed / MIB,
    'buffer MiB': external / MIB,
    'resident MiB': rss / MIB,
    'open files': readdirSync('/dev/fd').length,
    handles: process.getActiveResourcesInfo().length,
  };
}

const round = (value: number): number => Number(value.toFixed(1));

export function formatUsage(usage: Usage): string {
  return RESOURCES.map((resource) => `${round(usage[resource])} ${resource}`).join(', ');
}

/** Reports the median of each third of the samples after the warm-up, and returns what has not levelled off. */
export function judgeUsage(
  name: string,
  samples: readonly Usage[],
  say: (line: string) => void,
  maxGrowth: Partial<Usage> = MAX_GROWTH,
): string[] {
  if (samples.length < MIN_SAMPLES) return [`${name}: ${samples.length} samples are too few for a verdict`];
  const warm = samples.slice(Math.ceil(samples.length * WARMUP));
  const third = Math.floor(warm.length / 3);
  const thirds = [warm.slice(0, third), warm.slice(third, -third), warm.slice(-third)];

  return RESOURCES.flatMap((resource) => {
    const medians = thirds.map((part) => part.map((usage) => usage[resource]).sort((a, b) => a - b)[part.length >> 1]!);
    const course = `${name}, ${resource}: ${medians.map(round).join(' → ')}`;
    say(course);
    return medians[2]! - medians[0]! > (maxGrowth[resource] ?? Infinity) ? [`${course} does not level off`] : [];
  });
}
