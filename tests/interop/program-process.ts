/**
 * Runs a long-running program, which is killed when the test or this process ends.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { keepOutput } from '../harness/logs.ts';
import { pollUntil } from './cluster/harness.ts';

const STOP_TIMEOUT_MS = 30_000;
const KEPT_OUTPUT = 20_000;

export class ProgramProcess {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #output = '';

  constructor(t: TestContext, program: string, args: readonly string[], env: NodeJS.ProcessEnv = process.env) {
    this.#child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'pipe'] });
    keepOutput(basename(program), this.#child);
    this.#closed = once(this.#child, 'close');
    // The program may have exited before it reads its input.
    this.#child.stdin!.on('error', () => {});
    for (const stream of [this.#child.stdout!, this.#child.stderr!]) {
      stream.on('data', (chunk: Buffer) => {
        this.#output = (this.#output + chunk.toString()).slice(-KEPT_OUTPUT);
      });
    }
    const killNow = (): void => {
      this.#child.kill('SIGKILL');
    };
    process.once('exit', killNow);
    this.#child.once('close', () => process.off('exit', killNow));
    t.after(() => this.kill());
  }

  /** The end of its output on both streams. */
  get output(): string {
    return this.#output;
  }

  /** Calls the listener for each further line of output. */
  onLine(listener: (line: string) => void): void {
    createInterface({ input: this.#child.stdout! }).on('line', listener);
  }

  /** Writes a line to its standard input. */
  send(line: string): void {
    this.#child.stdin!.write(`${line}\n`);
  }

  /** Closes its standard input, waits until it exits, and returns the exit code. */
  async finish(): Promise<number | null> {
    this.#child.stdin!.end();
    await this.#closed;
    return this.#child.exitCode;
  }

  /**
   * Waits until a condition is true.
   *
   * @throws Error with the end of the output after a timeout, or if the program exits.
   */
  async until(holds: () => Promise<boolean>, what: string, withinMs?: number): Promise<void> {
    const poll = async (): Promise<boolean> => {
      if (this.hasEnded) throw new Error('the program exited');
      return holds();
    };
    try {
      await pollUntil(poll, (isMet) => isMet, what, withinMs);
    } catch (error) {
      throw new Error(`timeout waiting until ${what}\n${this.#output}`, { cause: error });
    }
  }

  /**
   * Stops it with SIGTERM.
   *
   * @throws Error after a timeout.
   */
  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      this.#child.kill('SIGKILL');
    }, STOP_TIMEOUT_MS);
    await this.#closed;
    clearTimeout(timer);
    if (isLate) throw new Error(`the program did not exit within ${STOP_TIMEOUT_MS} ms\n${this.#output}`);
  }

  /** Suspends it until `resume`. */
  pause(): void {
    this.#child.kill('SIGSTOP');
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  /** Kills it with SIGKILL. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    if (!this.hasEnded) await this.#closed;
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }
}
