/** `--delete-offsets` of the tools for consumer groups and streams groups. */

import { partitionName } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { deleteGroupOffsets as deleteThem } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { apiException } from '../client/api-exception.ts';
import { leadersOf } from '../client/leader-requests.ts';
import { tableText } from '../columns.ts';
import { parseTopicPartitions } from './topic-partitions.ts';

/** Errors that concern the whole group. They are printed with Kafka's default messages. */
export const GROUP_ERRORS: readonly ErrorCode[] = [
  ErrorCode.INVALID_GROUP_ID,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.NON_EMPTY_GROUP,
];
const PARTITION_ERRORS: readonly ErrorCode[] = [
  ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
];

/** The results, keyed by `partitionName`. For a topic that does not exist, the key is the topic name. */
type Results = Map<string, { readonly partition: TopicPartition; readonly error: ApiError | undefined }>;

/**
 * Deletes the group's offsets for arguments such as `orders` or `orders:0,1`, and prints the outcome.
 *
 * @throws UsageError
 * @throws TransportError
 */
export async function deleteGroupOffsets(
  client: AdminClient,
  groupId: string,
  texts: readonly string[],
  stdout: Output,
): Promise<void> {
  const results: Results = new Map();
  const partitions = new Map<string, TopicPartition>();
  for (const text of texts) {
    for (const partition of await partitionsOfTopic(client, text, results))
      partitions.set(partitionName(partition), partition);
  }

  const groupError = await deleteCommittedOffsets(client, groupId, [...partitions.values()], results);
  const first =
    groupError ??
    partitions
      .keys()
      .map((name) => results.get(name)!.error)
      .find(Boolean);
  if (first === undefined) stdout.write(`Request succeeded for deleting offsets from group ${groupId}.\n`);
  else if (GROUP_ERRORS.includes(first.errorCode)) stdout.write(`\nError: ${first.message}\n`);
  else if (PARTITION_ERRORS.includes(first.errorCode))
    stdout.write('\nError: Encountered some partition-level error, see the follow-up details.\n');
  else stdout.write(`\nError: Encountered some unknown error: ${first.code}\n`);

  const rows = [...results.values()].sort((a, b) => (sortKey(a.partition) < sortKey(b.partition) ? -1 : 1));
  const table = tableText(rows, [
    { title: 'TOPIC', cell: (row) => row.partition.topic, minWidth: 15 },
    { title: 'PARTITION', cell: (row) => (row.partition.partition < 0 ? null : row.partition.partition), width: 10 },
    { title: 'STATUS', cell: (row) => (row.error ? `Error: ${apiException(row.error)}` : 'Successful'), width: 15 },
  ]);
  stdout.write(`\n${table}`);
}

const sortKey = ({ topic, partition }: TopicPartition): string => `${topic}${partition}`;

/**
 * Returns the partitions that an argument such as `orders` or `orders:0,1` selects. For a topic that does not exist, it
 * adds an error to the results.
 */
async function partitionsOfTopic(client: AdminClient, text: string, results: Results): Promise<TopicPartition[]> {
  if (text.includes(':')) return parseTopicPartitions(text);
  try {
    return [...(await leadersOf(client, [text])).values()];
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    results.set(text, { partition: { topic: text, partition: -1 }, error });
    return [];
  }
}

/** Deletes the offsets, and returns the group-level error. The errors of partitions are added to the results. */
async function deleteCommittedOffsets(
  client: AdminClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  results: Results,
): Promise<ApiError | undefined> {
  try {
    const outcomes = await deleteThem(client, groupId, partitions);
    for (const partition of partitions) {
      const outcome = outcomes.get(partitionName(partition));
      results.set(partitionName(partition), { partition, error: outcome instanceof ApiError ? outcome : undefined });
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    for (const partition of partitions) results.set(partitionName(partition), { partition, error });
    return error;
  }
}
