/** What a run prints: progress and a line for each package, then each failure with its command, then the summary. */
import { relative } from 'node:path';
import { styleText } from 'node:util';
import type { JobResult } from './job-process.ts';
import type { Job } from './jobs.ts';
import { COUNTS, type Counts, type Failure } from './result-reporter.ts';
import { groupOf } from './tiers.ts';

export interface ReportOptions {
  readonly root: string;
  /** The options of this run that a command needs in order to repeat a failure. */
  readonly flags: readonly string[];
  /** The jobs of the run. Undefined if they are not known in advance; then each job gets a line. */
  readonly jobs: readonly Job[] | undefined;
  readonly output: Pick<NodeJS.WriteStream, 'write'> & { readonly isTTY?: boolean; readonly columns?: number };
}

const MAX_ERROR_LINES = 60;
const ERASE_LINE = '\r\x1b[K';

export class Report {
  readonly results: JobResult[] = [];
  readonly #options: ReportOptions;
  readonly #running = new Set<Job>();
  readonly #startMs = performance.now();

  constructor(options: ReportOptions) {
    this.#options = options;
  }

  started(job: Job): void {
    this.#running.add(job);
  }

  /** Prints the line of the job's package if this was its last job. */
  finished(result: JobResult): void {
    const { job } = result;
    this.#running.delete(job);
    this.results.push(result);

    const { jobs } = this.#options;
    const group = groupOf(job.files[0]!);
    const isInGroup = ({ files }: Job): boolean => groupOf(files[0]!) === group;
    const done = this.results.filter((one) => isInGroup(one.job));
    if (jobs === undefined) this.#print(resultLine(`${job.files} --seed ${job.seed}`, [result]));
    else if (done.length === jobs.filter(isInGroup).length) this.#print(resultLine(group, done));
  }

  /** Prints how far the run is and what is running. On a terminal, the next output replaces this line. */
  showProgress(): void {
    const { jobs, output } = this.#options;
    const done = `${this.results.length}${jobs === undefined ? '' : ` of ${jobs.length}`}`;
    const running = Array.from(this.#running, ({ files }) => files[0]!.split('/').slice(-2).join('/')).join(', ');
    const line = `… ${done} jobs in ${Math.round((performance.now() - this.#startMs) / 1000)} s; running ${running}`;
    output.write(output.isTTY ? ERASE_LINE + line.slice(0, (output.columns || 80) - 1) : `${line}\n`);
  }

  /** Prints the failures, and then the summary as node:test prints it. */
  close(): void {
    for (const result of this.results)
      for (const failure of result.failures) this.#print(`\n${this.#describe(failure, result)}`);

    const { tests, suites, passed, failed, cancelled, skipped, todo } = sum(this.results);
    const durationMs = Math.round(performance.now() - this.#startMs);
    const rows = { tests, suites, pass: passed, fail: failed, cancelled, skipped, todo, duration_ms: durationMs };
    this.#print(['', ...Object.entries(rows).map(([name, value]) => `ℹ ${name} ${value}`)].join('\n'));
  }

  #describe({ names, file, error }: Failure, { job, logs }: JobResult): string {
    const { root, flags } = this.#options;
    const files = file === undefined ? job.files : [file];
    const command = ['npm test --', ...files, ...flags];
    if (job.seed !== undefined) command.push(`--seed ${job.seed}`);
    // A dot stands for each character that a regular expression or any shell treats as special.
    if (names[0] !== undefined) command.push(`--name "${names[0].replace(/[^\w ,:=/'-]/g, '.')}"`);

    const lines = error.split('\n').filter((line) => !/^\s+at .*\(?node:[\w/:]+\)?$/.test(line));
    if (lines.length > MAX_ERROR_LINES) lines.splice(MAX_ERROR_LINES, lines.length, '…');
    const details = [...lines, `Logs:   ${relative(root, logs)}`, `Repeat: ${command.join(' ')}`];
    return [styleText('red', `✖ ${names.join(' › ') || files.join(' ')}`), ...details.map((line) => `  ${line}`)].join(
      '\n',
    );
  }

  #print(text: string): void {
    const { output } = this.#options;
    output.write(`${output.isTTY ? ERASE_LINE : ''}${text}\n`);
  }
}

function resultLine(name: string, results: readonly JobResult[]): string {
  const { passed, failed, cancelled, skipped } = sum(results);
  const seconds = results.reduce((total, { durationMs }) => total + durationMs, 0) / 1000;
  const others = Object.entries({ failed, cancelled, skipped }).filter(([, count]) => count > 0);
  const counts = [`${String(passed).padStart(4)} passed`, ...others.map(([what, count]) => `${count} ${what}`)];
  const mark = failed + cancelled > 0 ? styleText('red', '✖') : styleText('green', '✔');
  return `${mark} ${name.padEnd(36)} ${seconds.toFixed(1).padStart(6)} s  ${counts.join(', ')}`;
}

function sum(results: readonly JobResult[]): Counts {
  const totals = COUNTS.map((name) => [name, results.reduce((total, { counts }) => total + counts[name], 0)]);
  return Object.fromEntries(totals);
}
