/**
 * Runs every scenario with some seeds, and all seeds that once found a bug. SIM_SECONDS sets the duration and SIM_SEED the first seed.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { run, scenarioNamed, scenarios } from '../src/index.ts';

interface FoundSeed {
  readonly scenario: string;
  readonly seed: number;
  readonly found: string;
}

const SECONDS = Number(process.env['SIM_SECONDS'] ?? 30);
const FIRST_SEED = Number(process.env['SIM_SEED'] ?? 1);

const found = JSON.parse(
  readFileSync(new URL('../regress/seeds.json', import.meta.url), 'utf8'),
) as readonly FoundSeed[];

for (const { scenario, seed, found: what } of found) {
  test(`${scenario} ${seed}: ${what}`, async () => {
    await run(scenarioNamed(scenario), seed);
  });
}

let endMs: number | undefined;

for (const [i, scenario] of scenarios.entries()) {
  test(`${scenario.name} loses no acknowledged records, and recovers`, async (t) => {
    endMs ??= performance.now() + SECONDS * 1000;
    const scenarioEndMs = endMs - ((scenarios.length - 1 - i) * SECONDS * 1000) / scenarios.length;
    let seed = FIRST_SEED;
    for (; seed === FIRST_SEED || performance.now() < scenarioEndMs; seed++) {
      const result = await run(scenario, seed).catch((cause: unknown) => {
        throw new Error(`npm run sim -- --scenario ${scenario.name} --seed ${seed}: ${cause}`, { cause });
      });
      assert.ok(result.acknowledged > 0, `${scenario.name} ${seed} has written no records`);
    }
    t.diagnostic(`${seed - FIRST_SEED} seeds`);
  });
}
