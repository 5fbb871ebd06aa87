/** `npm test`, and the other commands that run tests. Exits with code 1 if a test failed or no file matched. */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { affectedTests, changedFiles, readDependencies, recentCommits } from './changes.ts';
import { readDurations, saveDurations } from './durations.ts';
import { gateFiles } from './gate.ts';
import { type JobResult, runJob } from './job-process.ts';
import { exploringJobs, type Job, planJobs } from './jobs.ts';
import { Passes } from './passes.ts';
import { Report } from './report.ts';
import { requirementsFinder, runsOn } from './requirements.ts';
import { selectFiles, testFiles, tierOf, weightOf } from './tiers.ts';

const USAGE = `Usage: npm test -- [OPTION…] [PATH…]
       npm run test:system|test:gate|test:full|test:explore -- [OPTION…] [PATH…]

  PATH…             runs only the files whose path contains one of these; npm test finds them in any tier
  --name REGEX      runs only the tests whose name matches
  --seed N          replaces the fixed seed
  --changed         runs only the files that uncommitted changes can affect
  --verbose         prints every test and its output, one file after the other; the default for a single file
  --watch           runs a file again when it or one of its imports changes
  --coverage        prints which lines of the packages have run
  --record          asks JVM Kafka, and renews the recordings of the selected files
  --full            also runs the cases that only test:full runs, and checks recordings with JVM Kafka
  --timed           also checks limits on wall time, one file after the other; needs a quiet machine
  --resume          test:full leaves out the files that have passed on this commit
  --minutes N       test:explore starts no new run after this time; the default is 10
  --jobs N          the number of processes at a time
  --save-durations  writes the durations of the files that passed to tools/test/durations.json
  --list            prints the files instead of running them`;

/** Only ends a test that hangs. It is far above what a test takes on an overloaded machine. */
const TEST_TIMEOUT_MS = 600_000;
const LONG_TEST_TIMEOUT_MS = 7_200_000;

const root = resolve(import.meta.dirname, '../..');
const requirementsOf = requirementsFinder(root);
const durations = readDurations();
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const flag = { type: 'boolean', default: false } as const;
const { values: options, positionals: filters } = parseArgs({
  options: {
    plan: { type: 'string', default: 'quick' },
    name: { type: 'string' },
    seed: { type: 'string' },
    minutes: { type: 'string', default: '10' },
    jobs: { type: 'string' },
    changed: flag,
    verbose: flag,
    watch: flag,
    coverage: flag,
    record: flag,
    full: flag,
    timed: flag,
    resume: flag,
    'save-durations': flag,
    list: flag,
    help: flag,
  },
  allowPositionals: true,
});
const isFull = options.full || options.plan === 'full';
const isFullAsScripted = isFull && options.plan !== 'explore' && !(options.name ?? options.seed ?? process.env['SEED']);
const passes = isFullAsScripted ? new Passes(root, options.timed) : undefined;

/** The files of each command of package.json. */
const PLANS: Readonly<Record<string, (all: readonly string[]) => readonly string[]>> = {
  quick: (all) => all.filter((file) => tierOf(file) === 'quick'),
  system: (all) => all.filter((file) => tierOf(file) === 'system'),
  gate: (all) => gateFiles(all, { commits: recentCommits(root), durations, requirementsOf }),
  full: (all) => all,
  explore: (all) => all.filter((file) => tierOf(file) !== 'long' && requirementsOf(file).isSeeded),
};

async function main(): Promise<void> {
  if (options.help) return console.log(USAGE);
  const plan = PLANS[options.plan];
  if (plan === undefined || ![options.minutes, options.jobs ?? 1].every((text) => Number(text) > 0)) return fail(USAGE);
  if (options.resume && passes === undefined) return fail('--resume needs test:full, without --name and --seed.');

  const all = testFiles(root);
  let files = selectFiles(plan(all), filters, options.plan === 'quick' ? all : []);
  if (files.length === 0) return fail('No test file matches.');
  if (options.changed) files = affectedTests(files, changedFiles(root, 'HEAD'), readDependencies(root));
  if (files.length === 0) return console.log('No change affects a test.');
  const unsupported = files.filter((file) => !runsOn(process.platform, read(file)));
  for (const file of unsupported) console.error(`${file} is skipped, because it needs another platform.`);
  files = files.filter((file) => !unsupported.includes(file));
  if (options.resume) {
    files = [...new Set(files).difference(passes!.read())];
    console.error(passes!.summary(all.length));
    if (files.length === 0) return;
  }
  if (options.list) return console.log(files.join('\n'));

  if (!['quick', 'system'].includes(options.plan) && !install(files) && process.env['CI'] === 'true')
    return fail('The software for the tests could not be installed.');
  setEnvironment();
  if (options.watch || options.coverage) return runWithNode(files);

  const results = await run(files);
  if (passes !== undefined) console.log(passes.summary(all.length));
  if (options['save-durations']) saveDurations(root, measuredDurations(results));
}

function fail(message: string): void {
  console.error(message);
  process.exitCode = 1;
}

