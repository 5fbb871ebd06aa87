/**
 * Small batches that decompress to 100 MB are appended as by JVM Kafka, without blocking other clients or changing the
 * order of a connection.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import {
  ApiKey,
  type CreateTopicsResponse,
  type ListOffsetsResponse,
  newApiVersionsRequest,
  newCreatableTopic,
  newCreatableTopicConfig,
  newCreateTopicsRequest,
  newListOffsetsPartition,
  newListOffsetsRequest,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type PartitionProduceResponse,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch, type CompressionType, compressionTypes } from '@skarab/records';
import { type InMemoryNode, startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { connectTo, waitForTopics } from '../../../../tests/harness/raw-client/brokers.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';

const PRODUCE_VERSION = 9;
const LARGE = Buffer.alloc(100_000_000);

let node: InMemoryNode;

before(async () => {
  node = await startInMemoryNode('/data', { 'log.dirs': '/data' });
  using client = await RawClient.connect(node.port);
  const topics = [
    newCreatableTopic({ name: 'plain', numPartitions: 8, replicationFactor: 1 }),
    newCreatableTopic({
      name: 'packed',
      numPartitions: 1,
      replicationFactor: 1,
      configs: [newCreatableTopicConfig({ name: 'compression.type', value: 'gzip' })],
    }),
  ];

  const request = newCreateTopicsRequest({ topics, timeoutMs: 10_000 });
  const { topics: created } = await client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request);
  assert.deepEqual(
    created.map(({ errorCode }) => errorCode),
    [0, 0],
  );
  await waitForTopics(client, { plain: 8, packed: 1 });
});

after(() => node.stop());

function batchOf(value: Buffer, compression: CompressionType = 'none'): Uint8Array {
  return buildBatch({ compression, records: [{ key: null, value, timestamp: Date.now() }] });
}

const small = batchOf(Buffer.from('small'));
const large = batchOf(LARGE, 'zstd');

async function produce(
  client: RawClient,
  batches: readonly (readonly [partition: number, records: Uint8Array])[],
  topic = 'plain',
): Promise<PartitionProduceResponse[]> {
  const partitionData = batches.map(([index, records]) => newPartitionProduceData({ index, records }));
  const request = newProduceRequest({
    acks: -1,
    timeoutMs: 30_000,
    topicData: [newTopicProduceData({ name: topic, partitionData })],
  });
  const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, PRODUCE_VERSION, request, 60_000);
  return responses[0]!.partitionResponses;
}

const outcomes = (results: readonly PartitionProduceResponse[]): (readonly [number, bigint])[] =>
  results.map(({ errorCode, baseOffset }) => [errorCode, baseOffset]);

for (const compression of compressionTypes.slice(1)) {
  test(`serves other clients while a large batch is inspected (${compression})`, async (t) => {
    const [client, other] = [await connectTo(t, node.port), await connectTo(t, node.port)];
    const value = compression === 'snappy' ? LARGE.subarray(0, 15_000_000) : LARGE;
    const order: string[] = [];
    const written = produce(client, [[7, batchOf(value, compression)]]).then((results) => {
      order.push('written');
      return results;
    });
    for (let i = 0; i < 3; i++) {
      await other.call(ApiKey.API_VERSIONS, 0, newApiVersionsRequest({}));
      order.push('served');
    }
    assert.equal((await written)[0]?.errorCode, 0);
    assert.deepEqual(order, ['served', 'served', 'served', 'written']);
  });
}

test('serves other clients while a timestamp is looked up in a large batch', async (t) => {
  const [client, other] = [await connectTo(t, node.port), await connectTo(t, node.port)];
  const timestamp = Date.now() + 60_000;
  const records = [timestamp, timestamp + 5].map((at) => ({ key: null, value: LARGE, timestamp: at }));
  const [written] = await produce(client, [[6, buildBatch({ compression: 'zstd', records })]]);
  assert.equal(written?.errorCode, 0);

  const order: string[] = [];
  const partitions = [newListOffsetsPartition({ partitionIndex: 6, timestamp: BigInt(timestamp + 1) })];
  const request = newListOffsetsRequest({ replicaId: -1, topics: [{ name: 'plain', partitions }] });
  const found = client.call<ListOffsetsResponse>(ApiKey.LIST_OFFSETS, 7, request).then(({ topics }) => {
    order.push('found');
    return topics[0]!.partitions[0]!;
  });
  for (let i = 0; i < 3; i++) {
    await other.call(ApiKey.API_VERSIONS, 0, newApiVersionsRequest({}));
    order.push('served');
  }

  const { errorCode, offset } = await found;
  assert.deepEqual([errorCode, offset], [0, written!.baseOffset + 1n]);
  assert.deepEqual(order, ['served', 'served', 'served', 'found']);
});

test('appends requests of a connection in order, even after a large batch', async (t) => {
  const client = await connectTo(t, node.port);
  const responses = await Promise.all(
    [small, large, small, large, small].map((records) => produce(client, [[0, records]])),
  );
  assert.deepEqual(
    responses.flatMap(outcomes),
    [0n, 1n, 2n, 3n, 4n].map((offset) => [0, offset]),
  );
});

test('appends large and small batches of one request', async (t) => {
  const client = await connectTo(t, node.port);
  const results = await produce(client, [
    [1, large],
    [2, small],
    [3, large],
    [3, small],
  ]);
  assert.deepEqual(
    results.map(({ index, errorCode }) => [index, errorCode]),
    [
      [1, 0],
      [2, 0],
      [3, 0],
      [3, 0],
    ],
  );
});

test('recompresses a large batch for its topic, and rejects it if the result is too large', async (t) => {
  const client = await connectTo(t, node.port);
  assert.deepEqual(outcomes(await produce(client, [[0, large]], 'packed')), [[0, 0n]]);
  const random = Buffer.from(
    seededRandom(1)
      .bytes(3_000_000)
      .map((byte) => 'abcdefgh'.charCodeAt(byte % 8)),
  );
  const [rejected] = await produce(client, [[0, batchOf(random.subarray(0, 2_600_000), 'zstd')]], 'packed');
  assert.equal(rejected?.errorCode, 10);
});
