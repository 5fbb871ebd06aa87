import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Soak } from '../system/durability/soak/soak.ts';

const SOAK_MS = 20 * 60_000;

test('clients process every record of a soak, and memory does not grow', { timeout: 2 * SOAK_MS }, async (t) => {
  assert.deepEqual(await Soak.run(SOAK_MS, (line) => t.diagnostic(line)), []);
});
