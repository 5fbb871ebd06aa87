/** An instance of a service, as a child process that keeps its arguments, files and port when its build changes. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { until } from '../../harness/eventually.ts';
import { keepOutput } from '../../harness/logs.ts';
import type { Build } from './builds.ts';

export const PATIENCE_MS = 300_000;

/** Returns the program and its arguments. */
type Command = (build: Build) => readonly string[];

export class Service {
  readonly name: string;
  readonly url: string;
  readonly #command: Command;
  readonly #readyPath: string;
  #child: ChildProcess | undefined;
  #log = '';

  constructor(name: string, url: string, command: Command, readyPath = '/readyz') {
    this.name = name;
    this.url = url;
    this.#command = command;
    this.#readyPath = readyPath;
    process.once('exit', () => this.kill());
  }

  /** What the current process has printed. */
  get log(): string {
    return this.#log;
  }

  async start(build: Build): Promise<void> {
    const [program, ...args] = this.#command(build);
    const child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child = child;
    this.#log = '';
    keepOutput(this.name, child);
    for (const output of [child.stdout, child.stderr]) output.on('data', (chunk) => (this.#log += chunk));

    const isReady = async (): Promise<boolean | undefined> => {
      this.assertRunning();
      return (await fetch(this.url + this.#readyPath).catch(() => undefined))?.ok;
    };
    await until(isReady, {
      what: () => `${this.name} to be ready:\n${this.#log.slice(-4000)}`,
      timeoutMs: PATIENCE_MS,
    });
  }

  /** Shuts the process down cleanly, and starts another build. */
  async replaceWith(build: Build): Promise<void> {
    this.assertRunning();
    this.#child!.kill('SIGTERM');
    const [code] = await once(this.#child!, 'close', { signal: AbortSignal.timeout(PATIENCE_MS) });
    assert.equal(code, 0, `${this.name} did not shut down cleanly:\n${this.#log.slice(-4000)}`);
    await this.start(build);
  }

  assertRunning(): void {
    const { exitCode, signalCode } = this.#child!;
    assert.equal(exitCode ?? signalCode, null, `${this.name} has exited:\n${this.#log.slice(-4000)}`);
  }

  kill(): void {
    this.#child?.kill('SIGKILL');
  }

  /**
   * Sends JSON, and resolves with the JSON of the response.
   *
   * @throws Error unless the request succeeds.
   */
  // biome-ignore lint/suspicious/noExplicitAny: the services respond with every shape.
  async call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<any> {
    const response = await fetch(this.url + path, {
      method,
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(body) ?? null,
    });
    const text = await response.text();
    assert.ok(response.ok, `${this.name}: ${method} ${path}: ${response.status} ${text}`);
    return text === '' ? undefined : JSON.parse(text);
  }
}
