import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { buildBatch } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import { FaultyStorage } from '@skarab/storage/testing';
import { readBatches, SnapshotFiles, withFileContext } from './snapshot-files.ts';

const PATH = '/m/0.checkpoint';
const bytes = buildBatch({
  baseOffset: 0,
  partitionLeaderEpoch: 0,
  records: [{ timestamp: 0, key: null, value: Buffer.from('a value') }],
});

async function read(content: Uint8Array): Promise<number> {
  const storage = new MemoryStorage({ nowMs: () => 0 });
  storage.makeDirectory('/m');
  await storage.replaceFileDurably(PATH, content);
  return [...withFileContext(PATH, readBatches(storage.file(PATH)), 'delete it')].length;
}

test('names the file and a remedy when a snapshot is corrupt', async () => {
  assert.equal(await read(bytes), 1);
  const truncated = read(bytes.subarray(0, bytes.length - 1));
  const message = `${PATH} is corrupt (truncated last batch): restore it from a backup, or delete it`;
  await assert.rejects(truncated, { code: 'CORRUPT_DATA', file: PATH, message });
  const flipped = Uint8Array.from(bytes);
  flipped[bytes.length - 3]! ^= 1;
  await assert.rejects(read(flipped), {
    code: 'CORRUPT_DATA',
    message: /^\/m\/0\.checkpoint is corrupt \(Record is corrupt/,
  });
});

test('a frozen snapshot survives a power loss', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const storage = new FaultyStorage(seededRandom(seed));
    const id = { offset: 1, epoch: 0 };
    const writer = new SnapshotFiles(storage.attach(), '/m', seededRandom(seed)).create(id);
    writer.append(bytes);
    await writer.freeze();
    storage.crash();
    const recovered = new SnapshotFiles(storage.attach(), '/m', seededRandom(seed));
    recovered.recover(0);
    assert.deepEqual(recovered.read(id, 0, 1000), new Uint8Array(bytes), `seed ${seed}`);
  }
});
