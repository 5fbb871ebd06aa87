/** `StoreStats` in shared memory, so that a scrape of the metrics need not wait for a thread. */
import { newStats, type StoreStats } from '../segment-store.ts';

const MAX_COUNTERS = 32;

export const newStatsMemory = (): SharedArrayBuffer => new SharedArrayBuffer(8 * MAX_COUNTERS);

/** Returns the counters in `memory`, which only one thread may change. Its caches start empty. */
export function statsIn(memory: SharedArrayBuffer): StoreStats {
  const values = new Float64Array(memory);
  const stats = withAccessors((index) => ({
    get: () => values[index],
    set: (value: number) => {
      values[index] = value;
    },
  }));
  for (const cache of Object.values(stats.caches)) cache.size = 0;
  return stats;
}

/** Returns a live view of the sums of several threads' counters. */
export function sumOfStats(memories: readonly SharedArrayBuffer[]): Readonly<StoreStats> {
  const threads = memories.map((memory) => new Float64Array(memory));
  return withAccessors((index) => ({ get: () => threads.reduce((sum, values) => sum + values[index]!, 0) }));
}

function withAccessors(accessorOf: (index: number) => PropertyDescriptor): StoreStats {
  const stats = newStats();
  let index = 0;
  for (const counters of [stats, ...Object.values(stats.caches)])
    for (const [name, value] of Object.entries(counters))
      if (typeof value === 'number') Object.defineProperty(counters, name, accessorOf(index++));
  return stats;
}
