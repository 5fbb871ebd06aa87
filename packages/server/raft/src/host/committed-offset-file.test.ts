import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryStorage } from '@skarab/storage';
import { CommittedOffsetFile, markLogAsLost } from './committed-offset-file.ts';

/** Returns the file as the next process finds it, after offset 10 was committed. */
function reopened(): CommittedOffsetFile {
  const storage = new MemoryStorage();
  storage.makeDirectory('/log');
  new CommittedOffsetFile(storage, '/log').advanceTo(10);
  return new CommittedOffsetFile(storage, '/log');
}

test('lets a replica that has lost committed records start only if another voter may have them', () => {
  assert.throws(() => reopened().load(9, true), /ends at offset 9, but it was committed up to 10/);
  assert.deepEqual([reopened().load(9, false), reopened().load(10, true)], [true, false]);
});

test('remembers what was committed before the start', () => {
  const file = reopened();
  file.load(12, false);
  assert.equal(file.offset, 10);
});

test('remembers a lost log across starts until the replica has caught up', async () => {
  const storage = new MemoryStorage();
  await markLogAsLost(storage, '/log');
  const file = new CommittedOffsetFile(storage, '/log');
  const isLost = (): boolean => new CommittedOffsetFile(storage, '/log').load(20, false);
  file.load(0, false);
  file.advanceTo(10);
  assert.equal(isLost(), true);

  file.onCaughtUp();
  file.advanceTo(20);
  assert.equal(isLost(), false);
});

test('ignores a torn write', () => {
  const storage = new MemoryStorage();
  storage.makeDirectory('/log');
  new CommittedOffsetFile(storage, '/log').advanceTo(99);
  storage.file('/log/committed-offset').write([Buffer.from('0000000000001')], 0);
  assert.equal(new CommittedOffsetFile(storage, '/log').load(100, true), false);
});
