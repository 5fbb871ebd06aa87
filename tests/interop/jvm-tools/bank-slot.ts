/**
 * Runs successive processors of a bank (java/BankProcessor.java) with the same transactional ID, and pauses or kills
 * them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ProgramProcess } from '../program-process.ts';
import type { Step } from './bank-events.ts';

const STEP_TIMEOUT_MS = 5000;

/** Starts a processor, which reports its steps to the listener. */
export type StartProcessor = (incarnation: number, listener: (what: string) => void) => Promise<ProgramProcess>;

export class BankSlot {
  kills = 0;
  /** Number of kills during an open transaction. */
  cuts = 0;
  /** Number of kills while a commit was in flight. */
  cutCommits = 0;
  stalls = 0;
  readonly #start: StartProcessor;
  #process: ProgramProcess | undefined;
  #startCount = 0;
  /** The last reported step. */
  #last: string | undefined;
  /** Called for the next step. */
  #onStep: (what: string) => void = () => {};

  constructor(start: StartProcessor) {
    this.#start = start;
  }

  async start(): Promise<void> {
    this.#last = undefined;
    this.#process = await this.#start(this.#startCount++, (what) => {
      this.#last = what;
      this.#onStep(what);
    });
  }

  /** Waits until the processor reports a step, or for a few seconds. */
  async untilStep(step: Step): Promise<void> {
    const { promise: isTime, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, STEP_TIMEOUT_MS);
    this.#onStep = (what) => {
      if (what === step) resolve();
    };
    await isTime;
    clearTimeout(timer);
  }

  /** Suspends the processor. */
  async stall(ms: number): Promise<void> {
    this.stalls++;
    this.#process!.pause();
    await sleep(ms);
    this.#process!.resume();
  }

  /**
   * Kills the processor.
   *
   * @throws Error if it had already exited.
   */
  async kill(): Promise<void> {
    if (this.#process!.hasEnded) throw new Error(`a processor has exited\n${this.output}`);
    await this.#process!.kill();
    this.kills++;
    if (this.#last === 'began' || this.#last === 'sent') this.cuts++;
    if (this.#last === 'committing') this.cutCommits++;
  }

  /**
   * Stops the processor cleanly.
   *
   * @throws Error if it fails.
   */
  async finish(): Promise<void> {
    const code = await this.#process!.finish();
    if (code !== 0) throw new Error(`a processor exited with code ${code}\n${this.output}`);
  }

  get output(): string {
    return this.#process!.output;
  }
}
