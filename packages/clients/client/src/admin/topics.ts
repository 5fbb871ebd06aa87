/**
 * Creates, lists, describes and deletes topics, and adds partitions to them.
 */
import { TransportError, type Uuid, ZERO_UUID } from '@skarab/base';
import {
  createPartitionsApi,
  createTopicsApi,
  type DescribeTopicPartitionsResponseCursor,
  type DescribeTopicPartitionsResponsePartition,
  type DescribeTopicPartitionsResponseTopic,
  deleteTopicsApi,
  describeTopicPartitionsApi,
  ErrorCode,
  type MetadataResponseTopic,
  metadataApi,
  newDeleteTopicsRequest,
  newDescribeTopicPartitionsRequest,
  newMetadataRequest,
} from '@skarab/protocol';
import { type AuthorizedOperation, authorizedOperations } from './acls.ts';
import type { AdminCluster } from './admin-cluster.ts';
import { type ConfigEntry, configEntry } from './configs.ts';
import type { Outcomes } from './outcomes.ts';
import { errorIn } from './response-errors.ts';
import { type QuotaOptions, requestFromController } from './routes.ts';

/** Configuration values, keyed by Kafka's configuration names. Numbers and booleans are sent as strings. */
export type ConfigValues = Readonly<Record<string, string | number | boolean>>;

/** A topic to create. */
export interface NewTopic {
  /** Up to 249 characters: ASCII letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /** The number of partitions. Default: the broker's `num.partitions`. */
  readonly partitions?: number | undefined;
  /** The number of replicas of each partition. Default: the broker's `default.replication.factor`. */
  readonly replicationFactor?: number | undefined;
  /**
   * For each partition, the IDs of the brokers that store its replicas, with the preferred leader first. Use this
   * instead of `partitions` and `replicationFactor`.
   */
  readonly assignment?: readonly (readonly number[])[] | undefined;
  /** The configurations of the topic, such as `{ 'retention.ms': 86_400_000 }`. */
  readonly configs?: ConfigValues | undefined;
}

/** A result of `Admin.createTopics`. */
export interface CreatedTopic {
  /** The name that was requested. */
  readonly name: string;
  /** The ID that the cluster has given the topic. A later topic with the same name gets another ID. */
  readonly topicId: Uuid;
  /**
   * The number of partitions. This field and the two below are undefined if the principal may not describe the topic's
   * configurations.
   */
  readonly partitions: number | undefined;
  /** The number of replicas of each partition. */
  readonly replicationFactor: number | undefined;
  /** The topic's configurations. Configurations that are at their default value are included. */
  readonly configs: readonly ConfigEntry[] | undefined;
}

/** The options of calls that create topics or partitions. */
export interface ChangeOptions extends QuotaOptions {
  /** Only checks whether the change is possible. */
  readonly validateOnly?: boolean | undefined;
}

/** Identifies a topic by name or by ID. */
export type TopicReference = string | { readonly topicId: Uuid };

/** A new partition count for a topic. */
export interface NewPartitions {
  /** The name of an existing topic. */
  readonly topic: string;
  /** The new total number of partitions, including the existing ones. */
  readonly total: number;
  /** For each new partition, the IDs of the brokers that store its replicas. */
  readonly assignment?: readonly (readonly number[])[] | undefined;
}

/** A topic as `Admin.listTopics` lists it. */
export interface TopicListing {
  /** The name by which producers and consumers address the topic. */
  readonly name: string;
  /** The ID that the cluster has given the topic. A later topic with the same name gets another ID. */
  readonly topicId: Uuid;
  /** Whether the topic belongs to Kafka itself, as `__consumer_offsets` does. */
  readonly isInternal: boolean;
}

/** The leader and replicas of a partition, as broker IDs. */
export interface PartitionDescription {
  /** The number of the partition, which starts at 0. */
  readonly partition: number;
  /** The ID of the leader, or null if the partition has none. */
  readonly leader: number | null;
  /** The brokers that store the partition, with the preferred leader first. */
  readonly replicas: readonly number[];
  /** The replicas that have caught up with the leader, including the leader itself. */
  readonly inSyncReplicas: readonly number[];
  /** Replicas that may become leader though they are not in sync. Undefined if the broker does not report them. */
  readonly eligibleLeaderReplicas: readonly number[] | undefined;
  /**
   * Replicas that were eligible until their brokers shut down uncleanly (KIP-966). Undefined if the broker does not
   * report them.
   */
  readonly lastKnownEligibleLeaderReplicas: readonly number[] | undefined;
}

