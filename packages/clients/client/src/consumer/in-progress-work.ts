/**
 * Tracks the loops and handlers that are working on a record, so that a closing consumer can wait for them. The
 * consumer does not wait for a loop or handler that has itself called `close`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock } from '@skarab/base';

/** A loop, or a handler of `forEach`. */
export interface Worker {
  /** Set when the worker wants no more records. If the worker is waiting for records, the wait then ends. */
  isOver: boolean;
  /** The functions that run the loop; see `callersOf`. */
  callers?: readonly string[];
}

/** The part of the close timeout that is reserved for the last commit and for leaving the group. */
const LEAVE_MS = 5000;

const handlers = new AsyncLocalStorage<Worker>();

/** Runs `work` in the context of `worker`, so that a call of `close` inside `work` can tell which worker is calling. */
export function runAs<Result>(worker: Worker, work: () => Result): Result {
  return handlers.run(worker, work);
}

export class InProgressWork {
  readonly #busy = new Set<Worker>();
  #onIdle: (() => void) | undefined;

  begin(worker: Worker): void {
    this.#busy.add(worker);
  }

  end(worker: Worker): void {
    this.#busy.delete(worker);
    if (this.#busy.size === 0) this.#onIdle?.();
  }

  /**
   * Stops waiting for the workers that are themselves waiting for `close`, because they cannot finish their records
   * until it resolves.
   */
  exempt(callers: readonly string[]): void {
    const handler = handlers.getStore();
    for (const worker of this.#busy)
      if (worker === handler || worker.callers?.some((caller) => callers.includes(caller))) this.end(worker);
  }

  /**
   * Resolves when no worker is busy. It stops waiting early enough to leave part of `timeoutMs` for leaving the group.
   * Call it only once.
   */
  async finished(clock: Clock, timeoutMs: number): Promise<void> {
    if (this.#busy.size === 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#onIdle = resolve;
    const waitMs = Math.max(timeoutMs / 2, timeoutMs - LEAVE_MS);
    const timer = Number.isFinite(waitMs) ? clock.after(waitMs, resolve) : undefined;
    await promise;
    timer?.cancel();
  }
}
