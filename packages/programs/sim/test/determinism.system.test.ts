/**
 * The same seed must always give the same run.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, scenarioNamed } from '../src/index.ts';

test('the same seed gives the same run, and another seed a different one', async () => {
  const steady = scenarioNamed('steady');
  const first = await run(steady, 5);
  assert.deepEqual(await run(steady, 5), first);
  assert.notEqual((await run(steady, 6)).traceHash, first.traceHash);
  assert.ok(first.acknowledged > 100, 'too few records');
});

for (const [what, name] of [
  ['transactions', 'bank'],
  ['transactions of version 0', 'bank-version-0'],
  ['share groups', 'share'],
  ['compaction, retention and long turns', 'log-cleanup'],
] as const)
  test(`runs with ${what} are deterministic`, async () => {
    const scenario = scenarioNamed(name);
    assert.deepEqual(await run(scenario, 5), await run(scenario, 5));
  });
