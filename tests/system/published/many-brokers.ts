/**
 * Many brokers from the published package: side by side in the processes of a test run, and one after the other in a
 * single process.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { runProgram } from '../../interop/harness.ts';
import { createProject, type Tarballs } from './packed-packages.ts';

const FILES = 20;
const TEST = `
  import assert from 'node:assert/strict';
  import { test } from 'node:test';
  import { startBroker } from '@skarab/testing';
  import kafkajs from 'kafkajs';
  test('a record', async () => {
    const broker = await startBroker({ topics: ['orders'] });
    const producer = new kafkajs.Kafka({ brokers: [broker.bootstrapServers] }).producer();
    await producer.connect();
    const [result] = await producer.send({ topic: 'orders', messages: [{ value: 'one' }] });
    assert.equal(result.baseOffset, '0');
    await producer.disconnect();
    await broker.close();
  });`;

const ROUNDS = 50;
const MAX_GROWTH_MIB = 3;
/** Prints the growth of the heap over the second half of the rounds, and the number of open handles. */
const THOUSAND = `
  import { startBroker } from '@skarab/testing';
  const heap = async () => {
    await new Promise((resolve) => setTimeout(resolve, 500));
    gc();
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  let middle = 0;
  for (let round = 0; round < ${ROUNDS}; round++) {
    if (round === ${ROUNDS / 2}) middle = await heap();
    const brokers = await Promise.all(Array.from({ length: 20 }, () => startBroker({ topics: ['orders'] })));
    if (new Set(brokers.map(({ port }) => port)).size !== 20) throw new Error('two brokers have the same port');
    await Promise.all(brokers.map((broker) => broker.close()));
  }
  let grownMiB = (await heap()) - middle;
  // Timers may hold the last brokers for some seconds.
  for (let i = 0; i < 20 && grownMiB >= ${MAX_GROWTH_MIB}; i++) grownMiB = (await heap()) - middle;
  console.log(JSON.stringify({ grownMiB, open: process.getActiveResourcesInfo() }));`;

/** Runs twenty test files at once, each with a broker of its own. */
export async function testParallelFiles(t: TestContext, testing: Tarballs): Promise<void> {
  await t.test('twenty test files in parallel have a broker each', async (t) => {
    const names = Array.from({ length: FILES }, (_, i) => `${i}.test.mjs`);
    const files = Object.fromEntries(names.map((name) => [name, TEST]));
    const cwd = await createProject(t, { ...testing, kafkajs: '2.2.4' }, files);
    const args = ['--test', `--test-concurrency=${FILES}`, ...names];
    const { code, stdout, stderr } = await runProgram(process.execPath, args, {
      cwd,
      timeoutMs: 120_000,
      // Without it, `node --test` reports to this test run.
      env: { NODE_TEST_CONTEXT: undefined },
    });
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, new RegExp(`pass ${FILES}\\b`));
  });
}

/** Starts and closes a thousand brokers, twenty at a time; the process must then exit by itself. */
export async function testThousandBrokers(t: TestContext, testing: Tarballs): Promise<void> {
  await t.test('a thousand brokers in one process leave nothing behind', async (t) => {
    const cwd = await createProject(t, testing, { 'thousand.mjs': THOUSAND });
    const options = { cwd, timeoutMs: 240_000 };
    const { code, stdout, stderr } = await runProgram(process.execPath, ['--expose-gc', 'thousand.mjs'], options);
    assert.equal(code, 0, stdout + stderr);
    t.diagnostic(stdout.trim());
    const { grownMiB, open } = JSON.parse(stdout);
    assert.ok(grownMiB < MAX_GROWTH_MIB, stdout);
    assert.deepEqual(open, []);
  });
}
