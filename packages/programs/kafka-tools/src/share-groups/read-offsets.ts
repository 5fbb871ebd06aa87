/** Reads the offsets of a share group for the tool. Kafka's tool silently leaves out the partitions with errors. */
import { partitionName } from '@skarab/base';
import type { ListedShareGroupOffsets } from '@skarab/client';
import { listShareGroupOffsets, onlyResult } from '@skarab/client/admin';
import type { AdminClient } from '../client/admin-client.ts';
import type { ShareGroupsContext } from './share-groups-options.ts';

/**
 * Names each partition that the result lacks on standard error.
 *
 * @throws ApiError if the group cannot be read at all.
 */
export async function readOffsets(
  client: AdminClient,
  groupId: string,
  { stderr }: ShareGroupsContext,
): Promise<ListedShareGroupOffsets> {
  const listed = onlyResult(await listShareGroupOffsets(client, [{ groupId }]));
  for (const { error, ...at } of listed.failures ?? []) {
    const advice = error.code === 'TOPIC_AUTHORIZATION_FAILED' ? " (the brokers' principal needs DESCRIBE on it)" : '';
    stderr.write(`Warning: ${partitionName(at)} of share group '${groupId}' is left out: ${error.message}${advice}\n`);
  }
  return listed;
}
