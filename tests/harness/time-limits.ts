/** Limits on time that an overloaded machine cannot break. Limits on wall time count only in `npm run test:long`, which has the machine for itself. */
import assert from 'node:assert/strict';

/** True in `npm run test:long`. */
export const isLongRun = process.env['SKARAB_TEST_TIER'] === 'long';

/** In a long run, asserts that something took less than `limitMs` of wall time. The test must hold its behaviour by other assertions too. */
export function assertFasterThan(limitMs: number, tookMs: number, what: string): void {
  if (isLongRun) assert.ok(tookMs < limitMs, `${what} took ${Math.round(tookMs)} ms; the limit is ${limitMs} ms`);
}

/** Starts to measure the processor time of this process. Returns a function that reads it, in milliseconds. */
export function processorTimer(): () => number {
  const start = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1000;
  };
}
