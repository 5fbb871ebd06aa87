/** The kinds of test run, and time limits that an overloaded machine cannot break. */
import assert from 'node:assert/strict';

/** True in `npm run test:full` and with `--full`: tests run all their cases, and also run on JVM Kafka. */
export const isFullRun = process.env['SKARAB_TEST_FULL'] === '1';

/** True with `--timed`, which assumes an otherwise idle machine. Only then are limits on wall time enforced. */
export const isTimedRun = process.env['SKARAB_TEST_TIMED'] === '1';

/**
 * The `timeout` of a test whose work is bounded, but long. With Infinity, it would inherit the runner's limit.
 */
export const LONG_TIMEOUT_MS = 24 * 3_600_000;

/** In a timed run, asserts that something took less than `limitMs` of wall time. The test must also fail without it. */
export function assertFasterThan(limitMs: number, tookMs: number, what: string): void {
  if (isTimedRun) assert.ok(tookMs < limitMs, `${what} took ${Math.round(tookMs)} ms; the limit is ${limitMs} ms`);
}

/** Starts to measure the CPU time of this process. Returns a function that reads it, in milliseconds. */
export function cpuTimer(): () => number {
  const start = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1000;
  };
}
