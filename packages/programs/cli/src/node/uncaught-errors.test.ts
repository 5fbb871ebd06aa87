import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** Runs `code` in a process that watches for uncaught errors, and returns the lines it prints. */
async function printedBy(code: string, kind = 'service'): Promise<string[]> {
  const program = `
    import { AssertionError, silentLogger } from '@skarab/base';
    import { handleUncaughtErrors } from './uncaught-errors.ts';
    const logger = { ...silentLogger, error: ({ error }, text) => console.log(text, error.split('\\n')[0]) };
    const faults = handleUncaughtErrors(logger, '${kind}');
    faults.fatal.then((fault) => console.log('fatal', fault.message));
    ${code}
    setTimeout(() => console.log('alive'), 50);`;
  const args = ['--no-warnings', '--input-type=module', '--eval', program];
  const cwd = fileURLToPath(new URL('.', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd });
  return stdout.trimEnd().split('\n');
}

test('treats every uncaught error of a node as fatal', async () => {
  const printed = await printedBy(`setTimeout(() => { throw new Error('a timer'); }, 0);`, 'node');
  assert.deepEqual(printed, ['Uncaught error; the process exits. Error: a timer', 'fatal a timer', 'alive']);
});

test('logs uncaught errors and keeps a service running', async () => {
  const printed = await printedBy(`
    Promise.reject(new Error('a promise'));
    setTimeout(() => { throw new Error('a timer'); }, 0);`);
  const text = 'Uncaught error; the process keeps running. Error:';
  assert.deepEqual(printed, [`${text} a promise`, `${text} a timer`, 'alive']);
});

test('treats a broken invariant and a closed standard output as fatal', async () => {
  assert.ok((await printedBy(`Promise.reject(new AssertionError('broken'));`)).includes('fatal broken'));
  const gone = `Object.assign(new Error('gone'), { code: 'EPIPE', syscall: 'write' })`;
  assert.deepEqual(await printedBy(`setTimeout(() => { throw ${gone}; }, 0);`), ['fatal gone', 'alive']);
});
