/**
 * Creates, changes, deletes and describes topics.
 */
import { sleep } from '@skarab/base';
import {
  createPartitions as addPartitions,
  createTopics as createThem,
  deleteTopics as deleteThem,
} from '@skarab/client/admin';
import { ErrorCode } from '@skarab/protocol';
import { ensure } from '../checks.ts';
import { partitionsOf } from '../cluster.ts';
import {
  KafkaJSAggregateError,
  KafkaJSCreateTopicError,
  KafkaJSNonRetriableError,
  KafkaJSProtocolError,
  KafkaJSTimeout,
} from '../errors.ts';
import { lenient } from '../lenient-options.ts';
import type { PartitionMetadata } from '../partition-metadata.ts';
import { protocolFailure } from '../translated-error.ts';
import { type AdminAccess, failuresIn, resultsOf } from './admin-access.ts';

/** The name and the value of one configuration. */
export interface IResourceConfigEntry {
  name: string;
  value: string;
}

/** The IDs of the brokers that hold a partition, with the preferred leader first. */
export interface ReplicaAssignment {
  partition: number;
  replicas: number[];
}

/** A topic for `createTopics`. */
export interface ITopicConfig {
  topic: string;
  /** The number of partitions. Default: the broker's `num.partitions`. */
  numPartitions?: number;
  /** The number of replicas of each partition. Default: the broker's `default.replication.factor`. */
  replicationFactor?: number;
  replicaAssignment?: ReplicaAssignment[];
  configEntries?: IResourceConfigEntry[];
}

/** A new partition count for a topic, as `createPartitions` takes it. */
export interface ITopicPartitionConfig {
  topic: string;
  /** The new number of partitions. */
  count: number;
  /** The brokers of each new partition. */
  assignments?: number[][];
}

export interface CreateTopicsOptions {
  topics: ITopicConfig[];
  validateOnly?: boolean;
  waitForLeaders?: boolean;
  /** The time limit of the call, in milliseconds. Default: 5000. */
  timeout?: number;
}

export interface CreatePartitionsOptions {
  topicPartitions: ITopicPartitionConfig[];
  validateOnly?: boolean;
  /** The time limit of the call, in milliseconds. Default: 5000. */
  timeout?: number;
}

/** A topic with its partitions, as `fetchTopicMetadata` returns it. */
export interface ITopicMetadata {
  name: string;
  partitions: PartitionMetadata[];
}

const TIMEOUT_MS = 5000;
const LEADER_POLL_MS = 100;

/** Creates topics. Returns false if some already existed, and there was no other failure. */
export async function createTopics(access: AdminAccess, options: CreateTopicsOptions): Promise<boolean> {
  const { topics, validateOnly = false, waitForLeaders = true, timeout = TIMEOUT_MS } = options;
  checkTopics(topics, 'topics array');
  for (const one of topics) checkConfigEntries(one);

  const wanted = topics
    .map(lenient)
    .map(({ topic: name, numPartitions, replicationFactor, replicaAssignment, configEntries }) => ({
      name,
      partitions: numPartitions,
      replicationFactor,
      assignment: replicaAssignment?.length
        ? replicaAssignment.toSorted(byPartition).map(({ replicas }) => replicas)
        : undefined,
      configs: Object.fromEntries((configEntries ?? []).map((entry) => [entry.name, entry.value])),
    }));

  const failed = failuresIn(await createThem(await access.open(timeout), wanted, { validateOnly }));
  if (failed.length > 0 && failed.every(([, { type }]) => type === 'TOPIC_ALREADY_EXISTS')) return false;
  if (failed.length > 0)
    throw new KafkaJSAggregateError(
      'Topic creation errors',
      failed.map(([name, failure]) => new KafkaJSCreateTopicError(failure, name)),
    );

  if (waitForLeaders && !validateOnly) await untilLed(access, topics, timeout);
  return true;
}

