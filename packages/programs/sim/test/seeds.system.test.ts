/**
 * Runs every scenario with one seed, and all seeds that once found a bug.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { run, scenarioNamed, scenarios } from '../src/index.ts';

interface FoundSeed {
  readonly scenario: string;
  readonly seed: number;
  readonly found: string;
}

const SEEDS = seeds(1);

const found = JSON.parse(
  readFileSync(new URL('../regress/seeds.json', import.meta.url), 'utf8'),
) as readonly FoundSeed[];

for (const { scenario, seed, found: what } of found) {
  test(`${scenario} ${seed}: ${what}`, async () => {
    await run(scenarioNamed(scenario), seed);
  });
}

for (const scenario of scenarios) {
  test(`${scenario.name} loses no acknowledged records, and recovers`, async () => {
    for (const seed of SEEDS) {
      const result = await run(scenario, seed).catch((cause: unknown) => {
        throw new Error(`npm run sim -- --scenario ${scenario.name} --seed ${seed}: ${cause}`, { cause });
      });
      assert.ok(result.acknowledged > 0, `${scenario.name} ${seed} has written no records`);
    }
  });
}
