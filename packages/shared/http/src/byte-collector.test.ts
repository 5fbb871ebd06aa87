import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteCollector } from './byte-collector.ts';

test('returns the bytes of pieces of any size in order, and keeps few of the small ones', () => {
  const bytes = Buffer.from(Array.from({ length: 100_000 }, (_, i) => i % 251));
  const collector = new ByteCollector();
  for (const sizes of [[1], [1, 5000, 3, 700], [100_000]]) {
    for (let at = 0, i = 0; at < bytes.length; at += sizes[i++ % sizes.length]!)
      collector.add(bytes.subarray(at, at + sizes[i % sizes.length]!));
    assert.deepEqual(collector.take(), bytes);
  }
  // Changing the source shows how many pieces still share its memory, because a copied piece keeps the old value.
  const source = Buffer.of(1);
  for (let i = 0; i < 10_000; i++) collector.add(source);
  source[0] = 2;
  assert.ok(collector.take().filter((byte) => byte === 2).length <= 64);
});
