/**
 * The order of measured runs: A B, B A, A B, … A drift of the machine's speed, and what a run leaves behind for the
 * next one, then affect all systems alike.
 */
import { MIN_ROUNDS } from '../stats/ratio.ts';

/**
 * Yields each run of `rounds` rounds. It ends earlier if two more rounds would pass the deadline, but only after an
 * even number of rounds that is enough for a confidence interval. The end never depends on the results.
 */
export function* alternate<T>(
  systems: readonly T[],
  rounds: number,
  deadlineMs: number,
  now: () => number,
): Generator<{ system: T; round: number }> {
  const startMs = now();
  for (let done = 0; done < rounds; done++) {
    const mayEnd = done >= MIN_ROUNDS && done % 2 === 0;
    if (mayEnd && now() + (2 * (now() - startMs)) / done > deadlineMs) return;
    for (const system of done % 2 === 0 ? systems : systems.toReversed()) yield { system, round: done + 1 };
  }
}
