import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryStorage } from '@skarab/storage';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';

test('fails to start after server.max.startup.time.ms', async () => {
  await assert.rejects(startInMemoryNode('/memory', { 'log.dirs': '/memory', 'server.max.startup.time.ms': '0' }), {
    code: 'STATE',
    message: /^the node has not started within 0 ms/,
  });
});

test('stops without a controlled shutdown if controlled.shutdown.enable is false', async () => {
  const node = await startInMemoryNode('/memory', { 'log.dirs': '/memory', 'controlled.shutdown.enable': 'false' });
  await node.stop();
});

test('fails to start in a directory that is in use, and leaves its metadata unchanged', async (t) => {
  const storage = new MemoryStorage();
  const node = await startInMemoryNode('/memory', { 'log.dirs': '/memory' }, { storage });
  t.after(() => node.stop());
  const before = storage.readFile('/memory/__cluster_metadata-0/quorum-state');
  await assert.rejects(
    startInMemoryNode('/memory', { 'log.dirs': '/memory' }, { storage }),
    /Failed to acquire lock on file/,
  );
  assert.deepEqual(storage.readFile('/memory/__cluster_metadata-0/quorum-state'), before);
});
