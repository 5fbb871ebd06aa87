/** Runs the recipes of docs/testing with the packed packages. */
import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgram, scratchDirectory } from '../../interop/harness.ts';
import { install, root, select, type Tarballs } from './packed-packages.ts';

/** What the test runner of each recipe prints. */
const RECIPES: Readonly<Record<string, RegExp>> = {
  'node-test': /pass 1\n/,
  vitest: /Tests\s+1 passed/,
  jest: /Tests:\s+1 passed/,
  playwright: /1 passed/,
  nestjs: /Tests\s+2 passed/,
  testcontainers: /pass 1\n/,
};

export async function testRecipes(t: TestContext, tarballs: Tarballs): Promise<void> {
  for (const [name, passed] of Object.entries(RECIPES)) {
    await t.test(`recipe: ${name}`, async (t) => {
      const project = join(await scratchDirectory(t), name);
      await cp(join(root, 'examples/recipes', name), project, { recursive: true });
      const { devDependencies } = JSON.parse(await readFile(join(project, 'package.json'), 'utf8'));
      await install(project, select(tarballs, ...Object.keys(devDependencies)));
      // Without NODE_TEST_CONTEXT, `node --test` reports to its own output instead of this test run.
      const env = { NODE_TEST_CONTEXT: undefined, NO_COLOR: '1', FORCE_COLOR: '0' };
      const { code, stdout, stderr } = await runProgram('npm', ['test'], { cwd: project, timeoutMs: 120_000, env });
      assert.equal(code, 0, stdout + stderr);
      assert.match(stdout + stderr, passed);
    });
  }
}
