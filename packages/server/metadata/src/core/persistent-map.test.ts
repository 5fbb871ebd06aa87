import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { PersistentMap } from './persistent-map.ts';

test('behaves like a Map for random updates, and keeps old versions unchanged', () => {
  const random = seededRandom(7);
  const expected = new Map<string, number>();
  let map = PersistentMap.empty<number>();
  const kept: { map: PersistentMap<number>; copy: Map<string, number> }[] = [];

  for (let i = 0; i < 10_000; i++) {
    const key = `topic-${random.int(700)}`;
    if (random.int(3) === 0) {
      expected.delete(key);
      map = map.delete(key);
    } else {
      expected.set(key, i);
      map = map.set(key, i);
    }
    if (i % 1000 === 0) kept.push({ map, copy: new Map(expected) });
  }

  kept.push({ map, copy: expected });
  for (const version of kept) {
    assert.equal(version.map.size, version.copy.size);
    assert.deepEqual(new Map(version.map), version.copy);
    for (const [key, value] of version.copy) assert.equal(version.map.get(key), value);
    assert.equal(version.map.get('absent'), undefined);
  }
});

test('distinguishes keys with equal hashes', () => {
  // Both keys have the same 32-bit FNV-1a hash.
  const [a, b] = collidingKeys();
  const map = PersistentMap.from([
    [a, 1],
    [b, 2],
    ['other', 3],
  ]);
  assert.deepEqual([map.get(a), map.get(b), map.size], [1, 2, 3]);
  const without = map.delete(a);
  assert.deepEqual([without.get(a), without.get(b), without.get('other'), without.size], [undefined, 2, 3, 2]);
  assert.deepEqual(map.set(b, 4).get(a), 1);
  assert.deepEqual(map.set(a, 5).get(b), 2);
});

test('delete returns the same map for an absent key and the empty map for the last key', () => {
  const map = PersistentMap.from([['a', 1]]);
  assert.equal(map.delete('b'), map);
  assert.equal(map.delete('a'), PersistentMap.empty());
  assert.deepEqual([...map.delete('a')], []);
});

/**
 * Finds two keys with equal hashes: h(xy) = ((s^x)*p ^ y)*p, so y' = y ^ (s^x)*p ^ (s^x')*p collides if it fits in 16
 * bits.
 */
function collidingKeys(): [string, string] {
  const seed = 0x811c9dc5;
  const prime = 0x01000193;
  const seen = new Map<number, number>();
  for (let x = 0; x < 65536; x++) {
    const high = Math.imul(seed ^ x, prime) >>> 16;
    const before = seen.get(high);
    if (before !== undefined) {
      const difference = (Math.imul(seed ^ x, prime) ^ Math.imul(seed ^ before, prime)) & 0xffff;
      return [String.fromCharCode(before, 0x41), String.fromCharCode(x, 0x41 ^ difference)];
    }
    seen.set(high, x);
  }
  throw new Error('no collision');
}
