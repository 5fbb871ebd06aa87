/**
 * Converts fetched batches into what a source task yields: whole batches if the worker accepts them, and otherwise
 * single records.
 */
import { type Clock, nextTurn, type TimeSlice } from '@skarab/base';
import type { FetchedBatches } from '@skarab/client/batches';
import { type SourceItem, schemaOf } from '@skarab/connector';
import { BatchBuilder, compressInBackground, RECORD_BATCH_OVERHEAD, type RecordBatch } from '@skarab/records';
import { groupBatches, type MergeSizes, maxMergedBytes } from '../core/copy-plan.ts';
import type { MirroredItem, MirroredPartition, Ranges } from './mirrored-partition.ts';

const BYTES = schemaOf.bytes({ optional: true });
/** Limits the memory of a merged batch whose records compress very well. */
const MAX_UNCOMPRESSED_BYTES = 8 * 1024 * 1024;
/**
 * The most that a record can grow when it moves to another batch, where its offset and timestamp deltas may need longer
 * varints.
 */
const DELTA_BYTES = 16;

export interface Scheduling {
  readonly clock: Clock;
  readonly slice: TimeSlice;
}

/**
 * Yields the records of a fetch response one by one.
 *
 * @throws CorruptDataError
 */
export function* toRecords(fetched: FetchedBatches, partition: MirroredPartition): Generator<MirroredItem> {
  for (const batch of fetched.batches)
    for (const { offset, timestamp, key, value, headers, sizeInBytes } of batch.records()) {
      if (offset < fetched.offset) continue;
      yield Object.assign(
        partition.createItem([{ offset, length: 1 }], sizeInBytes, timestamp, batch.partitionLeaderEpoch),
        {
          keySchema: BYTES,
          key,
          valueSchema: BYTES,
          value,
          timestamp: timestamp < 0 ? undefined : timestamp,
          headers: headers.map((header) => ({ name: header.key, schema: BYTES, value: header.value })),
        },
      );
    }
}

/**
 * Adds the batches of a fetch response to `items`, each either unchanged or merged with its neighbors.
 *
 * @throws CorruptDataError. The batches before the damage have then been added.
 */
export async function addBatches(
  items: SourceItem[],
  fetched: FetchedBatches,
  partition: MirroredPartition,
  sizes: MergeSizes,
  scheduling: Scheduling,
): Promise<void> {
  const add = (value: Uint8Array, ranges: Ranges, recordCount: number, last: RecordBatch): void => {
    const item = partition.createItem(ranges, value.length, last.maxTimestamp, last.partitionLeaderEpoch);
    items.push(Object.assign(item, { value, recordCount }));
  };

  for (const { batches, isWhole } of groupBatches(fetched.batches, fetched.offset, sizes)) {
    const { view, baseOffset, recordCount } = batches[0]!;
    if (isWhole) add(view, [{ offset: baseOffset, length: recordCount }], recordCount, batches[0]!);
    else
      for await (const { builder, ranges, last } of merged(batches, fetched.offset, sizes, scheduling)) {
        if (builder.options.compression !== 'none')
          await compressInBackground(builder, () => nextTurn(scheduling.clock));
        add(builder.build(), ranges, builder.recordCount, last);
      }
    if (scheduling.slice.isOver) await scheduling.slice.renew();
  }
}

/**
 * Re-encodes the records from `offset` on, keeping their codec and timestamps. It usually yields one batch, and more if
 * the size limit requires it. A record that the target may reject for its size gets a batch of its own. Otherwise the
 * producer would split the batch, and write its other records again with each attempt.
 */
async function* merged(batches: readonly RecordBatch[], offset: number, sizes: MergeSizes, { slice }: Scheduling) {
  const compression = batches[0]!.compressionType;
  const limit = compression === 'none' ? maxMergedBytes(sizes) : MAX_UNCOMPRESSED_BYTES;
  let unread = batches.reduce((sum, batch) => sum + batch.sizeInBytes + batch.recordCount * DELTA_BYTES, 0);

  const begin = () => ({
    builder: new BatchBuilder({ compression }, Math.min(RECORD_BATCH_OVERHEAD + unread, limit)),
    ranges: [] as Ranges,
    last: batches[0]!,
    isFull: false,
  });
  let part = begin();

  for (const batch of batches) {
    for (const record of batch.records()) {
      if (record.offset < offset) continue;
      const size = part.builder.uncompressedSizeInBytes + record.sizeInBytes + DELTA_BYTES;
      const isOversized = record.sizeInBytes > sizes.maxBytes - RECORD_BATCH_OVERHEAD;
      if ((size > limit || isOversized || part.isFull) && part.ranges.length > 0) {
        yield part;
        part = begin();
      }
      const { timestamp, key, value, headers } = record;
      part.builder.append({ timestamp, key, value, headers });
      part.last = batch;
      part.isFull = isOversized;
      const last = part.ranges.at(-1);
      if (last !== undefined && last.offset + last.length === record.offset) last.length++;
      else part.ranges.push({ offset: record.offset, length: 1 });
    }

    unread -= batch.sizeInBytes;
    if (slice.isOver) await slice.renew();
  }

  if (part.ranges.length > 0) yield part;
}
