/** Runs real test files through the runner's parts: a wrong verdict here would hide every other failure. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { runJob } from './job-process.ts';
import { Report } from './report.ts';

/** Runs the bodies as the files of one job. */
async function run(
  t: TestContext,
  bodies: readonly string[],
  { stop = new AbortController(), execArgv = [] as string[] } = {},
) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'the runner-')));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'suite'));
  const files = bodies.map((body, index) => {
    writeFileSync(join(root, `suite/${index}.test.ts`), `import { test } from 'node:test';\n${body}`);
    return `suite/${index}.test.ts`;
  });

  const job = { files, seed: 7 };
  const options = { root, logs: join(root, 'logs'), execArgv, isVerbose: false, signal: stop.signal };
  const result = await runJob(job, options);
  let printed = '';
  const write = (text: string): boolean => {
    printed += stripVTControlCharacters(text);
    return true;
  };
  const report = new Report({ root, flags: [], jobs: [job], output: { write } });
  report.finished(result);
  report.close();
  return { printed, hasLogs: existsSync(result.logs) };
}

test('prints a line for the package and the summary, and deletes the logs, if all tests pass', async (t) => {
  const { printed, hasLogs } = await run(t, ["test('a', () => console.log('noise'));", "test.skip('b');"]);
  assert.match(printed, /^✔ suite +[\d.]+ s +1 passed, 1 skipped\n\nℹ tests 2\nℹ suites 2\nℹ pass 1\nℹ fail 0\n/);
  assert.equal(hasLogs, false);
});

test('prints a failure with its file, seed and name before the summary, and keeps the logs', async (t) => {
  const failing = "test('b ($1)', (t) => t.test('c', () => { throw new Error('seed ' + process.env.SEED); }));";
  const { printed, hasLogs } = await run(t, ["test('a');", failing]);
  assert.match(printed, /\n✖ b \(\$1\) › c\n {2}Error: seed 7\n/);
  assert.match(printed, /Repeat: npm test -- suite\/1.test.ts --seed 7 --name "b \.\.1\."\n\nℹ tests 3\n/);
  assert.equal(hasLogs, true);
});

test('the hooks of a file apply only to its own tests, and have ended before the next file loads', async (t) => {
  const first = `const steps = (globalThis.steps = []);
    await new Promise(setImmediate);
    test.beforeEach(() => steps.push('before'));
    test.after(() => new Promise(setImmediate).then(() => steps.push('after')));
    test('a', () => steps.push('a'));`;
  const second = "steps.push('load'); test('b', (t) => t.assert.equal(steps.join(), 'before,a,after,load'));";
  assert.match((await run(t, [first, second])).printed, /^✔ suite .* 2 passed\n/);
});

test('all files run although their tests wait for timers that do not keep the process alive', async (t) => {
  const waiting = "test('a', () => new Promise((resolve) => setTimeout(resolve, 50).unref()));";
  assert.match((await run(t, [waiting, waiting, waiting])).printed, /^✔ suite .* 3 passed\n/);
});

for (const [what, body] of Object.entries({
  'cannot be loaded': "await import('./missing.ts');",
  'exits with code 0 during a test': "test('a', () => process.exit(0));",
  'has a hook that throws': "test('a'); test.after(() => { throw new Error('hook'); });",
  'is killed': "test('a', () => process.kill(process.pid, 'SIGKILL'));",
  'has a test that never settles': "test('a', () => new Promise(() => {}));",
  'throws after its tests': "test('a', () => void setTimeout(() => { throw new Error('late'); }, 1));",
})) {
  test(`a job fails if a file ${what}`, async (t) => {
    for (const bodies of [[body], ["test('first');", body]])
      assert.match(
        (await run(t, bodies, { execArgv: ['--test-timeout=200'] })).printed,
        /^✖ suite.*ℹ (fail|cancelled) [1-9]/s,
      );
  });
}

test('a job that is aborted fails with the reason', async (t) => {
  const stop = new AbortController();
  const running = run(t, ['setInterval(() => {}, 1000);'], { stop });
  stop.abort('SIGINT');
  assert.match((await running).printed, /ended with SIGINT.*ℹ fail 1/s);
});
