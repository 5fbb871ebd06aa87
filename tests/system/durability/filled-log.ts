/**
 * Fills partitions with known records in several small segments, and finds out which of them are readable after the
 * files were damaged.
 *
 * The timestamps of batches are far apart, so that `segment.ms` rolls segments after a few records.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ApiKey,
  ErrorCode,
  errorName,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch, iterateBatches } from '@skarab/records';
import type { RawClient } from '../../harness/raw-client/raw-client.ts';
import type { TopicPlan } from './topics.ts';
import { fetchPartition } from './verify.ts';

export const BATCH_RECORDS = 5;
const BATCHES = 24;
export const RECORDS = BATCHES * BATCH_RECORDS;
const BATCHES_PER_SEGMENT = 8;
const SEGMENT_MS = 60_000;

/** Returns the plan of a topic for `fill`. */
export function smallSegmentTopic(name: string, partitions: number): TopicPlan {
  return {
    name,
    partitions,
    configs: { 'segment.ms': String(SEGMENT_MS), 'retention.ms': '-1', 'index.interval.bytes': '200' },
  };
}

const valueAt = (partition: number, offset: number): string => `${partition}:${offset}:${'v'.repeat(offset % 50)}`;

/** Builds the batch for an offset of a partition. */
function batchAt(partition: number, offset: number, timestamp: number): Uint8Array {
  return buildBatch({
    producerId: 4000 + partition,
    producerEpoch: 0,
    baseSequence: offset,
    records: Array.from({ length: BATCH_RECORDS }, (_, i) => ({
      timestamp,
      key: Buffer.from(String(offset + i)),
      value: Buffer.from(valueAt(partition, offset + i)),
    })),
  });
}

/**
 * Appends one batch to each partition, which must get the given offset.
 *
 * @throws Error if a batch is rejected or gets another offset.
 */
export async function appendAt(
  client: RawClient,
  topic: string,
  offsets: ReadonlyMap<number, number>,
  timestamp: number,
): Promise<void> {
  const request = newProduceRequest({
    acks: -1,
    timeoutMs: 10_000,
    transactionalId: null,
    topicData: [
      newTopicProduceData({
        name: topic,
        partitionData: [...offsets].map(([index, offset]) =>
          newPartitionProduceData({ index, records: batchAt(index, offset, timestamp) }),
        ),
      }),
    ],
  });

  const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
  for (const { index, errorCode, baseOffset } of responses.flatMap(({ partitionResponses }) => partitionResponses)) {
    if (errorCode !== ErrorCode.NONE) throw new Error(`${topic}-${index}: ${errorName(errorCode)}`);
    if (Number(baseOffset) !== offsets.get(index)) {
      throw new Error(`${topic}-${index}: appended at ${baseOffset} instead of ${offsets.get(index)}`);
    }
  }
}

/** Appends BATCHES batches in three segments to every partition of a topic. */
export async function fill(client: RawClient, topic: string, partitions: number): Promise<void> {
  const start = Date.now() - 86_400_000;
  for (let batch = 0; batch < BATCHES; batch++) {
    const timestamp = start + Math.floor(batch / BATCHES_PER_SEGMENT) * 2 * SEGMENT_MS;
    const offsets = new Map(Array.from({ length: partitions }, (_, i) => [i, batch * BATCH_RECORDS]));
    await appendAt(client, topic, offsets, timestamp);
  }
}

/** The records of a partition that a client can read. */
export interface Remains {
  /** Number of correct records from the start without a gap. */
  readonly intact: number;
  /** Offsets of batches with a wrong checksum. */
  readonly damaged: readonly number[];
  /** Offsets of wrong records in batches with a correct checksum. */
  readonly wrong: readonly number[];
  /** Total number of correct records. */
  readonly right: number;
  readonly highWatermark: number;
  /** The offset at which fetching fails, and the error. */
  readonly stuck: string | undefined;
}

/** Reads a partition from offset 0 up to its high watermark or the first error. */
export async function readRemains(client: RawClient, topic: string, partition: number): Promise<Remains> {
  const damaged: number[] = [];
  const wrong: number[] = [];
  let [intact, right, offset, highWatermark] = [0, 0, 0, -1];
  let stuck: string | undefined;

  while (stuck === undefined && (highWatermark < 0 || offset < highWatermark)) {
    const from = offset;

    try {
      const fetched = await fetchPartition(client, topic, partition, offset);
      highWatermark = fetched.highWatermark;

      for (const batch of iterateBatches(fetched.records)) {
        if (!batch.isValidCrc()) damaged.push(batch.baseOffset);
        else {
          for (const record of batch.records()) {
            if (record.offset < from) continue;
            if (Buffer.from(record.value ?? []).toString() !== valueAt(partition, record.offset))
              wrong.push(record.offset);
            else {
              right++;
              if (record.offset === intact) intact++;
            }
          }
        }

        offset = Math.max(offset, batch.nextOffset);
      }
    } catch (error) {
      stuck = `at ${offset}: ${(error as Error).message}`;
    }

    if (stuck === undefined && offset === from && offset < highWatermark) stuck = `at ${offset}: no records`;
    await sleep(0);
  }

  return { intact, damaged, wrong, right, highWatermark, stuck };
}

/** Returns the paths of all segment files with this suffix, oldest first. */
export function segmentFiles(directory: string, suffix: string): string[] {
  return readdirSync(directory)
    .filter((name) => /^\d{20}\./.test(name) && name.endsWith(suffix))
    .sort()
    .map((name) => join(directory, name));
}
