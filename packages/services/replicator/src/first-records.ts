/** Finds out whether partitions have any record after an offset. Markers and aborted records do not count. */
import { partitionName, withDeadline } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { BatchReader } from '@skarab/client/batches';
import { createKafka, readsCommitted, type Side } from '@skarab/connect-mirror/flow';
import type { FlowClients } from './flow-clients.ts';

export interface OffsetRange extends TopicPartition {
  readonly start: number;
  readonly end: number;
}

export interface FirstRecord {
  readonly offset: number;
  readonly timestamp: number;
}

const FETCH_BYTES = 64 * 1024;
const TIMEOUT_MS = 10_000;

/**
 * Returns the first record of each range by `topic-partition`, or null if the range has none. A range that cannot be
 * read is left out.
 */
export async function findFirstRecords(
  { context }: FlowClients,
  side: Side,
  ranges: readonly OffsetRange[],
): Promise<Map<string, FirstRecord | null>> {
  const found = new Map<string, FirstRecord | null>();
  const pending = new Map<string, OffsetRange>();
  for (const range of ranges)
    if (range.start >= range.end) found.set(partitionName(range), null);
    else pending.set(partitionName(range), range);
  if (pending.size === 0) return found;

  const isolationLevel =
    side === 'target' || readsCommitted(context.properties) ? 'read_committed' : 'read_uncommitted';
  const kafka = createKafka(context, side, 'consumer', 'command');
  await using reader = new BatchReader(kafka, { isolationLevel, maxPartitionFetchBytes: FETCH_BYTES }, () => {});
  for (const range of pending.values()) reader.seek(range, range.start);

  while (pending.size > 0 && (await withDeadline(context.clock, TIMEOUT_MS, reader.ready(), () => false)))
    for (const fetched of reader.take()) {
      const name = partitionName(fetched);
      const range = pending.get(name);
      if (range === undefined) continue;
      if (fetched.kind === 'batches') {
        const records = Iterator.from(fetched.batches).flatMap((batch) => batch.records());
        const first = records.find(({ offset }) => offset >= range.start);
        if (first === undefined && fetched.nextOffset < range.end) continue;
        found.set(
          name,
          first !== undefined && first.offset < range.end ? { offset: first.offset, timestamp: first.timestamp } : null,
        );
      }
      pending.delete(name);
      reader.stop(range);
    }
  return found;
}
