/**
 * A member of a share group fetches records that are not in memory: after a restart of the node, they are read from the
 * files of the log.
 *
 * Each read retains a file, which must be released exactly once.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ApiKey, ErrorCode } from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { DiskStorage } from '@skarab/storage';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { batch, makeTopic, produce } from './scripts/messages.ts';
import { initializeShareGroup, shareFetch } from './share-member.ts';
import { Normaliser } from './transcript/normalise.ts';
import { Recorder } from './transcript/recorder.ts';

const TOPIC = 'kept';
const BATCHES = [
  ['a', 'b', 'c'],
  ['d', 'e', 'f'],
];

test('acquires records that are only in files', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'share-fetch-'));
  const properties = { 'log.dirs': directory };
  const before = await startInMemoryNode(directory, properties, { storage: new DiskStorage() });
  const writer = new Recorder(before, new Normaliser([]));
  const topicId = await makeTopic(writer, TOPIC);
  for (const values of BATCHES)
    await writer.prepare(ApiKey.PRODUCE, 9, produce({ topic: TOPIC, records: batch(values) }));
  writer.close();
  await before.stop();

  const after = await startInMemoryNode(directory, properties, { storage: new DiskStorage() });
  t.after(async () => {
    await after.stop();
    await rm(directory, { recursive: true, force: true });
  });

  const recorder = new Recorder(after, new Normaliser([]));
  t.after(() => recorder.close());
  await initializeShareGroup(recorder, topicId);

  for (const [epoch, values] of BATCHES.entries()) {
    const response = await shareFetch(recorder, topicId, epoch, 3);
    const [partition] = response.responses[0]?.partitions ?? [];
    assert.equal(partition?.errorCode, ErrorCode.NONE);
    assert.deepEqual(
      partition.acquiredRecords.map(({ firstOffset, lastOffset }) => [firstOffset, lastOffset]),
      [[BigInt(3 * epoch), BigInt(3 * epoch + 2)]],
    );
    assert.deepEqual(valuesIn(partition.records), values);
  }
});

function valuesIn(records: unknown): string[] {
  assert.ok(records instanceof Uint8Array);
  return [...iterateBatches(records)].flatMap((one) =>
    [...one.records()].map(({ value }) => Buffer.from(value!).toString()),
  );
}
