/** Tracks why a long-running tool stops: a signal to the process, or the tool's own decision. */

/** The conventional exit codes of a process that a signal has ended. */
const SIGNAL_CODES: Readonly<Record<string, number>> = { SIGINT: 130, SIGTERM: 143 };

/** The longest time for which a timer of Node.js can be set. */
export const MAX_TIMER_MS = 0x7fffffff;

export class StopRequest {
  readonly #controller = new AbortController();
  #processSignal: string | undefined;

  /** When the process receives a signal, `onSignal` is called before the tool is stopped. */
  constructor(endRequested: Promise<string>, onSignal: () => void = () => {}) {
    void endRequested.then((name) => {
      this.#processSignal = name;
      onSignal();
      this.now();
    });
  }

  /** The abort signal for consumers, which ends their loops. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Whether the process has received a signal. */
  get isInterrupted(): boolean {
    return this.#processSignal !== undefined;
  }

  /** The exit code, which is 0 unless the process has received a signal. */
  get exitCode(): number {
    return this.#processSignal === undefined ? 0 : (SIGNAL_CODES[this.#processSignal] ?? 1);
  }

  now(): void {
    this.#controller.abort();
  }
}
