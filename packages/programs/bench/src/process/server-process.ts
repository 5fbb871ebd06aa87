/**
 * Runs a server as a child process that writes its output to a file and is killed when this process exits.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { now } from '@skarab/load';

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
}

const STOP_TIMEOUT_MS = 60_000;
const LOG_TAIL_CHARACTERS = 2000;

export class ServerProcess {
  readonly pid: number;
  /** Time of the spawn, as returned by `now()`. */
  readonly spawnedAtMs: number;
  readonly #child: ChildProcess;
  readonly #logFile: string;
  readonly #ended: Promise<void>;
  readonly #killWithParent = (): void => {
    this.#child.kill('SIGKILL');
  };

  constructor(command: Command, logFile: string) {
    this.#logFile = logFile;
    const output = openSync(logFile, 'a');
    this.spawnedAtMs = now();
    this.#child = spawn(command.program, command.args, { stdio: ['ignore', output, output] });
    closeSync(output);
    this.pid = this.#child.pid ?? -1;
    // Prepend this exit listener, so that the server is killed before another exit listener removes its directory.
    process.prependOnceListener('exit', this.#killWithParent);
    this.#ended = new Promise((resolve) => {
      const onEnd = (): void => {
        process.off('exit', this.#killWithParent);
        resolve();
      };
      this.#child.once('error', onEnd);
      this.#child.once('exit', onEnd);
    });
  }

  get hasEnded(): boolean {
    return this.pid === -1 || this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Returns the end of the server's output. */
  logTail(): string {
    return readFileSync(this.#logFile, 'utf8').slice(-LOG_TAIL_CHARACTERS);
  }

  /** Sends SIGTERM, and SIGKILL after a minute. Resolves with the elapsed milliseconds. */
  async stop(): Promise<number> {
    const start = now();
    this.#child.kill('SIGTERM');
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(timer);
    return now() - start;
  }

  /** Sends SIGKILL. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
  }
}
