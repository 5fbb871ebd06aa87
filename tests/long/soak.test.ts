import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runProductionSoak } from '../system/durability/soak/production-soak.ts';
import { Soak } from '../system/durability/soak/soak.ts';

const SOAK_MS = 20 * 60_000;

test('clients process every record of a soak, and memory does not grow', { timeout: 2 * SOAK_MS }, async (t) => {
  assert.deepEqual(await Soak.run(SOAK_MS, (line) => t.diagnostic(line)), []);
});

test('the production soak finds the memory and the files that a node leaks', async (t) => {
  const findings = await runProductionSoak({ durationMs: 120_000, hasLeak: true, say: (line) => t.diagnostic(line) });
  for (const resource of ['heap MiB', 'buffer MiB', 'resident MiB', 'open files'])
    assert.match(findings.join('\n'), new RegExp(`node 1, ${resource}: .* does not level off`));
});
