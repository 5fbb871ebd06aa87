/**
 * Starts and stops a node. If startup fails, nothing is left running. Shutdown undoes the startup steps in reverse
 * order.
 */
import { type Clock, keepingAlive, type Logger, StateError, systemClock } from '@skarab/base';
import { describeWait, reportWait, type StartupWait } from '../lifecycle/startup-wait.ts';

export interface StartLimits {
  /** `server.max.startup.time.ms`. */
  readonly maxMs: number;
  /** Aborting this signal cancels the start. */
  readonly signal?: AbortSignal | undefined;
}

export class NodeLifecycle {
  /** Settles when the node has stopped; rejects after a fatal error. */
  readonly ended: Promise<void>;
  /**
   * Returns why the node is not ready, or undefined if it is ready. This function is replaced once the node has
   * started, and again when the node stops.
   */
  reasonNotReady: () => string | undefined = () => this.#withWait('the node is starting');
  readonly #end = Promise.withResolvers<void>();
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #stopSteps: (() => Promise<void> | void)[] = [];
  readonly #unwinding = new AbortController();
  #wait: StartupWait | undefined;
  #stopping: Promise<void> | undefined;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
    this.ended = this.#end.promise;
    this.ended.catch(() => {});
  }

  /**
   * Starts the node by running `begin`. If `begin` fails, stops whatever it has started and rethrows its error.
   *
   * @throws StateError if the start takes longer than `limits.maxMs` or is aborted.
   */
  start<Result>(begin: () => Promise<Result>, limits: StartLimits): Promise<Result> {
    return this.#keepingAlive(async () => {
      const starting = begin();
      try {
        // Also watch `ended`. Otherwise the start would hang if a component fails while other components wait for it.
        await this.#within(limits, Promise.race([starting, this.ended]));
        return await starting;
      } catch (error) {
        await this.#unwind();
        // If components are still starting, stop them once their startup has finished or failed.
        starting.finally(() => this.#unwind()).catch(() => {});
        throw error;
      }
    });
  }

  /** Waits for a step of the start that depends on another process. The log and `reasonNotReady` report the wait. */
  async waitFor<Result>(wait: StartupWait, work: Promise<Result>): Promise<Result> {
    this.#wait = wait;
    try {
      return await reportWait(wait, work, { clock: this.#clock, logger: this.#logger, signal: this.#unwinding.signal });
    } finally {
      this.#wait = undefined;
    }
  }

  /**
   * Adds a shutdown step. `stop` runs the steps in reverse order, so this step runs before all steps that were added
   * earlier.
   */
  onStop(step: () => Promise<void> | void): void {
    this.#stopSteps.push(step);
  }

  /** Reports a fatal error. The owner of the node must stop it. */
  fail(error: unknown): void {
    this.#end.reject(error);
  }

  /** Stops the node. A second call waits for the same shutdown. */
  stop(): Promise<void> {
    this.reasonNotReady = () => 'the node is stopping';
    this.#stopping ??= this.#keepingAlive(() => this.#unwind()).then(() => this.#end.resolve());
    return this.#stopping;
  }

  #withWait(text: string): string {
    return this.#wait === undefined ? text : `${text}; it is ${describeWait(this.#wait)}`;
  }

  /** Runs all shutdown steps in reverse order, even if some of them fail. */
  async #unwind(): Promise<void> {
    this.#unwinding.abort();
    for (let step = this.#stopSteps.pop(); step !== undefined; step = this.#stopSteps.pop()) {
      try {
        await step();
      } catch (error) {
        this.#logger.warn({ error: String(error) }, 'failed to stop a component of the node');
      }
    }
  }

  /** Waits for `start`. Rejects with `StateError` if it takes longer than `maxMs`, or if `signal` is aborted. */
  async #within({ maxMs, signal }: StartLimits, start: Promise<unknown>): Promise<void> {
    const { promise: exceeded, reject } = Promise.withResolvers<never>();
    const onTooLate = (): void => reject(new StateError(this.#withWait(`the node has not started within ${maxMs} ms`)));
    const onAbort = (): void => reject(new StateError('the node was stopped during its start'));
    const deadline = maxMs >= Number.MAX_SAFE_INTEGER ? undefined : this.#clock.after(maxMs, onTooLate);
    signal?.addEventListener('abort', onAbort);
    if (signal?.aborted === true) onAbort();
    try {
      await Promise.race([start, exceeded]);
    } finally {
      deadline?.cancel();
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /**
   * Keeps the process from exiting while `action` runs. This is only needed with the system clock, because other clocks
   * do not depend on the event loop.
   */
  #keepingAlive<Result>(action: () => Promise<Result>): Promise<Result> {
    return this.#clock === systemClock ? keepingAlive(action) : action();
  }
}
