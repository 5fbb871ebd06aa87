import type { ProcessorNode } from '../task/processor-node.ts';
import type { RecordContext, RecordHandler, StreamRecord } from '../task/stream-record.ts';

/** The estimated memory of a waiting record in bytes. */
const RECORD_SIZE = 400;

/**
 * Delays the records of `receive` until the caches before the node are flushed. The stores then hold only values that
 * have been sent on. Otherwise `receive` could see a value that is replaced in the cache, and never learn of that.
 */
export function afterCaches(node: ProcessorNode, receive: RecordHandler): RecordHandler {
  const { task } = node;
  const waiting: [RecordContext, StreamRecord][] = [];
  task.caches.unshift({
    get isEmpty() {
      return waiting.length === 0;
    },
    flush(count) {
      const page = waiting.splice(0, count);
      task.cachedBytes -= page.length * RECORD_SIZE;
      for (const [recordContext, record] of page) node.resume(recordContext, record, () => receive(record));
      return page.length;
    },
  });

  return (record) => {
    waiting.push([task.recordContext, record]);
    task.cachedBytes += RECORD_SIZE;
  };
}
