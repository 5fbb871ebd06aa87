import type { Origin, Receiver, Row } from './row.ts';
import type { DropReason } from './task-ports.ts';
import type { TaskScope } from './task-scope.ts';

/** Initializes a processor for one task, and returns the function that handles its records. */
export type Operator = (step: Step) => Receiver;

/** The instance of a topology node within one task. An operator uses it to forward and drop records. */
export class Step {
  readonly name: string;
  readonly task: TaskScope;
  readonly children: readonly Receiver[];
  /** Passes a record to all child nodes. Errors in the children go to the error handler before this returns. */
  readonly forward: Receiver;

  constructor(name: string, task: TaskScope, children: readonly Receiver[]) {
    this.name = name;
    this.task = task;
    this.children = children;
    this.forward =
      children.length === 1
        ? children[0]!
        : (row) => {
            for (const child of children) child(row);
          };
  }

  /** Wraps a record handler so that its errors go to the error handler, attributed to this node. */
  guard(receive: Receiver): Receiver {
    return (row) => {
      try {
        receive(row);
      } catch (error) {
        this.task.fail(this.name, 'process', error, row);
      }
    };
  }

  /** Runs deferred work in the context of the record that originally caused it. An error is attributed to that record, not to the current one. */
  resume(origin: Origin, cause: Pick<Row, 'timestamp' | 'headers'>, work: () => void): void {
    const { task } = this;
    const current = task.origin;
    task.origin = origin;
    try {
      work();
    } catch (error) {
      task.fail(this.name, 'process', error, cause);
    } finally {
      task.origin = current;
    }
  }

  drop(reason: DropReason, row: Row, why: string): void {
    this.task.drop(this.name, reason, row.timestamp, why);
  }

  /** Drops a record whose key is null, or whose value is null if `needsValue` is set. Returns true if it dropped the record. */
  dropsNull(row: Row, needsValue: boolean): boolean {
    if (row.key === null) this.drop('null-key', row, 'its key is null');
    else if (needsValue && row.value === null) this.drop('null-value', row, 'its value is null');
    else return false;
    return true;
  }
}
