/** Defines the tests of the sweeps of tiered storage. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { LONG_TIMEOUT_MS } from '../../../../tests/harness/time-limits.ts';
import { run } from '../src/index.ts';
import { countTieredSteps, TIERED_FAULTS, tieredSweepAt } from '../src/scenarios/tiered-sweep.ts';

/** `choose` returns the steps to try. */
export function testTieredSweeps(choose: (steps: number) => number[]): void {
  for (const fault of TIERED_FAULTS)
    test(`tiered storage loses and leaves nothing after a ${fault}`, { timeout: LONG_TIMEOUT_MS }, async (t) => {
      const steps = await countTieredSteps(fault, SEED);
      assert.ok(steps > 0, 'the run has no steps');
      const failures: string[] = [];
      for (const step of choose(steps)) {
        const scenario = tieredSweepAt(fault, step);
        await run(scenario, SEED).catch((error) =>
          failures.push(`npm run sim -- --scenario ${scenario.name} --seed ${SEED}: ${error}`),
        );
      }
      assert.deepEqual(failures, []);
      t.diagnostic(`${steps} steps`);
    });
}
