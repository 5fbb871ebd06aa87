/** Defines the tests of all sweeps. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { LONG_TIMEOUT_MS } from '../../../../tests/harness/time-limits.ts';
import { run, sweeps } from '../src/index.ts';
import { countSteps, SWEEP_FAULTS, sweepAt } from '../src/scenarios/sweep.ts';

/** `choose` returns the steps to try. `share` is between 0 and 1, and differs between the faults and the sweeps. */
export function testSweeps(choose: (steps: number, share: number) => number[]): void {
  for (const [i, sweep] of sweeps.entries()) {
    let counting: ReturnType<typeof countSteps> | undefined;
    const faults = SWEEP_FAULTS.filter((fault) => fault !== 'kill-database' || sweep.hasOtherSystems !== false);

    for (const [j, fault] of faults.entries())
      test(`${sweep.name} loses no record after ${fault}`, { timeout: LONG_TIMEOUT_MS }, async (t) => {
        counting ??= countSteps(sweep, SEED);
        const steps = (await counting)[fault]!;
        assert.ok(steps > 0, 'the run has no steps');
        const failures: string[] = [];
        for (const step of choose(steps, (i + j * sweeps.length) / (sweeps.length * SWEEP_FAULTS.length))) {
          const scenario = sweepAt(sweep, fault, step);
          await run(scenario, SEED).catch((error) =>
            failures.push(`npm run sim -- --scenario ${scenario.name} --seed ${SEED}: ${error}`),
          );
        }
        assert.deepEqual(failures, []);
        t.diagnostic(`${steps} steps`);
      });
  }
}
