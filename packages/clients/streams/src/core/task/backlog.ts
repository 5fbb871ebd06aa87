import { PAGE_LENGTH } from '../state/stored.ts';
import type { Origin, Receiver, Row } from './row.ts';
import type { Step } from './step.ts';
import type { TaskScope } from './task-scope.ts';

interface Work {
  readonly step: Step;
  readonly origin: Origin;
  readonly cause: Row;
  readonly run: () => void;
}

/**
 * Splits the many results of one record into pages, so that a hot key does not block the event loop.
 *
 * While pages are pending, the task reads no input, but upstream processors may still forward records. Those records queue here, so the processors that share a backlog see the same order as they would without paging.
 */
export class Backlog {
  readonly #task: TaskScope;
  readonly #pending: Work[] = [];
  #isRunning = false;

  /** Returns the task's backlog with this name, and creates it on first use. */
  static of({ task }: Step, name: string): Backlog {
    return task.shared(`backlog ${name}`, () => new Backlog(task));
  }

  private constructor(task: TaskScope) {
    this.#task = task;
  }

  /** Wraps a record handler so that new records queue behind any pending pages. */
  inOrder(step: Step, receive: Receiver): Receiver {
    return (row) => {
      if (this.#pending.length === 0 || this.#isRunning) receive(row);
      else this.#pending.push({ step, origin: this.#task.origin, cause: row, run: () => receive(row) });
    };
  }

  /** Calls `action` for each item: immediately for an array or the first page of an iterator, and later for the other pages. It must be the last thing that a handler wrapped by `inOrder` does. An error ends the iteration. */
  forEach<T>(step: Step, cause: Row, items: Iterable<T>, action: (item: T) => void): void {
    if (Array.isArray(items)) for (const item of items) action(item);
    else this.#page(step, cause, items[Symbol.iterator](), action);
  }

  #page<T>(step: Step, cause: Row, items: Iterator<T>, action: (item: T) => void): void {
    for (let count = 0; count < PAGE_LENGTH; count++) {
      const next = items.next();
      if (next.done) return;
      action(next.value);
    }
    const run = (): void => this.#page(step, cause, items, action);
    this.#pending.unshift({ step, origin: this.#task.origin, cause, run });
    this.#task.jobs.add(this.#continue);
  }

  readonly #continue = (): boolean => {
    const { step, origin, cause, run } = this.#pending.shift()!;
    this.#isRunning = true;
    step.resume(origin, cause, run);
    this.#isRunning = false;
    return this.#pending.length > 0;
  };
}
