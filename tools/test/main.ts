/**
 * `npm test`: runs the repository's tests with node:test, two files at a time, each in its own process.
 *
 * Usage: node tools/test/main.ts [--quick] [--name REGEX] [--list] [PATH…]
 *   PATH…    run only test files whose path, relative to the root, contains one of these
 *   --quick  skip tests that need a JVM or foreign software
 *   --name   run only tests whose name matches
 *   --list   print the files instead of running them
 *
 * The summary is printed last, after the details of failures. Exits with code 1 if a test failed or no file matched.
 */
import { globSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const TEST_TIMEOUT_MS = 120_000;
const FILE_TIMEOUT_MS = 900_000;
const CONCURRENCY = 2;

const patterns = [
  'packages/*/src/**/*.test.ts',
  'packages/*/test/**/*.test.ts',
  'tools/**/*.test.ts',
  'tests/interop/**/*.test.ts',
  'tests/system/durability/**/*.test.ts',
  'tests/system/fuzz/**/*.test.ts',
  'examples/**/*.test.ts',
];

export interface Selection {
  readonly quick: boolean;
  /** Parts of paths relative to the root; all files match if this is empty. */
  readonly filters: readonly string[];
}

/** Returns the selected test files, quick ones first so that their failures show early. */
export function selectFiles(root: string, { quick, filters }: Selection): string[] {
  const isSlow = (path: string): boolean => path.endsWith('.jvm.test.ts') || /^(foreign|durability|fuzz)\//.test(path);
  const wanted = filters.map((filter) => filter.replace(/^\.\//, '').replace(/\/$/, ''));
  const all = globSync(patterns, { cwd: root, exclude: ['**/node_modules/**'] }).map((path) =>
    path.replaceAll('\\', '/'),
  );
  return all
    .filter((path) => !(quick && isSlow(path)) && (wanted.length === 0 || wanted.some((part) => path.includes(part))))
    .sort((a, b) => Number(isSlow(a)) - Number(isSlow(b)) || (a < b ? -1 : 1));
}

interface Counts {
  readonly tests: number;
  readonly suites: number;
  readonly passed: number;
  readonly failed: number;
  readonly cancelled: number;
  readonly skipped: number;
  readonly todo: number;
}

/** Returns the summary lines that node:test's reporter prints after a successful run. */
function summaryLines(counts: Counts, durationMs: number): string {
  const { tests, suites, passed, failed, cancelled, skipped, todo } = counts;
  const rows = { tests, suites, pass: passed, fail: failed, cancelled, skipped, todo, duration_ms: durationMs };
  return Object.entries(rows)
    .map(([name, value]) => `ℹ ${name} ${value}\n`)
    .join('');
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    options: { quick: { type: 'boolean' }, list: { type: 'boolean' }, name: { type: 'string' } },
    allowPositionals: true,
  });
  const root = resolve(dirname(fileURLToPath(import.meta.url)), '../..');
  const files = selectFiles(root, { quick: values.quick === true, filters: positionals });
  if (values.list === true || files.length === 0) {
    for (const file of files) console.log(file);
    if (files.length === 0) {
      console.error('no test file matches');
      process.exitCode = 1;
    }
    return;
  }
  await runFiles(root, files, values.name);
}

/** Makes test processes and their nodes overwrite released request buffers, so that a read after the release fails. */
process.env['SKARAB_OVERWRITE_RELEASED'] ??= '1';

async function runFiles(root: string, files: readonly string[], name: string | undefined): Promise<void> {
  // Tests that measure time allow for the others.
  if (files.length > 1) process.env['SKARAB_TESTS_SHARE_PROCESSORS'] = '1';
  // Saves each process up to a second of stripping types and compiling.
  process.env['NODE_COMPILE_CACHE'] ??= join(root, 'node_modules/.cache/compiled-tests');
  let closing: { counts: Counts; durationMs: number } | undefined;
  let failures = 0;
  const events = run({
    cwd: root,
    files: files.map((file) => join(root, file)),
    concurrency: CONCURRENCY,
    timeout: FILE_TIMEOUT_MS,
    execArgv: [`--test-timeout=${TEST_TIMEOUT_MS}`],
    ...(name === undefined ? {} : { testNamePatterns: new RegExp(name) }),
  });
  events.on('test:fail', ({ todo }) => {
    if (todo === undefined || todo === false) failures++;
  });
  events.on('test:summary', ({ file, counts, duration_ms: durationMs }) => {
    if (file === undefined) closing = { counts: counts as unknown as Counts, durationMs };
  });
  for await (const text of events.compose(spec)) process.stdout.write(text as string);
  if (failures === 0) return;
  process.exitCode = 1;
  if (closing !== undefined) process.stdout.write(`\n${summaryLines(closing.counts, closing.durationMs)}`);
}

if (import.meta.main) await main();
