/**
 * A child process that runs loads, one at a time. It is controlled by lines of text:
 *
 * 1. The process reads `load key=value …`.
 * 2. It connects and warms up its clients.
 * 3. It writes `BEGIN`, runs the measured part of the load, and writes `END`.
 * 4. It writes `RESULT {json}` or `ERROR text`.
 *
 * The Java driver and the raw load generator both use this protocol.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { foregroundClock, withDeadline } from '@skarab/base';
import type { Command } from './server-process.ts';

/** Options of a load, written as `key=value`. Values must not contain white space. */
export type Options = Readonly<Record<string, string | number | boolean>>;

/** Callbacks for the begin and end of the measured part. */
export interface Marks {
  onBegin(): void;
  onEnd(): void;
}

interface Pending extends PromiseWithResolvers<Record<string, number>> {
  readonly marks: Marks | undefined;
}

const START_TIMEOUT_MS = 60_000;

export class LineProcess {
  readonly pid: number;
  readonly #child: ChildProcess;
  readonly #name: string;
  #pending: Pending | undefined;
  /** Set once the process has exited. */
  #ended: Error | undefined;
  readonly #ready = Promise.withResolvers<void>();
  readonly #killWithParent = (): void => {
    this.#child.kill('SIGKILL');
  };

  private constructor(name: string, command: Command) {
    this.#name = name;
    this.#child = spawn(command.program, command.args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.pid = this.#child.pid ?? -1;
    process.once('exit', this.#killWithParent);
    this.#child.stdin?.on('error', () => {});
    if (this.#child.stdout !== null) createInterface(this.#child.stdout).on('line', (line) => this.#onLine(line));
    this.#child.on('error', (error) => this.#onEnd(error));
    this.#child.on('exit', (code, signal) => this.#onEnd(new Error(`${name} exited (${signal ?? code})`)));
  }

  /** Starts the process and resolves when it has written READY. */
  static async start(name: string, command: Command): Promise<LineProcess> {
    const started = new LineProcess(name, command);
    await withDeadline(foregroundClock, START_TIMEOUT_MS, started.#ready.promise, () => {
      started.#child.kill('SIGKILL');
      throw new Error(`${name} was not ready within ${START_TIMEOUT_MS} ms`);
    });
    return started;
  }

  get hasEnded(): boolean {
    return this.#ended !== undefined;
  }

  /**
   * Runs a load and resolves with its result. Kills the process if the load takes longer than `timeoutMs`.
   *
   * @throws Error if the process reports an error.
   * @throws Error if the process exits.
   */
  run(load: string, options: Options, timeoutMs: number, marks?: Marks): Promise<Record<string, number>> {
    if (this.#ended !== undefined) return Promise.reject(this.#ended);
    if (this.#pending !== undefined) return Promise.reject(new Error(`${this.#name} is busy`));
    const words = Object.entries(options).map(([key, value]) => `${key}=${value}`);
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), timeoutMs);
    this.#pending = { ...Promise.withResolvers(), marks };
    this.#child.stdin?.write(`${[load, ...words].join(' ')}\n`);
    return this.#pending.promise.finally(() => clearTimeout(timer));
  }

  /** Closes the process's input, and kills it if it does not exit within 5 seconds. */
  async close(): Promise<void> {
    if (this.#ended !== undefined) return;
    const ended = new Promise<void>((resolve) => this.#child.once('exit', () => resolve()));
    this.#child.stdin?.end();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), 5000);
    await ended;
    clearTimeout(timer);
  }

  #onLine(line: string): void {
    const [, word = '', rest = ''] = /^(\S+) ?(.*)$/.exec(line) ?? [];
    const pending = this.#pending;
    if (word === 'READY') this.#ready.resolve();
    else if (word === 'BEGIN') pending?.marks?.onBegin();
    else if (word === 'END') pending?.marks?.onEnd();
    else if (word === 'RESULT' || word === 'ERROR') {
      this.#pending = undefined;
      if (word === 'RESULT') pending?.resolve(JSON.parse(rest) as Record<string, number>);
      else pending?.reject(new Error(rest));
    }
  }

  #onEnd(error: Error): void {
    this.#ended ??= error;
    process.off('exit', this.#killWithParent);
    this.#ready.reject(this.#ended);
    this.#pending?.reject(this.#ended);
    this.#pending = undefined;
  }
}
