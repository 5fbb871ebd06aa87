/** Checks the workflow files, which cannot run outside GitHub. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { requireThirdParty, runProgram } from './harness.ts';

test('actionlint finds no fault in the workflows', async (t) => {
  const software = await requireThirdParty(t, 'actionlint');
  if (software === undefined) return;
  const cwd = join(import.meta.dirname, '../..');
  const { code, stdout, stderr } = await runProgram(software.actionlint, globSync('.github/workflows/*', { cwd }), {
    cwd,
  });
  assert.equal(code, 0, stdout + stderr);
});
