/**
 * Runs the tests in `runners/` with every supported version of Node, test runner, module system and client.
 */
import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgram, scratchDirectory } from '../../interop/harness.ts';
import { install, nodePackage, root, type Tarballs } from './packed-packages.ts';

/** By the name of their package in the project. @platformatic/kafka needs 22.22. */
const NODE_VERSIONS: Readonly<Record<string, string>> = { node22: '22.22.0', node24: '24.24.0', node26: '26.10.0' };

interface Runner {
  readonly name: string;
  readonly args: readonly string[];
  readonly passed: RegExp;
}

const jest = ['--disable-warning=ExperimentalWarning', 'node_modules/jest/bin/jest.js', '--testMatch'];
const vitest = ['node_modules/vitest/vitest.mjs', 'run', 'vitest.spec.mjs', '--pool'];
const RUNNERS: readonly Runner[] = [
  { name: 'node:test', args: ['--test', 'node-test.test.mjs', 'node-test.test.cjs'], passed: /pass 4/ },
  { name: 'Vitest with forks', args: [...vitest, 'forks'], passed: /Tests\s+4 passed/ },
  { name: 'Vitest with threads', args: [...vitest, 'threads'], passed: /Tests\s+4 passed/ },
  { name: 'Vitest with vmThreads', args: [...vitest, 'vmThreads'], passed: /Tests\s+4 passed/ },
  { name: 'Jest', args: [...jest, '**/jest.spec.cjs'], passed: /Tests:\s+1 passed/ },
  {
    name: 'Jest with ECMAScript modules',
    args: ['--experimental-vm-modules', ...jest, '**/jest.spec.mjs'],
    passed: /Tests:\s+2 passed/,
  },
];

export async function testRunners(t: TestContext, testing: Tarballs): Promise<void> {
  const project = join(await scratchDirectory(t), 'runners');
  await cp(join(root, 'tests/system/published/runners'), project, { recursive: true });
  const nodes = Object.entries(NODE_VERSIONS).map(([name, version]) => [name, `npm:${nodePackage}@${version}`]);
  await install(project, { ...testing, ...Object.fromEntries(nodes) });

  for (const [name, version] of Object.entries(NODE_VERSIONS)) {
    const bin = join(project, 'node_modules', name, 'bin');
    // Without it, `node --test` reports to this test run.
    const context = { NODE_TEST_CONTEXT: undefined };
    const env = { ...context, PATH: `${bin}${delimiter}${process.env['PATH']}`, NO_COLOR: '1', FORCE_COLOR: '0' };

    for (const runner of RUNNERS) {
      await t.test(`${runner.name} with Node ${version}`, async () => {
        const options = { cwd: project, timeoutMs: 60_000, env };
        const { code, stdout, stderr } = await runProgram(join(bin, 'node'), runner.args, options);
        assert.equal(code, 0, stdout + stderr);
        assert.match(stdout + stderr, runner.passed);
      });
    }
  }
}
