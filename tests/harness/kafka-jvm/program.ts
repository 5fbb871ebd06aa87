/**
 * Runs external programs, writes their properties files and finds free ports.
 */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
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

/** Runs a program and resolves with its output and exit code. Errors: rejects if it times out or cannot be started. */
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

/** Returns a free port. */
export async function freePort(): Promise<number> {
  return (await freePorts(1))[0]!;
}

/** Returns distinct free ports. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(Array.from({ length: count }, listenSomewhere));
  return Promise.all(
    servers.map((server) => {
      const { port } = server.address() as { port: number };
      return new Promise<number>((resolve) => server.close(() => resolve(port)));
    }),
  );
}

/** Below the ephemeral range, because an outgoing connection could otherwise take the port while its node is down. */
const [LOWEST_PORT, HIGHEST_PORT] = [10_240, 32_767];
/** Ports that this process has already returned. */
const used = new Set<number>();

async function listenSomewhere(): Promise<Server> {
  for (let attempts = 0; attempts < 200; attempts++) {
    const port = randomInt(LOWEST_PORT, HIGHEST_PORT + 1);
    if (used.has(port)) continue;
    used.add(port);
    const server = await listenOn(port);
    if (server !== undefined) return server;
  }
  throw new Error(`no free port between ${LOWEST_PORT} and ${HIGHEST_PORT}`);
}

/** Resolves to undefined if the port cannot be bound. */
function listenOn(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.on('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
