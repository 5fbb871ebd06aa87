import assert from 'node:assert/strict';
import { test } from 'node:test';
import { javaHashCode } from '@skarab/base/java';
import { partitionForGroup } from './group-partition.ts';

test('string hashes and group partitions match the JVM', () => {
  const known: [string, number, number][] = [
    ['', 0, 0],
    ['g', 103, 3],
    ['my-group', -1906497762, 12],
    ['Gruppe-ä-Ω', 708910478, 28],
    // The hash without a positive counterpart.
    ['polygenelubricants', -2147483648, 0],
    ['😀', 1772899, 49],
  ];
  for (const [text, hash, partition] of known)
    assert.deepEqual([text, javaHashCode(text), partitionForGroup(text, 50)], [text, hash, partition]);
});
