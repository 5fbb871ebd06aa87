/**
 * Offsets of topics and of consumer groups.
 */
import type { OffsetSpec } from '@skarab/client';
import { alterGroupOffsets, deleteRecords, listOffsets, sendToGroup } from '@skarab/client/admin';
import { newOffsetFetchRequest, offsetFetchApi, withVersions } from '@skarab/protocol';
import { ensure } from '../checks.ts';
import {
  KafkaJSBrokerNotFound,
  KafkaJSDeleteTopicRecordsError,
  KafkaJSNonRetriableError,
  KafkaJSProtocolError,
} from '../errors.ts';
import type { PartitionOffset } from '../producer/transaction.ts';
import { type AdminAccess, failuresIn, resultsOf } from './admin-access.ts';
import { describeGroups } from './groups.ts';
import { throwFirst } from './topics.ts';

/** A partition with an offset, as `setOffsets` and `deleteTopicRecords` take it. */
export type SeekEntry = PartitionOffset;

/** The offset that a group has committed for a partition, as `fetchOffsets` returns it. */
export interface FetchOffsetsPartition extends PartitionOffset {
  metadata: string | null;
}

export interface TopicGroupOffsets {
  topic: string;
  partitions: FetchOffsetsPartition[];
}

export interface PartitionRange extends PartitionOffset {
  high: string;
  low: string;
}

/** Source: org.apache.kafka.common.requests.ListOffsetsRequest. */
const LATEST = -1;
const EARLIEST = -2;
/** The versions of OffsetFetch that have one group in each request. Later versions have a list of groups. */
const fetchByName = withVersions(offsetFetchApi, { max: 7 });

function required(value: unknown, name: string): void {
  if (!value || typeof value !== 'string') throw new KafkaJSNonRetriableError(`Invalid ${name} ${value}`);
}

async function partitionIds(access: AdminAccess, topic: string): Promise<number[]> {
  const { topics } = await access.metadata([topic]);
  throwFirst(topics);
  return topics[0]!.partitions.map(({ partitionIndex }) => partitionIndex).sort((a, b) => a - b);
}

/**
 * Returns a map from each partition to its first offset at or after the timestamp. The offset is -1 if there is no such
 * message.
 */
async function lookUp(access: AdminAccess, topic: string, timestamp: number): Promise<Map<number, string>> {
  const at: OffsetSpec = timestamp === LATEST ? 'latest' : timestamp === EARLIEST ? 'earliest' : new Date(timestamp);
  const partitions = (await partitionIds(access, topic)).map((partition) => ({ topic, partition, at }));
  const found = resultsOf(await listOffsets(await access.open(), partitions));
  return new Map(found.map(({ partition, offset }) => [partition, String(offset)]));
}

export async function fetchTopicOffsets(access: AdminAccess, topic: string): Promise<PartitionRange[]> {
  required(topic, 'topic');
  return access.repeat('UNKNOWN_TOPIC_OR_PARTITION', async () => {
    const [high, low] = await Promise.all([lookUp(access, topic, LATEST), lookUp(access, topic, EARLIEST)]);
    return [...high].map(([partition, offset]) => ({ partition, offset, high: offset, low: low.get(partition)! }));
  });
}

/**
 * Returns the first offset at or after the timestamp in each partition, or the end offset if there is no such message.
 */
export async function fetchTopicOffsetsByTimestamp(
  access: AdminAccess,
  topic: string,
  timestamp?: number,
): Promise<PartitionOffset[]> {
  required(topic, 'topic');
  // Accept a string too, because applications pass the timestamps of messages, which are strings.
  const timestampMs = Number(timestamp ?? LATEST);
  ensure(Number.isInteger(timestampMs), `Invalid timestamp ${timestamp}`);
  return access.repeat('UNKNOWN_TOPIC_OR_PARTITION', async () => {
    // Look up the end offsets first. The end offset is the result if no message is recent enough. In the opposite
    // order, messages that are written between the two lookups would be skipped.
    const high = await lookUp(access, topic, LATEST);
    const found = await lookUp(access, topic, timestampMs);
    return [...found].map(([partition, offset]) => ({
      partition,
      offset: Number(offset) >= 0 ? offset : high.get(partition)!,
    }));
  });
}

export interface FetchOffsetsOptions {
  groupId: string;
  /** The topics whose offsets are returned. Default: all topics with committed offsets. */
  topics?: string[];
  /**
   * Whether to resolve the placeholder offsets that `resetOffsets` commits. If true, -1 becomes the actual end offset
   * and -2 the actual start offset, and the resolved offsets are committed.
   */
  resolveOffsets?: boolean;
}

