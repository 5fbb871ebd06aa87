/**
 * Creates topics, waits until they are ready, and appends single records. It uses plain requests, because scenarios
 * measure these steps, and a client's backoff would be measured too.
 */
import type { Uuid } from '@skarab/base';
import type { ClientConnection } from '@skarab/connections';
import {
  createTopicsApi,
  ErrorCode,
  errorName,
  fetchApi,
  metadataApi,
  newCreatableTopic,
  newCreatableTopicConfig,
  newCreateTopicsRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newMetadataRequest,
  newMetadataRequestTopic,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  produceApi,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { retry } from './time.ts';

const SERVER_TIMEOUT_MS = 60_000;
/** After this timeout callers retry, as clients do. */
const APPEND_TIMEOUT_MS = 10_000;
/** Interval of metadata requests: short enough to measure milliseconds, long enough not to load the broker. */
const POLL_MS = 2;

/** Identifies a topic in requests, which use its name or its ID depending on their version. */
export interface TopicName {
  readonly name: string;
  readonly topicId: Uuid;
}

/**
 * Creates a topic unless it exists.
 *
 * @throws Error with the error code's name.
 */
export async function createTopic(
  client: ClientConnection,
  name: string,
  numPartitions: number,
  replicationFactor = 1,
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  const topic = newCreatableTopic({
    name,
    numPartitions,
    replicationFactor,
    configs: Object.entries(configs).map(([key, value]) => newCreatableTopicConfig({ name: key, value })),
  });

  const { topics } = await client.send(
    createTopicsApi,
    newCreateTopicsRequest({ topics: [topic], timeoutMs: SERVER_TIMEOUT_MS }),
  );
  const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage } = topics[0] ?? {};
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
  throw new Error(`cannot create ${name}: ${errorName(errorCode)} ${errorMessage ?? ''}`);
}

/**
 * Waits until each of `numPartitions` partitions has a leader that serves fetches, and has all replicas in sync. Polls
 * every `pollMs`.
 *
 * JVM Kafka publishes a leader in the metadata shortly before that leader serves requests. So with one node, this also
 * checks that fetches succeed. In a cluster, it relies on the metadata, because `client` is connected to only one node.
 */
export async function awaitLeaders(
  client: ClientConnection,
  name: string,
  numPartitions: number,
  pollMs = POLL_MS,
  timeoutMs = SERVER_TIMEOUT_MS,
): Promise<TopicName> {
  let brokers = 0;
  const topic = await retry(`leaders of ${name}`, timeoutMs, pollMs, async () => {
    const topics = [newMetadataRequestTopic({ name })];
    const response = await client.send(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation: false }));
    const found = response.topics[0];
    if (found === undefined || found.errorCode !== ErrorCode.NONE) return undefined;
    const led = found.partitions.filter((one) => one.errorCode === ErrorCode.NONE && one.leaderId >= 0);
    const isComplete = led.every(({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length);
    brokers = response.brokers.length;
    return led.length === numPartitions && isComplete ? { name, topicId: found.topicId } : undefined;
  });
  if (brokers > 1) return topic;

  await awaitFetches(
    client,
    topic,
    Array.from({ length: numPartitions }, (_, partition) => partition),
    pollMs,
  );
  return topic;
}

/** Waits until the broker at the other end of `client` serves fetches from these partitions. */
export async function awaitFetches(
  client: ClientConnection,
  topic: TopicName,
  partitions: readonly number[],
  pollMs: number,
): Promise<void> {
  await retry(`fetches from ${topic.name}`, SERVER_TIMEOUT_MS, pollMs, async () => {
    return (await isServed(client, topic, partitions)) ? true : undefined;
  });
}

/** Returns true if a fetch of one byte from each partition succeeds. */
async function isServed(client: ClientConnection, topic: TopicName, indexes: readonly number[]): Promise<boolean> {
  const partitions = indexes.map((partition) => newFetchRequestFetchPartition({ partition, partitionMaxBytes: 1 }));
  const topics = [newFetchRequestFetchTopic({ topic: topic.name, topicId: topic.topicId, partitions })];
  const request = newFetchRequest({ maxWaitMs: 0, minBytes: 0, maxBytes: 1, sessionEpoch: -1, topics });
  const { errorCode, responses } = await client.send(fetchApi, request);
  const served = responses.flatMap((response) => response.partitions).filter((one) => one.errorCode === ErrorCode.NONE);
  return errorCode === ErrorCode.NONE && served.length === indexes.length;
}

/**
 * Appends a small record to each partition, in one request with acks=all. Resolves with the partitions that have
 * acknowledged it.
 */
export async function append(
  client: ClientConnection,
  topic: TopicName,
  partitions: readonly number[],
): Promise<number[]> {
  const records = buildBatch({ records: [{ timestamp: Date.now(), key: null, value: Buffer.from('bench') }] });
  const partitionData = partitions.map((index) => newPartitionProduceData({ index, records: Buffer.from(records) }));
  const request = newProduceRequest({
    acks: -1,
    timeoutMs: APPEND_TIMEOUT_MS,
    topicData: [newTopicProduceData({ ...topic, partitionData })],
  });
  const { responses } = await client.send(produceApi, request);
  const results = responses[0]?.partitionResponses ?? [];
  return results.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ index }) => index);
}
