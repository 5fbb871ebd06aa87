/**
 * Fetches of more partitions than the broker reads in one turn of the event loop. Only some of them can have records in
 * one response.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  ApiKey,
  type CreateTopicsResponse,
  type FetchResponse,
  newCreatableTopic,
  newCreateTopicsRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { connectTo, scratchDirectory, waitForTopics } from '../../../../tests/harness/raw-client/brokers.ts';
import type { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';

const PARTITIONS = 1100;
const MAX_PARTITIONS_WITH_RECORDS = 500;
const ALL = Array.from({ length: PARTITIONS }, (_, index) => index);

async function startWideNode(t: TestContext): Promise<{ writer: RawClient; reader: RawClient }> {
  const directory = await scratchDirectory(t);
  const node = await startInMemoryNode(directory, { 'log.dirs': directory });
  t.after(() => node.stop());
  const [writer, reader] = [await connectTo(t, node.port), await connectTo(t, node.port)];
  const topics = [newCreatableTopic({ name: 'wide', numPartitions: PARTITIONS, replicationFactor: 1 })];
  const request = newCreateTopicsRequest({ topics, timeoutMs: 10_000 });
  const { topics: created } = await writer.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request);
  assert.equal(created[0]?.errorCode, 0);
  await waitForTopics(writer, { wide: PARTITIONS });
  return { writer, reader };
}

async function write(client: RawClient, partitions: readonly number[]): Promise<void> {
  const records = buildBatch({ records: [{ timestamp: Date.now(), key: null, value: Buffer.from('a record') }] });
  const partitionData = partitions.map((index) => newPartitionProduceData({ index, records }));
  const topicData = [newTopicProduceData({ name: 'wide', partitionData })];
  const request = newProduceRequest({ acks: -1, timeoutMs: 5000, transactionalId: null, topicData });
  const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
  assert(responses[0]!.partitionResponses.every(({ errorCode }) => errorCode === 0));
}

interface Session {
  readonly id: number;
  readonly epoch: number;
}

/**
 * Fetches partitions from offset 0 within a session. Returns the session for the next fetch, and the partitions with
 * records.
 */
async function fetchWide(client: RawClient, requested: readonly number[], { id, epoch }: Session, maxWaitMs: number) {
  const partitions = requested.map((partition) =>
    newFetchRequestFetchPartition({ partition, partitionMaxBytes: 1_000_000 }),
  );
  const request = newFetchRequest({
    maxWaitMs,
    minBytes: 1,
    sessionId: id,
    sessionEpoch: epoch,
    topics: partitions.length === 0 ? [] : [newFetchRequestFetchTopic({ topic: 'wide', partitions })],
  });
  const response = await client.call<FetchResponse>(ApiKey.FETCH, 12, request);
  assert.equal(response.errorCode, 0);
  const returned = response.responses.flatMap((topic) => topic.partitions);
  const withRecords = returned.filter(({ records }) => records !== null && (records as Uint8Array).length > 0);
  const session = { id: response.sessionId, epoch: epoch === -1 ? -1 : epoch + 1 };
  return { session, count: returned.length, withRecords: withRecords.map(({ partitionIndex }) => partitionIndex) };
}

test('responds to a parked fetch of 1,100 partitions when one of them gets a record', async (t) => {
  const { writer, reader } = await startWideNode(t);
  const fetched = fetchWide(reader, ALL, { id: 0, epoch: -1 }, 3_600_000);
  await write(writer, [PARTITIONS - 1]);
  assert.deepEqual((await fetched).withRecords, [PARTITIONS - 1]);
});

test('returns records of a limited number of partitions, and of the others in the next responses', async (t) => {
  const { writer, reader } = await startWideNode(t);
  await write(writer, ALL);
  let { session, count, withRecords } = await fetchWide(reader, ALL, { id: 0, epoch: 0 }, 0);
  assert.equal(count, PARTITIONS, 'a full response contains all partitions');
  const seen = new Set(withRecords);
  assert.equal(seen.size, MAX_PARTITIONS_WITH_RECORDS);
  // All fetch offsets stay 0. Partitions with records would return them again if they had not moved to the end of the
  // session.
  for (let fetches = 0; fetches < 2; fetches++) {
    ({ session, withRecords } = await fetchWide(reader, [], session, 0));
    for (const partition of withRecords) seen.add(partition);
  }
  assert.equal(seen.size, PARTITIONS);
});

test('a parked fetch gets the records of all partitions that were written in the same turn', async (t) => {
  const { writer, reader } = await startWideNode(t);
  const fetched = fetchWide(reader, [0, 1, 2], { id: 0, epoch: -1 }, 3_600_000);
  // The fetch is parked by the time of this response.
  await write(writer, [3]);
  await Promise.all([write(writer, [0]), write(writer, [2])]);
  assert.deepEqual((await fetched).withRecords, [0, 2]);
});