export async function fetchOffsets(access: AdminAccess, options: FetchOffsetsOptions): Promise<TopicGroupOffsets[]> {
  const { groupId, resolveOffsets = false } = options;
  const topics = options.topics ?? [];
  required(groupId, 'groupId');
  if (!Array.isArray(topics)) throw new KafkaJSNonRetriableError('Expected topics array to be set');

  const wanted = await Promise.all(
    topics.map(async (name) => ({ name, partitionIndexes: await partitionIds(access, name) })),
  );
  const request = newOffsetFetchRequest({ groupId, topics: wanted.length === 0 ? null : wanted });

  // Send OffsetFetch directly, because the client's `listGroupOffsets` leaves out the offsets -1 and -2.
  const response = await sendToGroup(await access.open(), groupId, fetchByName, request);
  throwFirst(response.topics.flatMap(({ partitions }) => partitions));

  const offsets = response.topics.map(({ name: topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partitionIndex: partition, committedOffset, metadata }) => {
      return { partition, offset: String(committedOffset), metadata: metadata || null };
    }),
  }));
  if (!resolveOffsets) return offsets;
  return Promise.all(offsets.map((topic) => resolved(access, groupId, topic)));
}

async function resolved(
  access: AdminAccess,
  groupId: string,
  { topic, partitions }: TopicGroupOffsets,
): Promise<TopicGroupOffsets> {
  const ranges = new Map((await fetchTopicOffsets(access, topic)).map((range) => [range.partition, range]));
  const found = partitions.map(({ partition, offset, metadata }) => {
    const { low, high } = ranges.get(partition)!;
    return { partition, offset: { [EARLIEST]: low, [LATEST]: high }[offset] ?? offset, metadata };
  });
  await setOffsets(access, { groupId, topic, partitions: found });
  return { topic, partitions: found };
}

export interface SetOffsetsOptions {
  groupId: string;
  topic: string;
  partitions: PartitionOffset[];
}

/**
 * Commits offsets for a group.
 *
 * @throws KafkaJSNonRetriableError while the group has members.
 */
export async function setOffsets(
  access: AdminAccess,
  { groupId, topic, partitions }: SetOffsetsOptions,
): Promise<void> {
  required(groupId, 'groupId');
  required(topic, 'topic');
  ensure(Array.isArray(partitions) && partitions.length > 0, 'Invalid partitions');
  const { state } = (await describeGroups(access, [groupId]))[0]!;
  if (state !== 'Empty' && state !== 'Dead')
    throw new KafkaJSNonRetriableError(`The consumer group must have no running instances, current state: ${state}`);
  const offsets = partitions.map(({ partition, offset }) => ({
    topic,
    partition: Number(partition),
    offset: Number(offset),
  }));
  for (const [i, { offset }] of offsets.entries())
    ensure(Number.isInteger(offset), `Invalid offset, expected a long received ${partitions[i]!.offset}`);
  resultsOf(await alterGroupOffsets(await access.open(), groupId, offsets));
}

/** Makes the group start at the end of a topic, or at its beginning with `earliest`. */
export async function resetOffsets(
  access: AdminAccess,
  {
    groupId,
    topic,
    earliest = false,
  }: { readonly groupId: string; readonly topic: string; readonly earliest?: boolean },
): Promise<void> {
  required(groupId, 'groupId');
  required(topic, 'topic');
  const offset = String(earliest ? EARLIEST : LATEST);
  const partitions = (await partitionIds(access, topic)).map((partition) => ({ partition, offset }));
  await setOffsets(access, { groupId, topic, partitions });
}

/**
 * Deletes the records before the given offsets; -1 stands for the end.
 *
 * @throws KafkaJSDeleteTopicRecordsError
 */
export async function deleteTopicRecords(
  access: AdminAccess,
  { topic, partitions }: { readonly topic: string; readonly partitions: PartitionOffset[] },
): Promise<void> {
  ensure(topic && typeof topic === 'string', `Invalid topic "${topic}"`);
  ensure(Array.isArray(partitions) && partitions.length > 0, 'Invalid partitions');
  const lows = await access.repeat('UNKNOWN_TOPIC_OR_PARTITION', () => lookUp(access, topic, EARLIEST));
  const missing = partitions.filter(({ partition }) => !lows.has(partition));
  if (missing.length > 0) {
    const error = new KafkaJSBrokerNotFound('Could not find the leader for the partition', { retriable: false });
    throw new KafkaJSDeleteTopicRecordsError({ partitions: missing.map((one) => ({ ...one, error })) });
  }

  for (const { partition, offset } of partitions) {
    if (Number(offset) === LATEST || Number(offset) >= Number(lows.get(partition))) continue;
    access.logger?.warn(
      'The requested offset is before the earliest offset maintained on the partition - no records will be deleted from this partition',
      { topic, partition, offset },
    );
  }

  const points = partitions.map(({ partition, offset }) => ({ topic, partition, before: Number(offset) }));
  const offsets = new Map(partitions.map(({ partition, offset }) => [`${topic}-${partition}`, { partition, offset }]));
  const failed = failuresIn(await deleteRecords(await access.open(), points)).map(([name, failure]) => {
    return { ...offsets.get(name)!, error: new KafkaJSProtocolError(failure) };
  });
  if (failed.length === 0) return;

  const error = new KafkaJSDeleteTopicRecordsError({ partitions: failed });
  throw error.retriable ? error : new KafkaJSNonRetriableError(error, { cause: error });
}