/** A result of `Admin.describeTopics`. Its partitions are sorted by number. */
export interface TopicDescription extends TopicListing {
  /** The leader and the replicas of each partition. */
  readonly partitions: readonly PartitionDescription[];
  /** What the principal may do with the topic; undefined unless requested. */
  readonly authorizedOperations: readonly AuthorizedOperation[] | undefined;
}

/** Says whether a description includes the operations that the principal may perform. By default, it does not. */
export interface DescribeOptions {
  /** Fills `authorizedOperations` in the result. Default: false. */
  readonly includeAuthorizedOperations?: boolean | undefined;
}

/** Creates topics. Returns the outcome of each topic, keyed by topic name. */
export function createTopics(
  access: AdminCluster,
  topics: readonly NewTopic[],
  { validateOnly = false, ...quota }: ChangeOptions = {},
): Promise<Outcomes<CreatedTopic>> {
  const send = async (those: readonly NewTopic[]) => {
    const request = {
      validateOnly,
      timeoutMs: access.requestTimeoutMs,
      topics: those.map(({ name, partitions = -1, replicationFactor = -1, assignment = [], configs = {} }) => ({
        name,
        numPartitions: partitions,
        replicationFactor,
        assignments: assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds: [...brokerIds] })),
        configs: Object.entries(configs).map(([config, value]) => ({ name: config, value: String(value) })),
      })),
    };
    const response = await access.send(createTopicsApi, request);

    return new Map(
      response.topics.map((result) => {
        const { name, topicId, numPartitions, replicationFactor, configs } = result;
        const created: CreatedTopic = {
          name,
          topicId,
          partitions: numPartitions < 0 ? undefined : numPartitions,
          replicationFactor: replicationFactor < 0 ? undefined : replicationFactor,
          configs: configs?.map(configEntry),
        };
        return [name, errorIn(result) ?? created];
      }),
    );
  };

  return requestFromController(access, topics, ({ name }) => name, send, quota);
}

const referenceName = (topic: TopicReference): string => (typeof topic === 'string' ? topic : topic.topicId);
const referenceFields = (topic: TopicReference): { name: string | null; topicId: Uuid } =>
  typeof topic === 'string' ? { name: topic, topicId: ZERO_UUID } : { name: null, topicId: topic.topicId };

/** Deletes topics. Each outcome is keyed by the topic name or ID that the caller passed. */
export function deleteTopics(
  access: AdminCluster,
  topics: readonly TopicReference[],
  quota?: QuotaOptions,
): Promise<Outcomes<true>> {
  const send = async (those: readonly TopicReference[]) => {
    const request = newDeleteTopicsRequest({
      topics: those.map(referenceFields),
      // Older brokers read this field instead of `topics`.
      topicNames: those.filter((topic) => typeof topic === 'string'),
      timeoutMs: access.requestTimeoutMs,
    });
    const { responses } = await access.send(deleteTopicsApi, request);
    const results = responses.flatMap((result) => {
      const outcome = errorIn(result) ?? (true as const);
      return [result.name, result.topicId].flatMap((name) => (name === null ? [] : [[name, outcome] as const]));
    });
    return new Map(results);
  };

  return requestFromController(access, topics, referenceName, send, quota);
}

/** Adds partitions to topics, and returns the outcome of each topic. */
export function createPartitions(
  access: AdminCluster,
  topics: readonly NewPartitions[],
  { validateOnly = false, ...quota }: ChangeOptions = {},
): Promise<Outcomes<true>> {
  const send = async (those: readonly NewPartitions[]) => {
    const request = {
      validateOnly,
      timeoutMs: access.requestTimeoutMs,
      topics: those.map(({ topic: name, total: count, assignment }) => ({
        name,
        count,
        assignments: assignment?.map((brokerIds) => ({ brokerIds: [...brokerIds] })) ?? null,
      })),
    };
    const { results } = await access.send(createPartitionsApi, request);
    return new Map(results.map((result) => [result.name, errorIn(result) ?? (true as const)]));
  };

  return requestFromController(access, topics, ({ topic }) => topic, send, quota);
}

