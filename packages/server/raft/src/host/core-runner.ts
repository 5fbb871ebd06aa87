/**
 * Runs the raft core. It passes one input at a time to the core, and executes the resulting effects. When the core's
 * deadline has passed, it passes a tick.
 *
 * Submitted inputs wait in an inbox. The runner passes the oldest input to `core.step`, executes the resulting effects,
 * and only then takes the next input.
 *
 * An effect that waits for the disk delays all later effects and inputs. So when the core handles an input, the log
 * always reflects all effects that the core has emitted. Inputs that result from an effect (`appended`) are processed
 * immediately.
 */
import { assert, type Clock, type Timer } from '@skarab/base';
import type { RaftCore } from '../core/raft-core.ts';
import type { RaftEffect } from '../core/raft-effect.ts';
import type { RaftInput } from '../core/raft-input.ts';

/** After this many ticks in a row, the runner assumes that the core is in an endless loop. */
const MAX_TICKS = 1000;

export class CoreRunner {
  readonly #core: RaftCore;
  readonly #clock: Clock;
  readonly #execute: (effect: RaftEffect) => Promise<void> | null;
  readonly #onError: (error: Error) => void;
  readonly #epochStartMs: number;
  readonly #inbox: RaftInput[] = [];
  #effects: RaftEffect[] = [];
  #isStarted = false;
  #isStopped = false;
  #isRunning = false;
  #isWaiting = false;
  #timer: { readonly timer: Timer | null; readonly atMs: number } | null = null;

  /**
   * `execute` returns a promise if the effect takes time. `onError` is called at most once, after the runner has
   * stopped.
   */
  constructor(
    core: RaftCore,
    clock: Clock,
    execute: (effect: RaftEffect) => Promise<void> | null,
    onError: (error: Error) => void,
  ) {
    this.#core = core;
    this.#clock = clock;
    this.#execute = execute;
    this.#onError = onError;
    this.#epochStartMs = clock.nowMs() - clock.monotonicMs();
  }

  /** The core's clock. It starts at the wall-clock time, but then advances monotonically. */
  nowMs(): number {
    return Math.floor(this.#epochStartMs + this.#clock.monotonicMs());
  }

  /** True while an effect waits for the disk. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Starts the runner. `input` is processed first, before any inputs that were submitted earlier. */
  start(input: RaftInput): void {
    this.#inbox.unshift(input);
    this.#isStarted = true;
    this.#run();
  }

  /** Queues an input. */
  submit(input: RaftInput): void {
    if (this.#isStopped) return;
    this.#inbox.push(input);
    this.#run();
  }

  /** Processes an input that results from an effect or an append, ahead of the queue. */
  stepNow(input: RaftInput): void {
    if (!this.#isStopped) this.#effects.push(...this.#core.step(input, this.nowMs()));
  }

  /** Executes effects that the core returned from a direct method call, rather than from `step`. */
  execute(effects: readonly RaftEffect[]): void {
    this.#effects.push(...effects);
    this.#run();
  }

  /**
   * Schedules the effects of an append to run at the end of this event loop iteration, because more appends may follow.
   */
  runSoon(): void {
    this.#armTimer();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.timer?.cancel();
    this.#inbox.length = 0;
    this.#effects = [];
  }

  #run(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;

    try {
      let ticks = 0;
      while (this.#isStarted && !this.#isWaiting && !this.#isStopped) {
        const effect = this.#effects.shift();
        if (effect !== undefined) {
          this.#executeOne(effect);
          continue;
        }

        const input = this.#inbox.shift();
        if (input === undefined) {
          if (this.#core.nextDeadlineMs() > this.nowMs()) break;
          ticks++;
          assert(ticks < MAX_TICKS, 'the raft core keeps requesting ticks');
        }

        this.stepNow(input ?? { kind: 'tick' });
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#isRunning = false;
    }

    this.#armTimer();
  }

  #executeOne(effect: RaftEffect): void {
    const done = this.#execute(effect);
    if (done === null) return;
    this.#isWaiting = true;
    done.then(
      () => {
        this.#isWaiting = false;
        this.#run();
      },
      (error) => this.#fail(error),
    );
  }

  #fail(error: unknown): void {
    if (this.#isStopped) return;
    this.stop();
    this.#onError(error instanceof Error ? error : new Error(String(error)));
  }

  /**
   * Arms the timer for the next deadline. A timer that fires too early is harmless, so an armed timer is replaced only
   * if the new deadline is earlier.
   */
  #armTimer(): void {
    if (!this.#isStarted || this.#isWaiting || this.#isStopped) return;
    const nowMs = this.nowMs();
    const atMs = this.#effects.length > 0 || this.#inbox.length > 0 ? nowMs : this.#core.nextDeadlineMs();
    if (atMs === Number.POSITIVE_INFINITY || (this.#timer !== null && this.#timer.atMs <= atMs)) return;
    this.#timer?.timer?.cancel();
    const onTime = (): void => {
      if (this.#timer !== armed) return;
      this.#timer = null;
      this.#run();
    };
    const timer = atMs <= nowMs ? null : this.#clock.after(atMs - nowMs, onTime);
    const armed = { timer, atMs };
    this.#timer = armed;
    if (timer === null) this.#clock.soon(onTime);
  }
}
