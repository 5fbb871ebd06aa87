/** Reads the offsets that a streams group has committed for its external input topics. */
import type { CommittedOffset } from '@skarab/client';
import { describeStreamsGroups, onlyResult } from '@skarab/client/admin';
import type { AdminClient } from '../client/admin-client.ts';
import { committedOffsets } from '../client/group-requests.ts';

/**
 * Returns the offsets, keyed by `partitionName`.
 *
 * @throws ApiError
 */
export async function committedInputs(client: AdminClient, groupId: string): Promise<Map<string, CommittedOffset>> {
  const { subtopologies } = onlyResult(await describeStreamsGroups(client, [groupId]));
  const topics = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const committed = await committedOffsets(client, groupId);
  return new Map([...committed].filter(([, { topic }]) => topics.has(topic)));
}
