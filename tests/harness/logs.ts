/**
 * Keeps the output of the programs that a test starts. A seed does not replay real processes, so their logs are the
 * only evidence of a failure. The runner names the directory, and deletes it if the test file passes.
 *
 * If a program logs an uncaught error, the test fails, even if it expects the program to exit.
 */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const directory = process.env['SKARAB_TEST_LOGS'];
const UNCAUGHT = 'Uncaught error; the process';

/** Copies what a program prints, which must be piped, to `NAME-PID.log`. */
export function keepOutput(name: string, child: ChildProcess): void {
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => keep(name, child, chunk));
}

/** Copies the file that a program prints to, when the program has exited. */
export function keepLogFile(name: string, child: ChildProcess, logFile: string): void {
  if (directory !== undefined) child.once('exit', () => keep(name, child, readFileSync(logFile)));
}

/** Throws outside any call of the test, so that the test cannot catch the error. */
function keep(name: string, { pid }: ChildProcess, output: Buffer | string): void {
  if (directory !== undefined) appendFileSync(join(directory, `${name}-${pid}.log`), output);
  const position = output.indexOf(UNCAUGHT);
  if (position >= 0) throw new Error(`${name} has logged: ${output.slice(position, position + 4000)}`);
}
