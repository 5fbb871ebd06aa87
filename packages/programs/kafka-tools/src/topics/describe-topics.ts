/** `--list` and `--describe` of `skarab topics`. */
import { StateError, TransportError, type Uuid, ZERO_UUID } from '@skarab/base';
import { checkResponse } from '@skarab/client/admin';
import { ConfigSource } from '@skarab/config';
import {
  type DescribeTopicPartitionsResponseCursor,
  type DescribeTopicPartitionsResponsePartition,
  describeConfigsApi,
  describeTopicPartitionsApi,
  ErrorCode,
  listPartitionReassignmentsApi,
  metadataApi,
  newDescribeConfigsRequest,
  newDescribeTopicPartitionsRequest,
  newListPartitionReassignmentsRequest,
  newMetadataRequest,
  type OngoingPartitionReassignment,
} from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { checkUuidText } from '../uuid-text.ts';
import { allTopics, findTopics } from './find-topics.ts';
import type { TopicsArguments, TopicsContext } from './topics-options.ts';

const TOPIC_RESOURCE = 2;
const PARTITIONS_PER_RESPONSE = 2000;

type Partition = Pick<
  DescribeTopicPartitionsResponsePartition,
  'partitionIndex' | 'leaderId' | 'replicaNodes' | 'isrNodes' | 'eligibleLeaderReplicas' | 'lastKnownElr'
>;

interface Topic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: Partition[];
}

/** The configurations of a topic, by name. `overrides` has the configurations that differ from Kafka's defaults. */
interface TopicConfigs {
  readonly minInsyncReplicas: number;
  readonly overrides: ReadonlyMap<string, string | null>;
}

export async function listTopics({ args, stdout, connect }: TopicsContext): Promise<void> {
  const names = await findTopics(await connect(), args, true);
  if (!args.has('json')) stdout.write(`${names.join('\n')}\n`);
  else for (const name of names) stdout.write(`${JSON.stringify({ name })}\n`);
}

export async function describeTopics({ args, stdout, connect }: TopicsContext): Promise<void> {
  const client = await connect();
  const topics = await selectedTopics(client, args);
  if (topics.length === 0) return;

  const [configs, reassignments, { brokers }] = await Promise.all([
    topicConfigs(client, topics),
    ongoingReassignments(client, topics),
    client.send(metadataApi, newMetadataRequest({ topics: [] })),
  ]);
  const liveBrokers = new Set(brokers.map(({ nodeId }) => nodeId));

  for (const topic of topics) {
    const config = configs.get(topic.name)!;
    const reassignmentOf = ({ partitionIndex }: Partition): OngoingPartitionReassignment | undefined =>
      reassignments.get(`${topic.name}-${partitionIndex}`);
    const isReported = partitionFilter(args, config.minInsyncReplicas, liveBrokers, reassignmentOf);

    const partitions = topic.partitions.filter(isReported ?? (() => true));
    const isShown = isReported
      ? partitions.length > 0
      : !args.has('topics-with-overrides') || config.overrides.size > 0;
    if (!isShown) continue;
    if (args.has('json')) {
      stdout.write(`${JSON.stringify(topicJson(topic, partitions, config, reassignmentOf))}\n`);
      continue;
    }

    if (isReported === undefined) stdout.write(topicLine(topic, config, reassignmentOf));
    if (args.has('topics-with-overrides')) continue;
    for (const partition of partitions) stdout.write(partitionLine(topic.name, partition, reassignmentOf(partition)));
  }
}

async function selectedTopics(client: AdminClient, args: TopicsArguments): Promise<Topic[]> {
  const topicId = args.value('topic-id');
  if (topicId !== undefined) {
    checkUuidText(topicId);
    if (topicId !== ZERO_UUID) {
      const found = (await allTopics(client)).filter((topic) => topic.topicId === topicId);
      if (found.length === 0 && !args.has('if-exists'))
        throw new StateError(`TopicId '${topicId}' does not exist as expected`);
      return found.map((topic) => withoutElr(topic));
    }
  }
  const names = await findTopics(client, args);
  const topics = await partitionsOf(client, names, args.integer('partition-size-limit-per-response'));
  for (const { partitions } of topics) partitions.sort((a, b) => a.partitionIndex - b.partitionIndex);
  return topics;
}

