import { simulateDelay } from '../../../harness/delays.ts';

/** Calls `work` once for each interval before the time `endMs`. A call that takes longer delays the next one. */
export async function repeat(intervalMs: number, endMs: number, work: () => unknown): Promise<void> {
  for (let next = Date.now() + intervalMs; next < endMs; next += intervalMs) {
    await simulateDelay(Math.max(0, next - Date.now()));
    await work();
  }
}
