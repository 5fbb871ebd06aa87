/**
 * Keeps the output of the programs that a test starts. A seed does not replay real processes, so their logs are the
 * only evidence of a failure. The runner names the directory, and deletes it if the test file passes.
 */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, copyFileSync } from 'node:fs';
import { join } from 'node:path';

const directory = process.env['SKARAB_TEST_LOGS'];

/** Copies what a program prints, which must be piped, to `NAME-PID.log`. */
export function keepOutput(name: string, child: ChildProcess): void {
  if (directory === undefined) return;
  const file = join(directory, `${name}-${child.pid}.log`);
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => appendFileSync(file, chunk));
}

/** Copies the file that a program prints to, when the program has exited. */
export function keepLogFile(name: string, child: ChildProcess, logFile: string): void {
  if (directory !== undefined)
    child.once('exit', () => copyFileSync(logFile, join(directory, `${name}-${child.pid}.log`)));
}
