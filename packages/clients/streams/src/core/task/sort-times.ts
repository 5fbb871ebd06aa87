/**
 * The *sort time* of a record in an internal topic that its readers sort. It is the highest timestamp that the writing
 * task has sent so far, so sorting never changes the order of one task's records. Otherwise an input that is out of
 * order could make a regrouped table subtract a value before it has added it.
 *
 * It is in a header, which Java passes on and otherwise ignores.
 */
import { NO_BYTES, timestampOf, withTimestamp } from '../formats/fields.ts';
import { checkRecordVersion } from '../formats/record-version.ts';
import { MAX_STEP_MS } from './partition-time.ts';
import type { TaskContext } from './task-context.ts';
import type { Header, InputRecord, TaskPorts } from './task-ports.ts';

const HEADER = '__streams.sort';
const isSortTime = ({ key }: Header): boolean => key === HEADER;

/** Returns the record's sort time, or -1 if Java or an earlier topology has written it. */
export function sortTimeOf(record: InputRecord): number {
  checkRecordVersion(record);
  const value = record.headers.findLast(isSortTime)?.value;
  return value?.length === 8 ? timestampOf(value) : -1;
}

export function withoutSortTime(headers: readonly Header[]): readonly Header[] {
  return headers.some(isSortTime) ? headers.filter((header) => !isSortTime(header)) : headers;
}

/** Returns ports that add sort times to the records of `topics`. */
export function sortingPorts(ports: TaskPorts, topics: readonly string[], contextOf: () => TaskContext): TaskPorts {
  if (topics.length === 0) return ports;
  return {
    ...ports,
    send(record) {
      const { topic, timestamp, headers } = record;
      if (!topics.includes(topic)) return ports.send(record);

      const context = contextOf();
      const highest = context.time(`${topic}#sent`);
      // One record from the future must not delay all records after it.
      const timeMs = timestamp > context.nowMs + MAX_STEP_MS ? 0 : timestamp;
      highest.ms = Math.max(highest.ms, timeMs);
      const header = { key: HEADER, value: withTimestamp(NO_BYTES, highest.ms) };
      return ports.send({ ...record, headers: [...headers, header] });
    },
  };
}
