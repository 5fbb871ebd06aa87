/**
 * Tracks which logs are being cleaned, and for which ones cleaning is paused.
 *
 * - A cleaning is running from its start until it finishes.
 * - A cancelled cleaning must not change the log any more. It ends by itself soon afterwards.
 * - Pauses are counted: a log that was paused n times must be resumed n times.
 * - Pausing cancels a running cleaning. Until that cleaning has ended, the log is both running and paused.
 *
 * Source: org.apache.kafka.storage.internals.log.LogCleanerManager and LogCleaningState.
 */
import { assert, getOrInsert } from '@skarab/base';

interface State {
  /** The function that cancels the running cleaning. Null if no cleaning is running. */
  cancel: (() => void) | null;
  isCancelled: boolean;
  pauseCount: number;
  readonly waiters: (() => void)[];
}

export class CleaningStates {
  readonly #states = new Map<string, State>();

  /** Number of logs that are being cleaned. */
  get runningCount(): number {
    let count = 0;
    for (const state of this.#states.values()) if (state.cancel !== null) count++;
    return count;
  }

  /** True if a log is neither being cleaned nor paused. */
  isFree(log: string): boolean {
    return !this.#states.has(log);
  }

  isRunning(log: string): boolean {
    return (this.#states.get(log)?.cancel ?? null) !== null;
  }

  /**
   * Records that the cleaning of a log has started. The log must be neither paused nor already being cleaned. `cancel`
   * is called if the cleaning must stop early.
   */
  start(log: string, cancel: () => void): void {
    assert(this.isFree(log), `${log} is being cleaned or paused`);
    this.#states.set(log, { cancel, isCancelled: false, pauseCount: 0, waiters: [] });
  }

  /** Records that the cleaning of a log has ended. */
  finish(log: string): void {
    const state = this.#states.get(log);
    assert(state !== undefined && state.cancel !== null, `${log} is not being cleaned`);
    state.cancel = null;
    this.#forgetFree(log, state);
    for (const resolve of state.waiters.splice(0)) resolve();
  }

  /** True if the running cleaning was cancelled. */
  isCancelled(log: string): boolean {
    return this.#states.get(log)?.isCancelled === true;
  }

  /** Cancels the running cleaning of a log, if there is one. That cleaning must not change the log from now on. */
  cancel(log: string): void {
    const state = this.#states.get(log);
    if (state === undefined || state.cancel === null || state.isCancelled) return;
    state.isCancelled = true;
    state.cancel();
  }

  cancelAll(): void {
    for (const log of this.#states.keys()) this.cancel(log);
  }

  /**
   * Cancels the running cleaning, and prevents new cleanings until `resume` has been called as many times as `pause`.
   */
  pause(log: string): void {
    const state = getOrInsert(this.#states, log, () => ({
      cancel: null,
      isCancelled: false,
      pauseCount: 0,
      waiters: [],
    }));
    state.pauseCount++;
    this.cancel(log);
  }

  resume(log: string): void {
    const state = this.#states.get(log);
    assert(state !== undefined && state.pauseCount > 0, `cleaning of ${log} is not paused`);
    state.pauseCount--;
    this.#forgetFree(log, state);
  }

  /** Calls back once no cleaning of the log is running, so that the cleaner no longer uses the partition directory. */
  whenIdle(log: string, callback: () => void): void {
    const state = this.#states.get(log);
    if (state === undefined || state.cancel === null) callback();
    else state.waiters.push(callback);
  }

  #forgetFree(log: string, state: State): void {
    if (state.cancel === null && state.pauseCount === 0) this.#states.delete(log);
  }
}
