/**
 * Calls the application's functions for the rows of a table.
 *
 * The table has stored a row before a later step fails for it, so the next update of its key brings that row as its old
 * value. If the step just stopped, it would fail again for the valid update, and keep its result from before the bad
 * row for ever. So a function whose failure is skipped counts as having returned null, both times.
 */
import { messageOf } from '@skarab/base';
import type { ProcessorNode } from '../task/processor-node.ts';
import type { StreamRecord } from '../task/stream-record.ts';

/** Computes a result for the new value of an update. A failure goes to the error handler. */
export function forNewRow<Result>(node: ProcessorNode, record: StreamRecord, compute: () => Result): Result | null {
  try {
    return compute();
  } catch (error) {
    node.task.fail(node.name, 'process', error, record);
    return null;
  }
}

/**
 * Computes a result again for an earlier value. The update is not at fault if that fails, so it gets no dead letter.
 */
export function forOldRow<Result>(node: ProcessorNode, record: StreamRecord, compute: () => Result): Result | null {
  try {
    return compute();
  } catch (error) {
    const { settings, fatal } = node.task;
    const skips = settings.deadLetters !== undefined || settings.onError !== undefined;
    if (!skips || fatal !== undefined || (error as { isLoading?: unknown } | undefined)?.isLoading) throw error;
    node.drop('error', record, `the earlier row of its key is left out: ${messageOf(error)}`);
    return null;
  }
}
