/** The runs that are too long for any other tier. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, scenarios } from '@skarab/sim';
import { seeds } from '../harness/seeds.ts';
import { Soak } from '../system/durability/soak/soak.ts';

const SOAK_MS = 20 * 60_000;
const SEEDS = seeds(60);

test('clients process every record of a soak, and memory does not grow', { timeout: 2 * SOAK_MS }, async (t) => {
  assert.deepEqual(await Soak.run(SOAK_MS, (line) => t.diagnostic(line)), []);
});

for (const scenario of scenarios) {
  test(`${scenario.name} passes with ${SEEDS.length} seeds`, { timeout: 3_600_000 }, async () => {
    for (const seed of SEEDS) {
      await run(scenario, seed).catch((cause: unknown) => {
        throw new Error(`npm run sim -- --scenario ${scenario.name} --seed ${seed}`, { cause });
      });
    }
  });
}
