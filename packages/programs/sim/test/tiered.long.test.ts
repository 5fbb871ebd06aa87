/** Strikes tiered storage at all steps, and runs many seeds of its scenarios. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { LONG_TIMEOUT_MS } from '../../../../tests/harness/time-limits.ts';
import { run } from '../src/index.ts';
import { tieredScenarios } from '../src/scenarios/tiered.ts';
import { testTieredSweeps } from './tiered-sweeps.ts';

const SEEDS = seeds(50);

testTieredSweeps((steps) => Array.from({ length: steps }, (_, index) => index + 1));

for (const scenario of tieredScenarios)
  test(`${scenario.name} keeps its invariants with ${SEEDS.length} seeds`, { timeout: LONG_TIMEOUT_MS }, async () => {
    const failures: string[] = [];
    for (const seed of SEEDS)
      await run(scenario, seed).catch((error) =>
        failures.push(`npm run sim -- --scenario ${scenario.name} --seed ${seed}: ${error}`),
      );
    assert.deepEqual(failures, []);
  });
