/**
 * Measures the throughput of any cluster. It produces to a new topic as fast as the leaders acknowledge, and then
 * fetches the same batches. The topic is deleted afterwards.
 */
import { randomUuid, systemRandom } from '@skarab/base';
import type { Address, ClientConnection } from '@skarab/connections';
import {
  deleteTopicsApi,
  ErrorCode,
  errorName,
  fetchApi,
  metadataApi,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
  produceApi,
} from '@skarab/protocol';
import { connect, type Security } from './connect.ts';
import { type Leader, type RawLoadOptions, type RawLoadResult, rawFetch, rawProduce } from './raw-load.ts';
import { awaitFetches, awaitLeaders, createTopic, type TopicName } from './topics.ts';

const POLL_MS = 50;
const DELETE_TIMEOUT_MS = 30_000;
const NO_MARKS = { onBegin: () => {}, onEnd: () => {} };

export interface ClusterLoadOptions extends Omit<RawLoadOptions, 'leaders' | 'topic' | 'version'> {
  readonly bootstrap: readonly Address[];
  readonly security: Security;
  readonly partitions: number;
  /** The replication factor of the topic, or -1 for the cluster's default. */
  readonly replicationFactor: number;
  readonly acks: number;
}

export interface Results {
  readonly load: 'produce' | 'fetch';
  readonly requests: number;
  /** Total size of the record batches. */
  readonly bytes: number;
  readonly seconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}

/**
 * Yields the results of each load when it ends.
 *
 * @throws Error if a response has an error code.
 * @throws Error if the topic cannot be deleted.
 */
export async function* loadCluster(options: ClusterLoadOptions): AsyncGenerator<Results> {
  const { partitions, size } = options;
  const name = `skarab-load-${randomUuid(systemRandom.bytes).replaceAll('_', '-')}`;
  const client = await connectToAny(options);

  try {
    // Keep the producer's compression, because the fetched batches must have the size that was sent.
    const configs = { 'compression.type': 'producer', 'max.message.bytes': String(Math.max(size, 1 << 20)) };
    await createTopic(client, name, partitions, options.replicationFactor, configs);

    try {
      const topic = await awaitLeaders(client, name, partitions, POLL_MS);
      const load = { ...options, topic, leaders: await leadersOf(client, topic, options.security) };
      const produced = await rawProduce({ ...load, version: client.versionOf(produceApi) }, options.acks, NO_MARKS);
      yield collectResults('produce', produced);
      if (options.signal?.aborted) return;
      if (produced.rounds === 0) throw new Error('too few requests to fetch from; allow more requests or more time');
      const version = client.versionOf(fetchApi);
      yield collectResults('fetch', await rawFetch({ ...load, version }, produced.rounds, NO_MARKS));
    } finally {
      await deleteTopic(options, name);
    }
  } finally {
    client.close();
  }
}

async function connectToAny({ bootstrap, security }: ClusterLoadOptions): Promise<ClientConnection> {
  let failure: unknown;
  for (const address of bootstrap) {
    try {
      return await connect(address, security);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/** Resolves once every leader serves its partitions. */
async function leadersOf(client: ClientConnection, topic: TopicName, security: Security): Promise<Leader[]> {
  const request = newMetadataRequest({ topics: [newMetadataRequestTopic({ name: topic.name })] });
  const { brokers, topics } = await client.send(metadataApi, request);
  const byLeader = Map.groupBy(topics[0]?.partitions ?? [], ({ leaderId }) => leaderId);
  const leaders: Leader[] = [];
  for (const [id, led] of byLeader) {
    const address = brokers.find(({ nodeId }) => nodeId === id);
    if (address === undefined) throw new Error(`a partition of ${topic.name} has lost its leader; try again`);
    const partitions = led.map(({ partitionIndex }) => partitionIndex);
    const connection = await connect(address, security);
    await awaitFetches(connection, topic, partitions, POLL_MS).finally(() => connection.close());
    leaders.push({ address, partitions });
  }
  return leaders;
}

/** Deletes the topic over a new connection, because the broker may have closed an idle one during the load. */
async function deleteTopic(options: ClusterLoadOptions, name: string): Promise<void> {
  const stays = (reason: unknown): Error => new Error(`delete the topic ${name} yourself: ${reason}`);
  const client = await connectToAny(options).catch((error: unknown) => Promise.reject(stays(error)));
  const names =
    client.versionOf(deleteTopicsApi) < 6 ? { topicNames: [name] } : { topics: [newDeleteTopicState({ name })] };
  const request = newDeleteTopicsRequest({ ...names, timeoutMs: DELETE_TIMEOUT_MS });
  const { responses } = await client.send(deleteTopicsApi, request).finally(() => client.close());
  const errorCode = responses[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  if (errorCode !== ErrorCode.NONE) throw stays(errorName(errorCode));
}

function collectResults(load: Results['load'], { requests, bytes, seconds, latencies }: RawLoadResult): Results {
  const p50Ms = latencies.at(0.5);
  const p99Ms = latencies.at(0.99);
  const p999Ms = latencies.at(0.999);
  const maxMs = latencies.at(1);
  return { load, requests, bytes, seconds, p50Ms, p99Ms, p999Ms, maxMs };
}
