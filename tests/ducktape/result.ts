/** The result of a system test. It is written last, so a test that was interrupted has none, and runs again. */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Result {
  /** Undefined if the test passed. */
  readonly failure: string | undefined;
  readonly seconds: number;
  readonly commit: string;
  readonly timeoutFactor: number;
  /** The machine's load average at the end of the test. */
  readonly load: number;
}

interface DucktapeReport {
  readonly results: readonly { readonly test_status: string; readonly summary: string }[];
}

export function readResult(directory: string): Result | undefined {
  const file = join(directory, 'result.json');
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

export function writeResult(directory: string, result: Result): void {
  writeFileSync(join(directory, 'result.json'), `${JSON.stringify(result)}\n`);
}

/**
 * Says why a test failed: a node logged an uncaught error, which no assertion may have noticed, or ducktape's reason.
 */
export function findFailure(directory: string): string | undefined {
  for (const log of globSync('node*.log', { cwd: directory })) {
    const line = /^.*uncaught error.*/im.exec(readFileSync(join(directory, log), 'utf8'));
    if (line) return `${log}: ${line[0].slice(0, 300)}`;
  }

  const [report] = globSync('*/report.json', { cwd: directory });
  const result = report && (JSON.parse(readFileSync(join(directory, report), 'utf8')) as DucktapeReport).results[0];
  if (!result) return 'ducktape did not run the test; see output.log.';
  if (result.test_status === 'PASS') return undefined;
  return `${result.test_status}: ${result.summary.split('\n')[0]!.slice(0, 300)}`;
}

/** Formats the results as a Markdown table. */
export function formatResults(directory: string, tests: readonly { readonly name: string }[]): string {
  const titles = ['Test', 'Result', 'Commit', 'Seconds', 'Timeout factor', 'Load'];
  const rows = tests.map(({ name }) => {
    const result = readResult(join(directory, name));
    if (!result) return [name, 'not run', '', '', '', ''];
    const { failure, commit, seconds, timeoutFactor, load } = result;
    return [name, failure ? '**failed**' : 'passed', commit, seconds, timeoutFactor, load];
  });
  return [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
