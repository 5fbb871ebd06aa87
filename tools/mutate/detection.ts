/** Breaks a rule and runs its test. Files stay unchanged: the test loads the broken source from memory. */
import { spawn } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { breakRule, parseRules, type Rule } from './rules.ts';

const TEST_TIMEOUT_MS = 240_000;
const FILE_TIMEOUT_MS = 900_000;
const root = resolve(import.meta.dirname, '../..');
const loader = pathToFileURL(join(import.meta.dirname, 'load-broken.ts')).href;

/** A test has timed out. A slow machine causes that as well as a broken rule. */
export class InconclusiveError extends Error {}

/**
 * Returns the first failing test of a file, or null. `broken` replaces a module.
 *
 * @throws InconclusiveError after a timeout.
 * @throws Error if the process fails outside a test.
 */
async function findFailure(
  test: string,
  broken: { readonly url: string; readonly source: string } | null,
): Promise<string | null> {
  const options = ['--import', loader, '--test-reporter=tap', `--test-timeout=${TEST_TIMEOUT_MS}`];
  const child = spawn(process.execPath, [...options, resolve(root, test)], {
    cwd: root,
    env: {
      ...process.env,
      SKARAB_OVERWRITE_RELEASED: '1',
      SKARAB_TEST_FULL: '',
      SKARAB_BROKEN_MODULE: JSON.stringify(broken),
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: FILE_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });

  const ended = new Promise<number | null>((done) => child.once('close', done));
  let errors = '';
  child.stderr.on('data', (piece) => {
    errors += piece;
  });

  let name: string | undefined;
  for await (const line of createInterface(child.stdout)) {
    name = /^\s*not ok \d+ - (.*)/.exec(line)?.[1] ?? name;
    const failureType = /^\s*failureType: '(\w+)'/.exec(line)?.[1];
    // The parent of a cancelled test reports the reason.
    if (name === undefined || failureType === undefined || failureType === 'cancelledByParent') continue;
    // One failure is enough.
    child.kill('SIGKILL');
    if (failureType === 'testTimeoutFailure') throw new InconclusiveError(`"${name}" has timed out`);
    return name;
  }

  const code = await ended;
  if (child.killed) throw new InconclusiveError(`${test} has timed out`);
  if (name !== undefined) return name;
  if (code !== 0) throw new Error(`${test} exited with ${code ?? 'a signal'}: ${errors}`);
  return null;
}

/** The first failing test of each file when no rule is broken. */
const baselineFailures = new Map<string, Promise<string | null>>();

/**
 * Returns the test that fails when a rule is broken, or null.
 *
 * @throws Error if the rule cannot be broken or its tests fail anyway.
 */
export async function findDetectingTest(rule: Rule): Promise<string | null> {
  const { file, test } = rule;
  const path = realpathSync(resolve(root, file));
  const source = breakRule(readFileSync(path, 'utf8'), rule);
  const detectedBy = await findFailure(test, { url: pathToFileURL(path).href, source });
  if (detectedBy === null) return null;
  if (!baselineFailures.has(test)) baselineFailures.set(test, findFailure(test, null));
  const before = await baselineFailures.get(test)!;
  if (before !== null) throw new Error(`${test} fails even if the rule is not broken: ${before}`);
  return detectedBy;
}

export function readRules(): Rule[] {
  return parseRules(readFileSync(join(import.meta.dirname, 'rules.txt'), 'utf8'));
}
