import type { EventTime } from './event-time.ts';
import type { RecordContext, RecordHandler, StreamRecord } from './stream-record.ts';
import type { TaskContext } from './task-context.ts';
import type { DropReason } from './task-ports.ts';

/** Initializes a processor for one task, and returns the function that handles its records. */
export type Operator = (node: ProcessorNode) => RecordHandler;

/** The instance of a topology node within one task. An operator uses it to forward and drop records. */
export class ProcessorNode {
  readonly name: string;
  readonly task: TaskContext;
  readonly children: readonly RecordHandler[];
  /** Passes a record to all child nodes. Errors in the children go to the error handler before this returns. */
  readonly forward: RecordHandler;
  /**
   * Like `forward`, for one of any number of results of a record or timer. It throws if those have caused too many
   * `mapAsync` calls, and so ends the caller's loop.
   */
  readonly forwardOneOfMany: RecordHandler;

  constructor(name: string, task: TaskContext, children: readonly RecordHandler[]) {
    this.name = name;
    this.task = task;
    this.children = children;
    this.forward =
      children.length === 1
        ? children[0]!
        : (record) => {
            for (const child of children) child(record);
          };

    const buffer = task.next?.inbox;
    this.forwardOneOfMany =
      buffer === undefined
        ? this.forward
        : (record) => {
            for (const calls of buffer.calls) calls.checkLimit();
            this.forward(record);
          };
  }

  /** Returns the stream time that is committed under `name`. Nodes that pass the same name share it. */
  eventTime(name: string): EventTime {
    return this.task.eventTime(name, this.name);
  }

  /** Wraps a record handler so that its errors go to the error handler, attributed to this node. */
  guard(receive: RecordHandler): RecordHandler {
    return (record) => {
      try {
        receive(record);
      } catch (error) {
        this.task.fail(this.name, 'process', error, record);
      }
    };
  }

  /**
   * Runs deferred work in the context of the record that originally caused it. An error is attributed to that record,
   * not to the current one.
   */
  resume(recordContext: RecordContext, cause: Pick<StreamRecord, 'timestamp' | 'headers'>, work: () => void): void {
    const { task } = this;
    const current = task.recordContext;
    task.recordContext = recordContext;
    try {
      work();
    } catch (error) {
      task.fail(this.name, 'process', error, cause);
    } finally {
      task.recordContext = current;
    }
  }

  drop(reason: DropReason, record: StreamRecord, why: string): void {
    this.task.drop(this.name, reason, record.timestamp, why);
  }

  /**
   * Drops a record whose key is null, or whose value is null if `needsValue` is set. Returns true if it dropped the
   * record.
   */
  dropIfNull(record: StreamRecord, needsValue: boolean): boolean {
    if (record.key === null) this.drop('null-key', record, 'its key is null');
    else if (needsValue && record.value === null) this.drop('null-value', record, 'its value is null');
    else return false;
    return true;
  }
}
