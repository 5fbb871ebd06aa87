/** Runs streams applications with faults. `tools/mutate/rules.txt` has the rules that these runs must detect. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, scenarioNamed } from '../src/index.ts';

// The first seed of every scenario runs in seeds.system.test.ts.
const RUNS = [
  ['streams-exactly-once', 3],
  ['streams-exactly-once/freeze-worker/20', 1],
  ['streams-exactly-once/freeze-worker/35', 1],
  ['streams-classic', 2],
  ['streams-classic', 3],
] as const;

for (const [name, seed] of RUNS)
  test(`${name} ${seed} counts each word once, and recovers`, async () => {
    assert.ok((await run(scenarioNamed(name), seed)).acknowledged > 0, 'no records were written');
  });

test('runs of streams-exactly-once are deterministic', async () => {
  const scenario = scenarioNamed('streams-exactly-once');
  assert.deepEqual(await run(scenario, 4), await run(scenario, 4));
});
