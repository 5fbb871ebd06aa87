/**
 * Reads partitions like a consumer with `read_committed`: up to the last stable offset, without aborted records and
 * markers.
 */

import {
  ApiKey,
  ErrorCode,
  type FetchResponse,
  type FetchResponsePartitionData,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
} from '@skarab/protocol';
import { ControlRecordType, iterateBatches, parseControlRecordType } from '@skarab/records';
import { until } from '../../harness/eventually.ts';
import type { RawClient } from '../../harness/raw-client/raw-client.ts';

const READ_COMMITTED = 1;

/** Fetches from a partition; retries until it has a leader. */
async function fetchCommitted(
  client: RawClient,
  topic: string,
  partition: number,
  offset: number,
): Promise<FetchResponsePartitionData> {
  const at = newFetchRequestFetchPartition({ partition, fetchOffset: BigInt(offset), partitionMaxBytes: 8 << 20 });
  const request = newFetchRequest({
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 8 << 20,
    isolationLevel: READ_COMMITTED,
    topics: [newFetchRequestFetchTopic({ topic, partitions: [at] })],
  });

  return await until(async () => {
    const response = await client.call<FetchResponse>(ApiKey.FETCH, 12, request);
    const result = response.responses[0]?.partitions[0];
    return result?.errorCode === ErrorCode.NONE && result;
  }, `a fetch of ${topic}-${partition}`);
}

/**
 * Waits until no transaction of a partition is open.
 *
 * @throws Error after a timeout.
 */
export async function waitUntilStable(client: RawClient, topic: string, partition: number): Promise<void> {
  await until(async () => {
    const { lastStableOffset, highWatermark } = await fetchCommitted(client, topic, partition, 0);
    return lastStableOffset === highWatermark;
  }, `all transactions in ${topic}-${partition} to end`);
}

/** Returns the values of all committed records of a partition, in order. */
export async function readCommitted(client: RawClient, topic: string, partition: number): Promise<string[]> {
  const values: string[] = [];

  for (let offset = 0; ; ) {
    const { records, abortedTransactions, lastStableOffset } = await fetchCommitted(client, topic, partition, offset);
    const aborted = [...(abortedTransactions ?? [])].sort((a, b) => Number(a.firstOffset - b.firstOffset));
    const aborting = new Set<number>();

    for (const batch of iterateBatches((records ?? new Uint8Array(0)) as Uint8Array)) {
      while (aborted.length > 0 && aborted[0]!.firstOffset <= BigInt(batch.lastOffset))
        aborting.add(Number(aborted.shift()!.producerId));
      const isAborted = batch.isTransactional && aborting.has(batch.producerId);
      for (const { key, value } of batch.records()) {
        if (batch.isControlBatch) {
          if (parseControlRecordType(key) === ControlRecordType.ABORT) aborting.delete(batch.producerId);
        } else if (!isAborted) values.push(Buffer.from(value ?? []).toString());
      }
      offset = batch.nextOffset;
    }

    if (offset >= Number(lastStableOffset)) return values;
  }
}
