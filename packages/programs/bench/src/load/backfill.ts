/** Reads a topic once from its beginning, with the fetch sizes of Java's consumer but without decoding the records. */
import { connect, type LoadMarks, now, type RawLoadOptions, type RawLoadResult, Samples } from '@skarab/load';
import {
  ErrorCode,
  errorName,
  fetchApi,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
} from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';

const PARTITION_MAX_BYTES = 1 << 20;

/** The connections share the partitions. Each has one fetch in flight, until its partitions or the time are used up. */
export async function backfill(options: RawLoadOptions, marks: LoadMarks): Promise<RawLoadResult> {
  const { leaders, topic, connections, seconds } = options;
  const { address, partitions: all } = leaders[0]!;
  const counted = { requests: 0, bytes: 0, latencies: new Samples() };
  marks.onBegin();
  const startMs = now();

  const read = async (index: number): Promise<void> => {
    using cleanUp = new DisposableStack();
    const client = cleanUp.adopt(await connect(address), (connection) => connection.close());
    const offsets = new Map(all.filter((one) => one % connections === index).map((one) => [one, 0n]));

    while (offsets.size > 0 && now() < startMs + seconds * 1000) {
      const partitions = Array.from(offsets, ([partition, fetchOffset]) =>
        newFetchRequestFetchPartition({ partition, fetchOffset, partitionMaxBytes: PARTITION_MAX_BYTES }),
      );
      const topics = [newFetchRequestFetchTopic({ topic: topic.name, topicId: topic.topicId, partitions })];
      const sentMs = now();
      const response = await client.send(
        fetchApi,
        newFetchRequest({ maxWaitMs: 500, minBytes: 1, maxBytes: 50 << 20, sessionEpoch: -1, topics }),
      );
      counted.latencies.add(now() - sentMs);
      counted.requests++;
      checkError(response);

      for (const fetched of response.responses.flatMap((one) => one.partitions)) {
        checkError(fetched);
        const { partitionIndex, records, highWatermark } = fetched;
        for (const batch of records instanceof Uint8Array ? iterateBatches(records) : []) {
          counted.bytes += batch.sizeInBytes;
          offsets.set(partitionIndex, BigInt(batch.nextOffset));
        }
        if (offsets.get(partitionIndex)! >= highWatermark) offsets.delete(partitionIndex);
      }
    }
  };

  await Promise.all(Array.from({ length: connections }, (_, index) => read(index)));
  marks.onEnd();
  return { ...counted, seconds: (now() - startMs) / 1000 };
}

function checkError({ errorCode }: { readonly errorCode: number }): void {
  if (errorCode !== ErrorCode.NONE) throw new Error(`a fetch failed with ${errorName(errorCode)}`);
}