const withoutElr = ({ name, topicId, partitions }: Awaited<ReturnType<typeof allTopics>>[number]): Topic => ({
  name,
  topicId,
  partitions: partitions.map((partition) => ({ ...partition, eligibleLeaderReplicas: null, lastKnownElr: null })),
});

async function partitionsOf(
  client: AdminClient,
  names: readonly string[],
  responsePartitionLimit: number = PARTITIONS_PER_RESPONSE,
): Promise<Topic[]> {
  // Return early, because a request without names would return all topics.
  if (names.length === 0) return [];
  const topics = new Map<string, Topic>();
  let cursor: DescribeTopicPartitionsResponseCursor | null = null;

  do {
    const request = newDescribeTopicPartitionsRequest({
      topics: names.map((name) => ({ name })),
      responsePartitionLimit,
      cursor,
    });
    const response = await client.send(describeTopicPartitionsApi, request).catch(async (error: unknown) => {
      // Brokers before Kafka 3.8 lack DescribeTopicPartitions, so fall back on a Metadata request.
      if (error instanceof TransportError && error.code === 'UNSUPPORTED_VERSION') return undefined;
      throw error;
    });
    if (response === undefined)
      return (await allTopics(client)).filter(({ name }) => names.includes(name)).map(withoutElr);

    for (const { name, topicId, partitions, errorCode } of response.topics) {
      checkResponse(errorCode);
      // A topic with many partitions continues in the next response.
      const known = topics.get(name!);
      if (known === undefined) topics.set(name!, { name: name!, topicId, partitions });
      else known.partitions.push(...partitions);
    }

    cursor = response.nextCursor;
  } while (cursor !== null);

  return [...topics.values()];
}

async function topicConfigs(client: AdminClient, topics: readonly Topic[]): Promise<Map<string, TopicConfigs>> {
  const resources = topics.map(({ name }) => ({
    resourceType: TOPIC_RESOURCE,
    resourceName: name,
    configurationKeys: null,
  }));
  const { results } = await client.send(describeConfigsApi, newDescribeConfigsRequest({ resources }));
  return new Map(
    results.map(({ resourceName, configs, errorCode, errorMessage }) => {
      checkResponse(errorCode, errorMessage);
      const changed = configs
        .filter(({ configSource }) => configSource !== ConfigSource.DEFAULT_CONFIG)
        .sort((a, b) => (a.name < b.name ? -1 : 1));
      const minInsyncReplicas = Number(configs.find(({ name }) => name === 'min.insync.replicas')?.value);
      return [resourceName, { minInsyncReplicas, overrides: new Map(changed.map(({ name, value }) => [name, value])) }];
    }),
  );
}

/**
 * Returns the ongoing reassignments, keyed by `topic-partition`. The result is empty if this user is not authorized to
 * list them.
 */
async function ongoingReassignments(
  client: AdminClient,
  topics: readonly Topic[],
): Promise<Map<string, OngoingPartitionReassignment>> {
  const request = newListPartitionReassignmentsRequest({
    timeoutMs: client.requestTimeoutMs,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitionIndexes: partitions.map(({ partitionIndex }) => partitionIndex),
    })),
  });
  const response = await client.send(listPartitionReassignmentsApi, request);
  if (response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return new Map();

  checkResponse(response.errorCode, response.errorMessage);
  return new Map(
    response.topics.flatMap(({ name, partitions }) =>
      partitions.map((partition) => [`${name}-${partition.partitionIndex}`, partition] as const),
    ),
  );
}