/** Returns the topics that the principal may describe, sorted by name. */
export async function listTopics(
  access: AdminCluster,
  { includeInternal = false }: { readonly includeInternal?: boolean | undefined } = {},
): Promise<TopicListing[]> {
  const { topics } = await access.call(metadataApi, newMetadataRequest({ topics: null }));
  return topics
    .filter((topic) => topic.errorCode === ErrorCode.NONE && (includeInternal || !topic.isInternal))
    .map(({ name, topicId, isInternal }) => ({ name: name!, topicId, isInternal }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Describes all topics that the principal may describe, with one request. The outcomes are sorted by name. */
export async function describeAllTopics(access: AdminCluster): Promise<Outcomes<TopicDescription>> {
  const { topics } = await access.call(metadataApi, newMetadataRequest({ topics: null }));
  topics.sort((a, b) => (a.name! < b.name! ? -1 : 1));
  return new Map(topics.map((topic) => [topic.name!, errorIn(topic) ?? topicDescription(topic)]));
}

/** Describes topics that are given by name or ID. The partitions of each topic are sorted by number. */
export async function describeTopics(
  access: AdminCluster,
  topics: readonly TopicReference[],
  options: DescribeOptions = {},
): Promise<Outcomes<TopicDescription>> {
  const names = topics.filter((topic) => typeof topic === 'string');
  const [byName, byId] = await Promise.all([
    describeByName(access, names, options).catch((error: unknown) => {
      if (!(error instanceof TransportError && error.code === 'UNSUPPORTED_VERSION')) throw error;
      return describeByMetadata(access, names, options);
    }),
    describeByMetadata(
      access,
      topics.filter((topic) => typeof topic !== 'string'),
      options,
    ),
  ]);
  return new Map([...byName, ...byId]);
}

async function describeByName(
  access: AdminCluster,
  names: readonly string[],
  { includeAuthorizedOperations }: DescribeOptions,
): Promise<Outcomes<TopicDescription>> {
  const described = new Map<string, DescribeTopicPartitionsResponseTopic>();
  let remaining = [...new Set(names)].sort();
  let cursor: DescribeTopicPartitionsResponseCursor | null = null;

  // Stop when no topic remains, because a request without topics would return all topics of the cluster.
  while (remaining.length > 0) {
    const request = newDescribeTopicPartitionsRequest({ topics: remaining.map((name) => ({ name })), cursor });
    const response = await access.send(describeTopicPartitionsApi, request);
    for (const topic of response.topics) {
      const known = described.get(topic.name!);
      if (known === undefined) described.set(topic.name!, topic);
      else known.partitions.push(...topic.partitions);
    }
    // The cursor says where the response stopped. The next request covers the rest of that topic and the topics after
    // it.
    cursor = response.nextCursor;
    const next = cursor?.topicName;
    remaining = next === undefined ? [] : remaining.filter((name) => name >= next);
  }

  return new Map(
    [...described].map(([name, topic]) => [
      name,
      errorIn(topic) ?? topicDescription(topic, includeAuthorizedOperations),
    ]),
  );
}

async function describeByMetadata(
  access: AdminCluster,
  references: readonly TopicReference[],
  { includeAuthorizedOperations: includeTopicAuthorizedOperations = false }: DescribeOptions,
): Promise<Outcomes<TopicDescription>> {
  if (references.length === 0) return new Map();
  const request = newMetadataRequest({
    includeTopicAuthorizedOperations,
    allowAutoTopicCreation: false,
    topics: references.map(referenceFields),
  });
  const { topics } = await access.call(metadataApi, request);
  const found = topics.flatMap((topic) => {
    const outcome = errorIn(topic) ?? topicDescription(topic, includeTopicAuthorizedOperations);
    return [topic.name, topic.topicId].flatMap((name) => (name === null ? [] : [[name, outcome] as const]));
  });
  const outcomes = new Map(found);
  return new Map(references.map((topic) => [referenceName(topic), outcomes.get(referenceName(topic))!]));
}

function topicDescription(topic: TopicFields, includesOperations = false): TopicDescription {
  const { name, topicId, isInternal, partitions, topicAuthorizedOperations } = topic;
  return {
    name: name!,
    topicId,
    isInternal,
    partitions: partitions.map(partitionDescription).sort((a, b) => a.partition - b.partition),
    authorizedOperations: includesOperations ? authorizedOperations(topicAuthorizedOperations) : undefined,
  };
}

type PartitionFields = TopicFields['partitions'][number] & Partial<DescribeTopicPartitionsResponsePartition>;
type TopicFields = MetadataResponseTopic | DescribeTopicPartitionsResponseTopic;

function partitionDescription(fields: PartitionFields): PartitionDescription {
  return {
    partition: fields.partitionIndex,
    leader: fields.leaderId < 0 ? null : fields.leaderId,
    replicas: fields.replicaNodes,
    inSyncReplicas: fields.isrNodes,
    eligibleLeaderReplicas: fields.eligibleLeaderReplicas ?? undefined,
    lastKnownEligibleLeaderReplicas: fields.lastKnownElr ?? undefined,
  };
}
