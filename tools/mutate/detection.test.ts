import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { findDetectingTest, InconclusiveError } from './detection.ts';

/** Breaks a rule in a file that is its own test. */
async function detect(added: string): Promise<string | null> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'mutate-'));
  const file = join(directory.path, 'a.mts');
  writeFileSync(file, "import { test } from 'node:test';\ntest('a', () => {});");
  return await findDetectingTest({ rule: 'a rule', file, test: file, removed: ['() => {}'], added });
}

test('a failed assertion detects a broken rule, but a timeout is inconclusive', async () => {
  assert.equal(await detect('(t) => t.assert.fail()'), 'a');
  await assert.rejects(detect('{ timeout: 1 }, () => new Promise(() => setInterval(() => {}, 9))'), InconclusiveError);
});
