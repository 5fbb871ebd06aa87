import { Buffer } from 'node:buffer';
import type { ConsumerRecord, HeaderValue, Tracing } from '@skarab/client';
import type { OutgoingRecord, TaskPorts } from '../core/task/task-ports.ts';

/**
 * Adds tracing to a task. There is one span for processing each input record, and one for each output record.
 *
 * A cache or `mapAsync` may emit an output later. The output still belongs to the trace, because it keeps the headers
 * of its input.
 */
export function tracedPorts(
  ports: TaskPorts,
  tracing: Tracing,
  groupId: string,
  changelogs: ReadonlyMap<string, unknown>,
): TaskPorts {
  let isInSpan = false;
  const traced = (record: OutgoingRecord): OutgoingRecord => {
    const { topic, key, value } = record;
    const given = record.headers.map((header) => [header.key, header.value] as const);
    const pairs = tracing.write({ topic, key, value, headers: given }).headers as [string, HeaderValue][];
    const headers = pairs.map(([name, field]) => ({
      key: name,
      value: typeof field === 'string' ? Buffer.from(field) : field,
    }));
    return { ...record, headers };
  };

  return {
    ...ports,
    send: (record) => ports.send(isInSpan && !changelogs.has(record.topic) ? traced(record) : record),
    trace: (record, work) => {
      isInSpan = true;
      try {
        tracing.process(record as ConsumerRecord, work, groupId);
      } finally {
        isInSpan = false;
      }
    },
  };
}
