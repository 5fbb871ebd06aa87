/**
 * Topics with thousands of partitions. `write` appends one record to each of them through their leaders.
 */
import {
  ApiKey,
  type CreateTopicsResponse,
  ErrorCode,
  errorName,
  type MetadataResponse,
  newCreatableTopic,
  newCreateTopicsRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { until } from '../../harness/eventually.ts';
import { RawClient } from '../../harness/raw-client/raw-client.ts';

const PARTITIONS_PER_REQUEST = 250;

export class WideTopics {
  readonly #names: readonly string[];
  readonly #partitions: number;

  constructor(names: readonly string[], partitions: number) {
    this.#names = names;
    this.#partitions = partitions;
  }

  /** @throws Error if a topic cannot be created. */
  async create(port: number, replicationFactor: number): Promise<void> {
    const client = await RawClient.connect(port);
    try {
      for (const name of this.#names) {
        const topics = [newCreatableTopic({ name, numPartitions: this.#partitions, replicationFactor })];
        const request = newCreateTopicsRequest({ timeoutMs: 10_000, topics });
        const [topic] = (await client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request)).topics;
        if (topic?.errorCode !== ErrorCode.NONE) throw new Error(`${name}: ${errorName(topic?.errorCode ?? -1)}`);
      }
    } finally {
      client.close();
    }
  }

  /**
   * Appends a record to every partition with acks=all. `ports` contains the running nodes by ID.
   *
   * @throws Error after a timeout.
   */
  async write(ports: ReadonlyMap<number, number>): Promise<void> {
    const clients = new Map<number, RawClient>();
    try {
      for (const [id, port] of ports) clients.set(id, await RawClient.connect(port));
      for (const name of this.#names) {
        const missing = new Set(Array.from({ length: this.#partitions }, (_, index) => index));
        const writeMissing = async (): Promise<boolean> => {
          const led = await ledBy(clients.values().next().value!, name, missing);
          await Promise.all([...led].map(([id, all]) => writeTo(clients.get(id), name, all, missing)));
          return missing.size === 0;
        };
        await until(writeMissing, { what: () => `${missing.size} partitions of ${name} to accept a record` });
      }
    } finally {
      for (const client of clients.values()) client.close();
    }
  }

  /**
   * Waits until `condition` is true for every partition in the metadata of the node at `port`.
   *
   * @throws Error after a timeout.
   */
  async until(port: number, condition: (partition: PartitionMetadata) => boolean): Promise<void> {
    const client = await RawClient.connect(port);
    try {
      for (const name of this.#names) {
        await until(async () => (await partitionsOf(client, name)).every(condition), `${name} to meet ${condition}`);
      }
    } finally {
      client.close();
    }
  }
}

export type PartitionMetadata = MetadataResponse['topics'][number]['partitions'][number];

async function partitionsOf(client: RawClient, name: string): Promise<readonly PartitionMetadata[]> {
  const topics = [newMetadataRequestTopic({ name })];
  const request = newMetadataRequest({ topics, allowAutoTopicCreation: false });
  return (await client.call<MetadataResponse>(ApiKey.METADATA, 12, request)).topics[0]?.partitions ?? [];
}

async function ledBy(
  client: RawClient,
  name: string,
  wanted: ReadonlySet<number>,
): Promise<ReadonlyMap<number, number[]>> {
  const partitions = (await partitionsOf(client, name)).filter(({ partitionIndex }) => wanted.has(partitionIndex));
  const led = new Map<number, number[]>();
  for (const { leaderId, partitionIndex } of partitions) {
    const own = led.get(leaderId);
    if (own === undefined) led.set(leaderId, [partitionIndex]);
    else own.push(partitionIndex);
  }
  return led;
}

async function writeTo(
  client: RawClient | undefined,
  name: string,
  partitions: readonly number[],
  missing: Set<number>,
): Promise<void> {
  if (client === undefined) return;
  const record = { timestamp: Date.now(), key: null, value: Buffer.from('a record') };
  const records = buildBatch({ records: [record] });

  for (let i = 0; i < partitions.length; i += PARTITIONS_PER_REQUEST) {
    const some = partitions.slice(i, i + PARTITIONS_PER_REQUEST);
    const topicData = [
      newTopicProduceData({ name, partitionData: some.map((index) => newPartitionProduceData({ index, records })) }),
    ];
    const request = newProduceRequest({ acks: -1, timeoutMs: 10_000, transactionalId: null, topicData });
    const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
    for (const { index, errorCode } of responses[0]?.partitionResponses ?? []) {
      if (errorCode === ErrorCode.NONE) missing.delete(index);
    }
  }
}