function checkConfigEntries({ topic, configEntries }: ITopicConfig): void {
  const text = `Invalid configEntries for topic "${topic}"`;
  ensure(Array.isArray(configEntries ?? []), `${text}, must be an array`);
  for (const [index, entry] of (configEntries ?? []).entries()) {
    ensure(typeof entry === 'object' && entry !== null, `${text}. Entry ${index} must be an object`);
    for (const field of ['name', 'value'] as const)
      ensure(typeof entry[field] === 'string', `${text}. Entry ${index} must have a valid "${field}" property`);
  }
}

const byPartition = (a: { readonly partition: number }, b: { readonly partition: number }): number =>
  a.partition - b.partition;

async function untilLed({ cluster }: AdminAccess, topics: readonly ITopicConfig[], timeoutMs: number): Promise<void> {
  const deadlineMs = cluster.clock.monotonicMs() + timeoutMs;
  const names = topics.map(({ topic }) => topic);
  for (;;) {
    const metadata = await cluster.metadata(names);
    const hasLeaders = metadata.topics.every(
      ({ errorCode, partitions }) => errorCode === ErrorCode.NONE && partitions.every(({ leaderId }) => leaderId >= 0),
    );
    if (hasLeaders) return;
    if (cluster.clock.monotonicMs() >= deadlineMs)
      throw new KafkaJSTimeout('Timed out while waiting for topic leaders');
    await sleep(cluster.clock, LEADER_POLL_MS);
  }
}

export async function createPartitions(access: AdminAccess, options: CreatePartitionsOptions): Promise<void> {
  const { topicPartitions, validateOnly = false, timeout = TIMEOUT_MS } = options;
  checkTopics(topicPartitions, 'topic partitions array');
  if (topicPartitions.length === 0) throw new KafkaJSNonRetriableError('Empty topic partitions array');
  const wanted = topicPartitions.map(({ topic, count: total, assignments }) => ({
    topic,
    total,
    assignment: assignments?.length ? assignments : undefined,
  }));
  resultsOf(await addPartitions(await access.open(timeout), wanted, { validateOnly }));
}

export async function deleteTopics(
  access: AdminAccess,
  { topics, timeout = TIMEOUT_MS }: { readonly topics: string[]; readonly timeout?: number },
): Promise<void> {
  if (!Array.isArray(topics)) throw new KafkaJSNonRetriableError(`Invalid topics array ${topics}`);
  if (topics.some((topic) => typeof topic !== 'string'))
    throw new KafkaJSNonRetriableError('Invalid topics array, the names must be a valid string');
  await access.repeat('UNKNOWN_TOPIC_OR_PARTITION', async () => {
    resultsOf(await deleteThem(await access.open(timeout), topics));
  });
}

/** Returns the metadata of the named topics, or of all topics if the list is empty. */
export async function fetchTopicMetadata(access: AdminAccess, names: readonly string[]): Promise<ITopicMetadata[]> {
  ensure(Array.isArray(names), `Invalid topics array ${names}`);
  for (const name of names) ensure(name && typeof name === 'string', `Invalid topic ${name}`);
  const { topics } = await access.metadata(names.length === 0 ? null : names);
  throwFirst(topics);
  return topics.map((topic) => ({ name: topic.name!, partitions: partitionsOf(topic) }));
}

export interface PossibleFailure {
  readonly errorCode: ErrorCode;
  readonly errorMessage?: string | null;
}

/** @throws KafkaJSProtocolError for the first failure. */
export function throwFirst(results: readonly PossibleFailure[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed !== undefined) throw new KafkaJSProtocolError(protocolFailure(failed.errorCode, failed.errorMessage));
}

/** @throws KafkaJSNonRetriableError */
export function checkTopics(topics: readonly { readonly topic: string }[], what: string): void {
  if (!Array.isArray(topics)) throw new KafkaJSNonRetriableError(`Invalid ${what} ${topics}`);
  if (topics.some((one) => typeof one?.topic !== 'string'))
    throw new KafkaJSNonRetriableError(`Invalid ${what}, the topic names have to be a valid string`);
  if (new Set(topics.map(({ topic }) => topic)).size < topics.length)
    throw new KafkaJSNonRetriableError(`Invalid ${what}, it cannot have multiple entries for the same topic`);
}
