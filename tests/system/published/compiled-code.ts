/**
 * The published library keeps its compiled code for later processes.
 */
import assert from 'node:assert/strict';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgram } from '../../interop/harness.ts';
import { createProject, type Tarballs } from './packed-packages.ts';

const PROGRAM = `
  const { startBroker } = require('@skarab/testing');
  startBroker({ topics: ['orders'] }).then((broker) => broker.close());`;

export async function testCompiledCode(t: TestContext, testing: Tarballs): Promise<void> {
  await t.test('later processes start from compiled code, unless it is damaged', async (t) => {
    const project = await createProject(t, testing, { 'start.cjs': PROGRAM });
    const directory = join(project, 'node_modules/@skarab/testing');
    const caches = async (): Promise<string[]> => (await readdir(directory)).filter((name) => name.includes('.cache'));
    const run = async (env: Record<string, string> = {}): Promise<void> => {
      const { code, stderr } = await runProgram(process.execPath, [join(project, 'start.cjs')], { env });
      assert.equal(code, 0, stderr);
    };
    await run({ NODE_DISABLE_COMPILE_CACHE: '1' });
    assert.deepEqual(await caches(), []);
    await run();
    const [cache, ...others] = await caches();
    assert.match(cache ?? '', /^bundle-\d+\.cache$/);
    assert.deepEqual(others, []);
    await run();
    await writeFile(join(directory, cache!), 'damaged');
    await run();
  });
}
