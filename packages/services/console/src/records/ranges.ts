/** Finds the offsets that a search, an export or a redrive has to read. */
import { ZERO_UUID } from '@skarab/base';
import type { OffsetSpec, TopicDescription } from '@skarab/client';
import type { UnreadPartition } from '../api/records.ts';
import type { Range } from '../core/record-page.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError, partialResults } from '../host/console-error.ts';

export interface Ranges {
  readonly ranges: readonly Range[];
  /** The number of offsets after the ranges that open transactions hide. */
  readonly withheld: number;
  readonly unread: readonly UnreadPartition[];
}

export const fetchOptions = (isCommitted: boolean, fetchMaxWaitMs = 5) =>
  ({
    isolationLevel: isCommitted ? 'read_committed' : 'read_uncommitted',
    fetchMaxWaitMs,
    fetchMaxBytes: 8 << 20,
  }) as const;

/**
 * Checks the user's permission on the topic, and describes it with only the chosen partition, or with all of them.
 *
 * @throws ConsoleError 403, 404.
 * @throws KafkaError
 */
export async function describeAuthorized(
  operation: 'READ' | 'WRITE' | 'DELETE',
  view: ClusterView,
  name: string,
  partition?: number,
): Promise<TopicDescription> {
  const topic = await view.topic(name);
  if (!topic.authorizedOperations?.includes(operation))
    throw new ConsoleError(
      403,
      `This needs the ${operation} permission on the topic ${name}.`,
      'Ask the cluster administrators for an ACL.',
    );
  const partitions = topic.partitions.filter((one) => one.partition === (partition ?? one.partition));
  if (partitions.length === 0)
    throw new ConsoleError(404, `The topic ${name} has only the partitions 0 to ${topic.partitions.length - 1}.`);
  return { ...topic, partitions };
}

/**
 * Resolves with each partition's offset range from `start` to its end. Nothing is omitted silently: what the ranges
 * lack is in `unread` and `withheld`.
 *
 * @throws ConsoleError 503 if no partition can be read.
 */
export async function listRanges(
  view: ClusterView,
  { name: topic, topicId: id, partitions }: TopicDescription,
  start: OffsetSpec,
  isCommitted: boolean,
): Promise<Ranges> {
  const list = async (numbers: readonly number[], at: OffsetSpec, isStable: boolean) => {
    const queries = numbers.map((partition) => ({ topic, partition, at }));
    const { isolationLevel } = fetchOptions(isStable);
    const found = await partialResults(view.admin.listOffsets(queries, { isolationLevel }));
    return new Map(found.map(({ partition, offset }) => [partition, offset]));
  };

  const online = partitions.filter(({ leader }) => leader !== null).map(({ partition }) => partition);
  const [starts, highs] = await Promise.all([list(online, start, isCommitted), list(online, 'latest', false)]);
  // Read the last stable offsets after the high watermarks. In the opposite order, a record that arrives between the
  // two requests would seem to be withheld.
  const ends = isCommitted ? await list([...highs.keys()], 'latest', true) : highs;

  // Old brokers have no topic IDs.
  const topicId = id === ZERO_UUID ? undefined : id;
  const ranges = [] as Range[];
  const unread = [] as UnreadPartition[];
  for (const { partition, leader } of partitions) {
    const from = starts.get(partition);
    const to = ends.get(partition);
    if (from !== undefined && to !== undefined) ranges.push({ topicId, partition, from: from < 0 ? to : from, to });
    else unread.push({ partition, reason: leader === null ? 'it has no leader' : 'its leader reports no offsets' });
  }
  if (ranges.length === 0)
    throw new ConsoleError(
      503,
      `Partition ${unread[0]!.partition} of ${topic} cannot be read: ${unread[0]!.reason}.`,
      'Check that its brokers run.',
    );
  const withheld = ranges.reduce((sum, { partition, to }) => sum + Math.max(0, highs.get(partition)! - to), 0);
  return { ranges, withheld, unread };
}
