/**
 * Reads a partition and compares it with its ledger.
 */

import {
  ApiKey,
  ErrorCode,
  errorName,
  type FetchResponse,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
} from '@skarab/protocol';
import { iterateBatches, type RecordBatch } from '@skarab/records';
import { until } from '../../harness/eventually.ts';
import type { RawClient } from '../../harness/raw-client/raw-client.ts';
import type { PartitionLedger } from './ledger.ts';

const FETCH_VERSION = 12;

/**
 * Fetches from a partition; retries until it has a leader.
 *
 * @throws Error with any other error, or after a timeout.
 */
export async function fetchPartition(
  client: RawClient,
  topic: string,
  partition: number,
  offset: number,
): Promise<{ records: Uint8Array; highWatermark: number; logStartOffset: number }> {
  const request = newFetchRequest({
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 8 << 20,
    topics: [
      newFetchRequestFetchTopic({
        topic,
        partitions: [
          newFetchRequestFetchPartition({ partition, fetchOffset: BigInt(offset), partitionMaxBytes: 8 << 20 }),
        ],
      }),
    ],
  });

  return await until(async () => {
    const response = await client.call<FetchResponse>(ApiKey.FETCH, FETCH_VERSION, request);
    const result = response.responses[0]?.partitions[0];
    const errorCode = result?.errorCode ?? response.errorCode;
    if (result !== undefined && errorCode === ErrorCode.NONE) {
      return {
        records: (result.records ?? new Uint8Array(0)) as Uint8Array,
        highWatermark: Number(result.highWatermark),
        logStartOffset: Number(result.logStartOffset),
      };
    }
    const mayPass =
      errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (!mayPass) throw new Error(`fetch of ${topic}-${partition}: ${errorName(errorCode)}`);
    return false;
  }, `a fetch of ${topic}-${partition}`);
}

/**
 * Reads a partition from `from` to its high watermark, and returns the end offset. `check` receives each batch with the
 * expected offset, and returns the offset after the batch.
 *
 * @throws Error with the errors of `check`, or if the log start offset is not `start`.
 */
export async function readPartition(
  client: RawClient,
  topic: string,
  partition: number,
  check: (batch: RecordBatch, offset: number) => number,
  from = 0,
  start = 0,
): Promise<number> {
  let offset = from;
  for (;;) {
    const { records, highWatermark, logStartOffset } = await fetchPartition(client, topic, partition, offset);
    if (logStartOffset !== start) throw new Error(`${topic}-${partition}: the log starts at ${logStartOffset}`);
    let progress = false;
    for (const batch of iterateBatches(records)) {
      offset = check(batch, offset);
      progress = true;
    }
    if (offset >= highWatermark) return offset;
    if (!progress)
      throw new Error(`${topic}-${partition}: no records at ${offset}, below the high watermark ${highWatermark}`);
  }
}

/**
 * Reads a partition from `from` to its high watermark, checks every record, and sets `readBack` of the ledger.
 *
 * @throws the same errors as `readPartition`.
 */
export async function verifyPartition(client: RawClient, ledger: PartitionLedger, from = 0, start = 0): Promise<void> {
  const { topic, partition } = ledger;
  const offset = await readPartition(client, topic, partition, (batch, at) => ledger.check(batch, at), from, start);
  if (offset < ledger.acknowledged) {
    throw new Error(`${topic}-${partition}: ends at ${offset}, but ${ledger.acknowledged} records were acknowledged`);
  }
  if (offset > ledger.nextSequence) {
    throw new Error(`${topic}-${partition}: ends at ${offset}, but only ${ledger.nextSequence} records were sent`);
  }
  ledger.readBack = offset;
}
