/** Runs a job in a process, and collects its results. The job's logs are deleted unless it fails. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Job } from './jobs.ts';
import type { Counts, Failure, ResultLine } from './result-reporter.ts';
import { tierOf } from './tiers.ts';

export interface JobOptions {
  readonly root: string;
  /** Each job gets a directory in this one. */
  readonly logs: string;
  /** Options for Node. */
  readonly execArgv: readonly string[];
  /** Prints the name and output of each test instead of logging them. */
  readonly isVerbose: boolean;
  /** Kills the job. */
  readonly signal: AbortSignal;
}

export interface JobResult {
  readonly job: Job;
  readonly counts: Counts;
  readonly failures: readonly Failure[];
  readonly durationMs: number;
  /** The directory of the logs; it exists only after a failure. */
  readonly logs: string;
}

/** Only ends a file that hangs. It is far above what a file takes on an overloaded machine. */
const FILE_TIMEOUT_MS = 1_800_000;
const LOG_TAIL_LENGTH = 3000;
const NO_TESTS: Counts = { tests: 0, suites: 0, passed: 0, failed: 0, cancelled: 0, skipped: 0, todo: 0 };

export async function runJob(job: Job, options: JobOptions): Promise<JobResult> {
  const startMs = performance.now();
  mkdirSync(options.logs, { recursive: true });
  const logs = mkdtempSync(join(options.logs, `${basename(job.files[0]!, '.test.ts')}-`));
  const exit = await runProcess(job, logs, options);

  const read = (name: string): string => (existsSync(join(logs, name)) ? readFileSync(join(logs, name), 'utf8') : '');
  // A process that was killed may have left half a line.
  const lines = read('results.jsonl').split('\n').slice(0, -1);
  const results: ResultLine[] = lines.map((line) => JSON.parse(line));
  const failures = results.flatMap((result) => ('failure' in result ? [result.failure] : []));
  const reported = results.findLast((result) => 'counts' in result)?.counts;

  let counts = reported ?? NO_TESTS;
  // A process that exits early has not run all its tests, even if its code is 0.
  if (reported === undefined || (exit !== 'code 0' && failures.length === 0)) {
    const tail = read('output.log').slice(-LOG_TAIL_LENGTH);
    failures.push({ names: [], error: `The process ended with ${exit} outside a test.\n${tail}` });
  }
  if (failures.length === 0) rmSync(logs, { recursive: true, force: true });
  else if (counts.failed + counts.cancelled === 0)
    counts = { ...counts, tests: counts.tests + failures.length, failed: failures.length };
  return { job, counts, failures, durationMs: performance.now() - startMs, logs };
}

/** Resolves with how the process ended, such as `code 0`. */
async function runProcess({ files, seed }: Job, logs: string, options: JobOptions): Promise<string> {
  const args = [
    ...options.execArgv,
    `--import=${import.meta.resolve('./resolve-sources.ts')}`,
    '--test-reporter=spec',
    '--test-reporter-destination=stdout',
    `--test-reporter=${import.meta.resolve('./result-reporter.ts')}`,
    `--test-reporter-destination=${join(logs, 'results.jsonl')}`,
    ...(files.length > 1 ? [join(import.meta.dirname, 'batch.ts')] : []),
    ...files,
  ];
  const env = { ...process.env, SKARAB_TEST_LOGS: logs, ...(seed !== undefined && { SEED: String(seed) }) };
  const output = options.isVerbose ? 'inherit' : openSync(join(logs, 'output.log'), 'w');

  // In a process group of its own, the job can be killed together with the servers that it has started.
  const hasGroup = process.platform !== 'win32';
  const child = spawn(process.execPath, args, {
    cwd: options.root,
    env,
    stdio: ['ignore', output, output],
    detached: hasGroup,
  });
  if (output !== 'inherit') closeSync(output);

  let ending: string | undefined;
  const kill = (reason: string): void => {
    ending = reason;
    process.kill(hasGroup ? -child.pid! : child.pid!, 'SIGKILL');
  };
  const onAbort = (): void => kill(String(options.signal.reason));
  const timer = tierOf(files[0]!) === 'long' ? undefined : setTimeout(kill, FILE_TIMEOUT_MS, 'a timeout');
  options.signal.addEventListener('abort', onAbort);
  const [code, signal] = await once(child, 'exit');
  options.signal.removeEventListener('abort', onAbort);
  clearTimeout(timer);
  return ending ?? signal ?? `code ${code}`;
}
