/** A node serves records that have left the page cache. `ColdStorage` fails each read that would block it. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ApiKey, type FetchResponse, type ListOffsetsResponse, newListOffsetsRequest } from '@skarab/protocol';
import { buildBatch, iterateBatches } from '@skarab/records';
import { ColdStorage } from '@skarab/storage/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { fetch, makeTopic, produce } from './scripts/messages.ts';
import { initializeShareGroup, shareFetch } from './share-member.ts';
import { Normaliser } from './transcript/normalise.ts';
import { Recorder } from './transcript/recorder.ts';

const TOPIC = 'old';
const DIRECTORY = `/data/${TOPIC}-0`;
const FIRST_SEGMENT = `${DIRECTORY}/${'0'.repeat(20)}`;
const RECORDS = 100;

/** Starts a node with two cold segments. The timestamp of each record is its offset. */
async function startColdNode(t: TestContext, properties: Record<string, string> = {}) {
  const storage = new ColdStorage();
  const base = { 'log.dirs': '/data', 'log.retention.ms': '-1', 'log.segment.bytes': String(3 << 20) };
  const before = await startInMemoryNode('/data', base, { storage });
  const writer = new Recorder(before, new Normaliser([]));
  const topicId = await makeTopic(writer, TOPIC);
  for (let timestamp = 0; timestamp < RECORDS; timestamp++) {
    const records = buildBatch({ records: [{ timestamp, key: null, value: new Uint8Array(50_000) }] });
    await writer.prepare(ApiKey.PRODUCE, 9, produce({ topic: TOPIC, records }));
  }
  writer.close();
  await before.stop();

  const node = await startInMemoryNode('/data', { ...base, ...properties }, { storage });
  storage.evict(DIRECTORY);
  const client = new Recorder(node, new Normaliser([]));
  t.after(async () => {
    client.close();
    await node.stop();
    assert.deepEqual(storage.blockingReads, []);
  });
  return { storage, client, topicId };
}

const firstOffsetIn = (records: unknown): number | undefined =>
  [...iterateBatches(records as Uint8Array)][0]?.baseOffset;

for (const isDamaged of [false, true]) {
  const damage = (storage: ColdStorage): void => {
    if (isDamaged)
      for (let slot = 0; slot < 60; slot++)
        storage.file(`${FIRST_SEGMENT}.index`).write([Uint8Array.of(1, 1)], 8 * slot + 6);
  };
  const how = isDamaged ? 'after it has rebuilt a wrong index' : 'through its index';

  test(`fetches a cold record ${how}, even if the request must not wait`, async (t) => {
    const { storage, client } = await startColdNode(t);
    damage(storage);
    const request = fetch({ topic: TOPIC, offset: 40, isolationLevel: 1, maxWaitMs: 0 });
    const { responses } = await client.prepare<FetchResponse>(ApiKey.FETCH, 12, request);
    assert.equal(firstOffsetIn(responses[0]!.partitions[0]!.records), 40);
  });

  test(`finds a cold timestamp ${how}`, async (t) => {
    const { storage, client } = await startColdNode(t);
    damage(storage);
    for (const [timestamp, offset] of [
      [40n, 40n],
      [80n, 80n],
      [-3n, 99n],
    ] as const) {
      const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp }];
      const request = newListOffsetsRequest({ replicaId: -1, topics: [{ name: TOPIC, partitions }] });
      const { topics } = await client.prepare<ListOffsetsResponse>(ApiKey.LIST_OFFSETS, 7, request);
      assert.equal(topics[0]!.partitions[0]!.offset, offset);
    }
  });
}

test('acquires cold records for a share group', async (t) => {
  const { client, topicId } = await startColdNode(t);
  await initializeShareGroup(client, topicId);
  const { responses } = await shareFetch(client, topicId, 0, 3);
  assert.equal(firstOffsetIn(responses[0]!.partitions[0]!.records), 0);
});

test('deletes cold segments that have expired', async (t) => {
  const { storage } = await startColdNode(t, { 'log.retention.ms': '1', 'log.retention.check.interval.ms': '1000' });
  await until(
    () => storage.status(`${FIRST_SEGMENT}.log`) === null || storage.blockingReads.length > 0,
    'the deletion',
  );
});
