/** Defines the tests of all sweeps. SIM_SEED sets the seed, and SIM_SAMPLES the number of steps. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, sweeps } from '../src/index.ts';
import { SWEEP_FAULTS, sweepAt } from '../src/scenarios/sweep.ts';

const SEED = Number(process.env['SIM_SEED'] ?? 1);

/** Each fault strikes at so many steps. They differ between the faults and the sweeps. */
export function testSweeps(defaultSamples: number): void {
  const samples = Number(process.env['SIM_SAMPLES'] ?? defaultSamples);
  for (const [i, sweep] of sweeps.entries()) {
    let counting: ReturnType<typeof run> | undefined;
    for (const [j, fault] of SWEEP_FAULTS.entries())
      test(`${sweep.name} loses no record after ${fault}`, { timeout: Number.POSITIVE_INFINITY }, async (t) => {
        counting ??= run(sweepAt(sweep, fault, 0), SEED);
        const { steps = 0, traceHash } = await counting;
        assert.ok(steps > 0, 'the run has no steps');
        const stride = Math.max(1, Math.ceil(steps / samples));
        const share = (i + j * sweeps.length) / (sweeps.length * SWEEP_FAULTS.length);
        for (let step = steps - Math.floor(stride * share); step > 0; step -= stride) {
          const scenario = sweepAt(sweep, fault, step);
          const result = await run(scenario, SEED).catch((cause: unknown) => {
            throw new Error(`npm run sim -- --scenario ${scenario.name} --seed ${SEED}: ${cause}`, { cause });
          });
          assert.notEqual(result.traceHash, traceHash, `no fault has struck in ${scenario.name}`);
        }
        t.diagnostic(`${steps} steps`);
      });
  }
}
