import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { murmur2, partitionForKey } from './key-partition.ts';

test('the hash of a key is that of Kafka’s Java clients', () => {
  const hashes = { '21': -973932308, foobar: -790332482, abc: 479470107, 'a-little-bit-long-string': -985981536 };
  for (const [key, hash] of Object.entries(hashes)) assert.equal(murmur2(Buffer.from(key)), hash);
  assert.equal(partitionForKey(Buffer.from('foobar and more'), 7, 6), partitionForKey(Buffer.from('foobar'), 7));
});