/** Installs the third-party software that the files need. Returns false if some of it is missing afterwards. */
function install(files: readonly string[]): boolean {
  if (!isFull && files.every((file) => tierOf(file) === 'quick')) return true;
  const software = new Set(files.flatMap((file) => requirementsOf(file).software));
  const names = ['kafka', ...(isFull ? ['streams-driver'] : []), ...software];
  return spawnSync(join(root, 'tests/interop/install'), names, { stdio: ['ignore', 'ignore', 'inherit'] }).status === 0;
}

function setEnvironment(): void {
  const { env } = process;
  // Nodes use threads from four cores on. With a fixed number, tests take the same paths on every machine.
  env['SKARAB_CORES'] ??= '2';
  // Test processes and their nodes overwrite released request buffers, so that a read after the release fails.
  env['SKARAB_OVERWRITE_RELEASED'] ??= '1';
  // Saves each process up to a second of stripping types and compiling. Code from this cache has no exact coverage.
  if (!options.coverage) env['NODE_COMPILE_CACHE'] ??= join(root, 'node_modules/.cache/compiled-tests');

  if (isFull) env['SKARAB_TEST_FULL'] = '1';
  if (options.timed) env['SKARAB_TEST_TIMED'] = '1';
  if (options.record) env['SKARAB_RECORD'] = '1';
  if (options.seed !== undefined) env['SEED'] = options.seed;
}

function nodeOptions(files: readonly string[]): string[] {
  const name = options.name === undefined ? [] : [`--test-name-pattern=${options.name}`];
  const timeoutMs = files.some((file) => tierOf(file) === 'long') ? LONG_TEST_TIMEOUT_MS : TEST_TIMEOUT_MS;
  return [`--test-timeout=${timeoutMs}`, ...name];
}

/** Watching and coverage need Node's own runner. */
function runWithNode(files: readonly string[]): void {
  const coverage = [
    '--experimental-test-coverage',
    '--test-coverage-include=packages/*/*/src/**',
    '--test-coverage-exclude=**/*.test.ts',
    '--test-coverage-exclude=**/generated/**',
  ];
  const args = ['--test', ...nodeOptions(files), ...(options.watch ? ['--watch'] : coverage), ...files];
  process.exitCode = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' }).status ?? 1;
}

async function run(files: readonly string[]): Promise<JobResult[]> {
  const isExploring = options.plan === 'explore';
  const isVerbose = options.verbose || (files.length === 1 && !isExploring);
  const mayShare = (file: string): boolean => !options['save-durations'] && !requirementsOf(file).needsOwnProcess;
  const jobs = isExploring ? undefined : planJobs(files, durations, mayShare);
  const flags = [
    isFull && '--full',
    options.timed && '--timed',
    process.env['SEED'] && !isExploring && `--seed ${process.env['SEED']}`,
  ];

  const report = new Report({
    root,
    jobs,
    flags: flags.filter((one) => typeof one === 'string'),
    output: process.stdout,
  });
  const progress = isVerbose
    ? undefined
    : setInterval(() => report.showProgress(), process.stdout.isTTY ? 500 : 60_000);

  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort(signal));
  const jobOptions = { root, logs: join(root, '.cache/test-logs'), isVerbose };
  const runAll = async (queue: IterableIterator<Job>, concurrency: number): Promise<void> => {
    const work = async (): Promise<void> => {
      for (const job of queue) {
        if (stop.signal.aborted) return;
        report.started(job);
        const execArgv = nodeOptions(job.files);
        const result = await runJob(job, { ...jobOptions, execArgv, signal: AbortSignal.any([stop.signal]) });
        report.finished(result);
        // With CI=true, missing software fails a test instead of skipping it.
        passes?.record(result, process.env['CI'] === 'true');
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
  };

  // Tests often wait, so spare processes keep the cores busy.
  const concurrency = (spare: number): number =>
    isVerbose || options.timed ? 1 : Number(options.jobs ?? availableParallelism() + spare);

  if (jobs === undefined) {
    const endMs = performance.now() + Number(options.minutes) * 60_000;
    await runAll(
      exploringJobs(
        files,
        () => randomInt(1e9),
        () => performance.now() > endMs,
      ),
      concurrency(1),
    );
  } else {
    const { light = [], heavy = [], exclusive = [] } = Object.groupBy(jobs, (job) => weightOf(job.files[0]!));
    await runAll(light.values(), concurrency(3));
    await runAll(heavy.values(), concurrency(1));
    await runAll(exclusive.values(), 1);
  }

  clearInterval(progress);
  report.close();
  if (stop.signal.aborted || report.results.some(({ failures }) => failures.length > 0)) process.exitCode = 1;
  return report.results;
}

function measuredDurations(results: readonly JobResult[]): Record<string, number> {
  const complete = results.filter(({ failures }) => failures.length === 0);
  return Object.fromEntries(complete.map(({ job, durationMs }) => [job.files[0]!, Math.ceil(durationMs / 1000)]));
}

await main();
