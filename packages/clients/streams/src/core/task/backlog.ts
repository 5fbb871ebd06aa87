import { PAGE_LENGTH } from '../state/state-store.ts';
import type { ProcessorNode } from './processor-node.ts';
import type { RecordContext, RecordHandler, StreamRecord } from './stream-record.ts';
import type { TaskContext } from './task-context.ts';

interface Work {
  readonly node: ProcessorNode;
  readonly recordContext: RecordContext;
  readonly cause: StreamRecord;
  readonly run: () => void;
}

/**
 * Splits the results of one record into pages, so that a record with many results does not block the event loop.
 *
 * While pages are pending, the task reads no input, but upstream processors may still forward records. Those records
 * queue here, so the processors that share a backlog see the same order as they would without paging.
 */
export class Backlog {
  readonly #task: TaskContext;
  readonly #pending: Work[] = [];
  #isRunning = false;

  /** Returns the task's backlog with this name, and creates it on first use. */
  static of({ task }: ProcessorNode, name: string): Backlog {
    return task.shared(`backlog ${name}`, () => new Backlog(task));
  }

  private constructor(task: TaskContext) {
    this.#task = task;
  }

  /** Wraps a record handler so that new records queue behind any pending pages. */
  inOrder(node: ProcessorNode, receive: RecordHandler): RecordHandler {
    return (record) => {
      if (this.#pending.length === 0 || this.#isRunning) receive(record);
      else
        this.#pending.push({
          node,
          recordContext: this.#task.recordContext,
          cause: record,
          run: () => receive(record),
        });
    };
  }

  /**
   * Calls `action` for each item. The items of an array are handled immediately. For an iterator, only the first page
   * is handled immediately, and the other pages later. An error ends the iteration.
   *
   * In a handler that is wrapped by `inOrder`, this call must be the last statement.
   */
  forEach<T>(node: ProcessorNode, cause: StreamRecord, items: Iterable<T>, action: (item: T) => void): void {
    if (Array.isArray(items)) for (const item of items) action(item);
    else this.#page(node, cause, items[Symbol.iterator](), action);
  }

  #page<T>(node: ProcessorNode, cause: StreamRecord, items: Iterator<T>, action: (item: T) => void): void {
    for (let count = 0; count < PAGE_LENGTH; count++) {
      const next = items.next();
      if (next.done) return;
      action(next.value);
    }
    const run = (): void => this.#page(node, cause, items, action);
    this.#pending.unshift({ node, recordContext: this.#task.recordContext, cause, run });
    this.#task.jobs.add(this.#continue);
  }

  readonly #continue = (): boolean => {
    const { node, recordContext, cause, run } = this.#pending.shift()!;
    this.#isRunning = true;
    node.resume(recordContext, cause, run);
    this.#isRunning = false;
    return this.#pending.length > 0;
  };
}
