/**
 * The invariant that no record within retention disappears. Runs are shorter than any retention by time.
 */
import { ApiKey, type ListOffsetsResponse, newListOffsetsRequest } from '@skarab/protocol';
import type { RawClient } from '../../../harness/raw-client/raw-client.ts';
import { readPartition } from '../verify.ts';
import type { PartitionAccount } from './account.ts';

const EARLIEST_TIMESTAMP = -2n;
/** A leader counts the batches in flight towards `retention.bytes`, and its successor may not have got them. */
const IN_FLIGHT_BYTES = 16 * 1024;

/**
 * Compares a partition with its account. Acknowledged records may only be missing at the start, and only if the rest
 * fills `retentionBytes`.
 *
 * @throws If a record is missing or wrong.
 */
export async function auditRetained(
  client: RawClient,
  account: PartitionAccount,
  retentionBytes?: number,
): Promise<void> {
  for (;;) {
    const startOffset = retentionBytes === undefined ? 0 : await startOffsetOf(client, account);
    try {
      const bytes = await auditFrom(client, account, startOffset);
      if (startOffset === 0 || bytes + IN_FLIGHT_BYTES >= retentionBytes!) return;
      throw new Error(
        `${account.topic}-${account.partition} starts at ${startOffset}, with ${bytes} of ${retentionBytes} bytes`,
      );
    } catch (error) {
      // Retention may delete segments during the read. The producers have stopped, so that ends.
      if (retentionBytes === undefined || (await startOffsetOf(client, account)) === startOffset) throw error;
    }
  }
}

/** Returns the size of the records. */
async function auditFrom(client: RawClient, account: PartitionAccount, startOffset: number): Promise<number> {
  const audit = account.audit(startOffset);
  let bytes = 0;
  const check: Parameters<typeof readPartition>[3] = (batch, offset) => {
    bytes += batch.sizeInBytes;
    return audit.check(batch, offset);
  };
  await readPartition(client, account.topic, account.partition, check, startOffset, startOffset);
  audit.end();
  return bytes;
}

async function startOffsetOf(client: RawClient, { topic, partition }: PartitionAccount): Promise<number> {
  const partitions = [{ partitionIndex: partition, currentLeaderEpoch: -1, timestamp: EARLIEST_TIMESTAMP }];
  const request = newListOffsetsRequest({ replicaId: -1, topics: [{ name: topic, partitions }] });
  const { topics } = await client.call<ListOffsetsResponse>(ApiKey.LIST_OFFSETS, 9, request);
  return Number(topics[0]!.partitions[0]!.offset);
}
