/**
 * Runs a client in another language as a separate program.
 *
 * Its arguments are BOOTSTRAP TOPIC PARTITION COUNT, with the first partition and their number. It produces until its
 * standard input ends, waits for its pending records, and exits with code 0. It prints lines:
 *
 *   acked PARTITION NUMBER OFFSET    a record is acknowledged
 *   failed PARTITION NUMBER ERROR    the client has given up a record
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Client, WriterTask } from './writer.ts';

/** The arguments of the task are appended to `args`. */
export interface Program {
  readonly file: string;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

const MAX_ERROR_LENGTH = 2000;

/**
 * Returns a client that runs the program. The program is killed when the task is abandoned, and when this process
 * exits.
 */
export function programClient(name: string, program: Program): Client {
  return { name, write: (task) => write(program, task) };
}

async function write({ file, args = [], env = {} }: Program, task: WriterTask): Promise<void> {
  const { bootstrapServers, topic, partitions, stopped, abandoned, onGivenUp } = task;
  const own = [bootstrapServers, topic, String(partitions[0]), String(partitions.length)];
  const child = spawn(file, [...args, ...own], { env: { ...process.env, ...env }, stdio: 'pipe' });

  const kill = (): void => {
    child.kill('SIGKILL');
  };

  const stop = (): void => {
    child.stdin.end();
  };

  // The program may have exited before its standard input is closed.
  child.stdin.on('error', () => {});
  stopped.addEventListener('abort', stop);
  abandoned.addEventListener('abort', kill);
  process.once('exit', kill);

  let errorOutput = '';
  child.stderr.on('data', (chunk: Buffer) => {
    errorOutput = (errorOutput + chunk.toString()).slice(-MAX_ERROR_LENGTH);
  });
  createInterface({ input: child.stdout }).on('line', (line) => onLine(line, task));

  try {
    const [code, signal] = await once(child, 'close');
    if (code !== 0) onGivenUp(`exited with ${signal ?? `code ${code}`}: ${errorOutput}`);
    else if (!stopped.aborted) onGivenUp(`exited too early: ${errorOutput}`);
  } finally {
    stopped.removeEventListener('abort', stop);
    abandoned.removeEventListener('abort', kill);
    process.off('exit', kill);
  }
}

/** Treats every other line as a failure. */
function onLine(line: string, { onAcknowledged, onGivenUp }: WriterTask): void {
  const [, partition, number, offset] = /^acked (\d+) (\d+) (\d+)$/.exec(line) ?? [];
  if (offset === undefined) onGivenUp(line);
  else onAcknowledged({ partition: Number(partition), number: Number(number), count: 1, offset: Number(offset) });
}
