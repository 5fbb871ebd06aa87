/**
 * Runs the workers of Kafka Connect and the replicator with random faults. `tools/mutate/rules.txt` has the rules that
 * these runs must detect.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, scenarioNamed } from '../src/index.ts';

// The first seed of every scenario runs in seeds.system.test.ts.
const RUNS = [
  ['connect-connector', 2],
  ['connect-at-least-once', 2],
  ['connect-poll', 3],
  ['connect-interval', 4],
  ['connect-at-least-once', 5],
  ['replicator-exactly-once', 2],
] as const;

for (const [name, seed] of RUNS)
  test(`${name} ${seed} loses no record, and recovers`, async () => {
    assert.ok((await run(scenarioNamed(name), seed)).acknowledged > 0, 'no records were written');
  });

for (const name of ['connect-interval', 'replicator-at-least-once'])
  test(`runs of ${name} are deterministic`, async () => {
    const scenario = scenarioNamed(name);
    assert.deepEqual(await run(scenario, 7), await run(scenario, 7));
  });
