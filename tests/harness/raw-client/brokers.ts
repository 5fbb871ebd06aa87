/**
 * Provides brokers, clients and temporary directories for tests. All of them end with their test.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  ApiKey,
  ErrorCode,
  type FetchResponse,
  type MetadataResponse,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { until } from '../eventually.ts';
import {
  type BrokerProcess,
  type Distribution,
  type StartBrokerOptions,
  startBrokerProcess,
} from '../kafka-jvm/jvm.ts';
import { RawClient } from './raw-client.ts';

export type { BrokerProcess, Distribution, StartBrokerOptions } from '../kafka-jvm/jvm.ts';

/** The part of node:test's context that is needed here. */
export interface CleaningTest {
  after(action: () => unknown): void;
}

const endings = new WeakMap<CleaningTest, (() => unknown)[]>();

/**
 * Calls `action` when the test ends. Actions run in reverse order, even if one fails, so that a broker stops before its
 * directory is removed.
 */
function atEnd(t: CleaningTest, action: () => unknown): void {
  const known = endings.get(t);
  if (known !== undefined) {
    known.push(action);
    return;
  }
  const actions = [action];
  endings.set(t, actions);
  t.after(async () => {
    const failures: unknown[] = [];
    for (const each of actions.reverse()) await Promise.try(each).catch((error: unknown) => failures.push(error));
    if (failures.length > 0) throw failures[0];
  });
}

const root = join(dirname(fileURLToPath(import.meta.url)), '../../..');

/** Skarab, started with the scripts in bin/. */
export const skarab: Distribution = { bin: (name) => join(root, 'bin', `${name}.sh`) };

/** Starts a broker, which is killed when the test ends. */
export async function startBroker(
  t: CleaningTest,
  distribution: Distribution,
  options: StartBrokerOptions = {},
): Promise<BrokerProcess> {
  const broker = await startBrokerProcess(distribution, options);
  atEnd(t, () => broker.kill());
  return broker;
}

/** Returns a temporary directory that is removed when the test ends. */
export async function scratchDirectory(t: CleaningTest): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'skarab-test-'));
  atEnd(t, () => rm(directory, { recursive: true, force: true, maxRetries: 3 }));
  return directory;
}

/** Connects a client, which is closed when the test ends. */
export async function connectTo(t: CleaningTest, port: number): Promise<RawClient> {
  const client = await RawClient.connect(port);
  atEnd(t, () => client.close());
  return client;
}

/** Waits until the broker leads every partition of the topics, which are given with their numbers of partitions. */
export async function waitForTopics(client: RawClient, topics: Readonly<Record<string, number>>): Promise<void> {
  const areReady = async () => (await areInMetadata(client, topics)) && areLed(client, topics);
  await until(areReady, `the topics ${JSON.stringify(topics)}`);
}

async function areInMetadata(client: RawClient, topics: Readonly<Record<string, number>>): Promise<boolean> {
  const names = Object.keys(topics).map((name) => newMetadataRequestTopic({ name }));
  const request = newMetadataRequest({ topics: names, allowAutoTopicCreation: false });
  const response = await client.call<MetadataResponse>(ApiKey.METADATA, 12, request);
  return response.topics.every(
    ({ name, errorCode, partitions }) =>
      errorCode === ErrorCode.NONE &&
      partitions.length === topics[name ?? ''] &&
      partitions.every((partition) => partition.errorCode === ErrorCode.NONE),
  );
}

/** A leader may accept requests for a partition shortly after it appears in the metadata. */
async function areLed(client: RawClient, topics: Readonly<Record<string, number>>): Promise<boolean> {
  const request = newFetchRequest({
    maxWaitMs: 0,
    maxBytes: 1,
    topics: Object.entries(topics).map(([topic, count]) =>
      newFetchRequestFetchTopic({
        topic,
        partitions: Array.from({ length: count }, (_, partition) => newFetchRequestFetchPartition({ partition })),
      }),
    ),
  });
  const response = await client.call<FetchResponse>(ApiKey.FETCH, 12, request);
  return response.responses.every(({ partitions }) => partitions.every(({ errorCode }) => !isStarting(errorCode)));
}

const isStarting = (errorCode: number): boolean =>
  errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