/** Returns the filter for --under-replicated-partitions and similar options, or undefined without such an option. */
function partitionFilter(
  args: TopicsArguments,
  minInsyncReplicas: number,
  liveBrokers: ReadonlySet<number>,
  reassignmentOf: (partition: Partition) => OngoingPartitionReassignment | undefined,
): ((partition: Partition) => boolean) | undefined {
  const conditions = {
    'under-replicated-partitions': (partition: Partition) =>
      replicationFactor(partition, reassignmentOf(partition)) > partition.isrNodes.length,
    'unavailable-partitions': ({ leaderId }: Partition) => !liveBrokers.has(leaderId),
    'under-min-isr-partitions': ({ leaderId, isrNodes }: Partition) =>
      leaderId < 0 || isrNodes.length < minInsyncReplicas,
    'at-min-isr-partitions': ({ isrNodes }: Partition) => isrNodes.length === minInsyncReplicas,
  } as const;
  const wanted = (Object.keys(conditions) as (keyof typeof conditions)[]).filter((name) => args.has(name));
  if (wanted.length === 0) return undefined;
  return (partition) => wanted.some((name) => conditions[name](partition));
}

/**
 * Returns the replication factor of a partition. Replicas that a reassignment adds don't count until the reassignment
 * is complete.
 */
function replicationFactor(
  { replicaNodes }: Partition,
  reassignment: OngoingPartitionReassignment | undefined,
): number {
  const changing = reassignment && [...reassignment.addingReplicas, ...reassignment.removingReplicas];
  if (!changing || !replicaNodes.some((id) => changing.includes(id))) return replicaNodes.length;
  return reassignment.replicas.length - reassignment.addingReplicas.length;
}

function topicLine(
  { name, topicId, partitions }: Topic,
  { overrides }: TopicConfigs,
  reassignmentOf: (partition: Partition) => OngoingPartitionReassignment | undefined,
): string {
  const [first] = partitions;
  const fields = [
    `Topic: ${name}`,
    ...(topicId === ZERO_UUID ? [] : [`TopicId: ${topicId}`]),
    `PartitionCount: ${partitions.length}`,
    `ReplicationFactor: ${first === undefined ? 0 : replicationFactor(first, reassignmentOf(first))}`,
    `Configs: ${[...overrides].map(([key, value]) => `${key}=${value}`).join(',')}`,
  ];
  return `${fields.join('\t')}\n`;
}

function partitionLine(
  topic: string,
  { partitionIndex, leaderId, replicaNodes, isrNodes, eligibleLeaderReplicas, lastKnownElr }: Partition,
  reassignment: OngoingPartitionReassignment | undefined,
): string {
  const fields = [
    `\tTopic: ${topic}`,
    `Partition: ${partitionIndex}`,
    `Leader: ${leaderId < 0 ? 'none' : leaderId}`,
    `Replicas: ${replicaNodes.join(',')}`,
    `Isr: ${isrNodes.join(',')}`,
    ...(reassignment === undefined
      ? []
      : [
          `Adding Replicas: ${reassignment.addingReplicas.join(',')}`,
          `Removing Replicas: ${reassignment.removingReplicas.join(',')}`,
        ]),
    `Elr: ${eligibleLeaderReplicas?.join(',') ?? 'N/A'}`,
    `LastKnownElr: ${lastKnownElr?.join(',') ?? 'N/A'}`,
  ];

  return `${fields.join('\t')}\n`;
}

function topicJson(
  { name, topicId }: Topic,
  partitions: readonly Partition[],
  { overrides }: TopicConfigs,
  reassignmentOf: (partition: Partition) => OngoingPartitionReassignment | undefined,
): unknown {
  return {
    name,
    topicId,
    configs: Object.fromEntries(overrides),
    partitions: partitions.map((partition) => ({
      partition: partition.partitionIndex,
      leader: partition.leaderId < 0 ? null : partition.leaderId,
      replicas: partition.replicaNodes,
      isr: partition.isrNodes,
      elr: partition.eligibleLeaderReplicas,
      lastKnownElr: partition.lastKnownElr,
      addingReplicas: reassignmentOf(partition)?.addingReplicas ?? [],
      removingReplicas: reassignmentOf(partition)?.removingReplicas ?? [],
    })),
  };
}
