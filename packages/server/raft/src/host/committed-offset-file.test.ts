import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryStorage } from '@skarab/storage';
import { CommittedOffsetFile } from './committed-offset-file.ts';

/** Returns the file as the next process finds it, after offset 10 was committed. */
function reopened(): CommittedOffsetFile {
  const storage = new MemoryStorage();
  storage.makeDirectory('/log');
  new CommittedOffsetFile(storage, '/log').advanceTo(10);
  return new CommittedOffsetFile(storage, '/log');
}

test('lets a replica that has lost committed records start only if another voter may have them', () => {
  assert.throws(() => reopened().load(9, true), /ends at offset 9, but it was committed up to 10/);
  reopened().load(9, false);
  reopened().load(10, true);
});

test('refuses to truncate what was committed before the start', () => {
  const file = reopened();
  file.load(12, false);
  file.checkTruncation(10);
  assert.throws(() => file.checkTruncation(9), /differs from offset 9 on/);
});
