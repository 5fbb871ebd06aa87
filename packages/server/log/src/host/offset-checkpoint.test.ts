import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryStorage } from '@skarab/storage';
import type { PartitionOffset } from '../core/checkpoint-text.ts';
import { OffsetCheckpoint } from './offset-checkpoint.ts';

test('writes a change after a write without changes', async () => {
  const storage = new MemoryStorage();
  storage.makeDirectory('/a');
  let offset = 1;
  const checkpoint = new OffsetCheckpoint(storage, '/a/c', () => [{ topic: 't', partition: 0, offset }]);
  await checkpoint.write();
  await checkpoint.write();
  offset = 2;
  await checkpoint.write();
  assert.equal(checkpoint.read().get('t-0')?.offset, 2);
});

test('leaves the file unchanged once its log directory has failed', async () => {
  const storage = new MemoryStorage();
  storage.makeDirectory('/a');
  let offsets: PartitionOffset[] | null = [{ topic: 't', partition: 0, offset: 5 }];
  const checkpoint = new OffsetCheckpoint(storage, '/a/c', () => offsets);
  await checkpoint.write();
  offsets = null;
  await checkpoint.write();
  assert.equal(checkpoint.read().get('t-0')?.offset, 5);
});
