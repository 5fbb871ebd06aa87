import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssignedPartition } from './assigned-partition.ts';

function newPartition(): AssignedPartition {
  const bytes = { deserialize: (value: Uint8Array) => value };
  const context = { topic: 't', isKey: false };
  const contexts = { keyContext: context, valueContext: context };
  return new AssignedPartition({ topic: 't', partition: 0, key: bytes, value: bytes, ...contexts });
}

const at = (offset: number) => ({ offset, epoch: -1 });

test('a commit that was in flight during a seek does not count for the records after it', () => {
  const partition = newPartition();
  partition.seek(at(100));
  const before = partition.committing(at(100));
  partition.seek(at(0));
  before(true);
  assert.equal(partition.committedOffset, -1);
  partition.committing(at(50))(true);
  assert.equal(partition.committedOffset, 50);
});

test('an automatic commit does not replace a later offset that the application is committing', () => {
  const partition = newPartition();
  partition.seek(at(3));
  const settled = partition.committing(at(5));
  assert.deepEqual(partition.uncommitted, at(5));
  settled(false);
  assert.deepEqual(partition.uncommitted, at(3));
  partition.committing(at(5))(true);
  assert.equal(partition.uncommitted, undefined);
});
