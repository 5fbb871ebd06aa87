/**
 * Runs external programs and writes their properties files.
 */
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { basename } from 'node:path';

export interface ToolResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly input?: string | Uint8Array;
  /** Default: 60 s. */
  readonly timeoutMs?: number;
  /** Added to the environment of this process; undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Default: that of this process. */
  readonly cwd?: string;
}

/**
 * Runs a program and resolves with its output and exit code.
 *
 * @throws Error if it times out or cannot be started.
 */
export function runProgram(program: string, args: readonly string[], options: RunOptions): Promise<ToolResult> {
  const { input = '', timeoutMs = 60_000, env = {}, cwd = process.cwd() } = options;

  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { cwd, env: { ...process.env, ...env }, stdio: 'pipe' });
    const stdout: Buffer[] = [];
    const stderr: Buffer[] = [];
    const text = (chunks: Buffer[]): string => Buffer.concat(chunks).toString();

    const timer = setTimeout(() => {
      child.kill('SIGKILL');
      reject(
        new Error(
          `${basename(program)} ${args.join(' ')} took longer than ${timeoutMs} ms\n${text(stdout)}${text(stderr)}`,
        ),
      );
    }, timeoutMs);
    child.stdout.on('data', (chunk: Buffer) => stdout.push(chunk));

    child.stderr.on('data', (chunk: Buffer) => stderr.push(chunk));
    child.on('error', (error) => {
      clearTimeout(timer);
      reject(error);
    });
    child.on('close', (code) => {
      clearTimeout(timer);
      resolve({ code: code ?? -1, stdout: text(stdout), stderr: text(stderr) });
    });

    // A program may exit without reading its input.
    child.stdin.on('error', () => {});
    child.stdin.end(input);
  });
}

/** Writes a Java properties file and returns its path. */
export async function writeProperties(file: string, properties: Readonly<Record<string, string>>): Promise<string> {
  const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
  await writeFile(file, lines.join(''));
  return file;
}
