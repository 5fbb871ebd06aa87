import assert from 'node:assert/strict';
import { test } from 'node:test';
import { intHashCode, uuidHashCode } from './hash-code.ts';
import { JavaHashMap } from './hash-map.ts';
import { inHashOrder, intSetOrder, stringSetOrder } from './hash-order.ts';

test('integers iterate by their lowest bits', () => {
  assert.deepEqual(intSetOrder([3, 1, 2]), [1, 2, 3]);
  assert.deepEqual(intSetOrder([17, 1, 16, 0]), [16, 0, 17, 1]);
  const many = Array.from({ length: 30 }, (_none, index) => 29 - index);
  assert.deepEqual(intSetOrder(many), many.toReversed());
});

test('strings are deduplicated and iterate by their hash', () => {
  assert.deepEqual(stringSetOrder(['t2', 't1', 't2', 'x1']), ['x1', 't1', 't2']);
});

test('keys iterate in the order of a HashMap that has grown with them', () => {
  const protocols = 'range roundrobin sticky cooperative-sticky default connect sessioned compatible eager stream';
  assert.deepEqual(
    inHashOrder(protocols.split(' ')).join(' '),
    'default compatible eager stream sticky range roundrobin connect cooperative-sticky sessioned',
  );
  // More than twelve keys need a larger table.
  const many = Array.from({ length: 14 }, (_none, index) => `p${index * 7}`);
  assert.deepEqual(inHashOrder(many).join(' '), 'p0 p7 p70 p91 p63 p84 p21 p42 p56 p77 p14 p35 p49 p28');
});

test('the hash of a UUID is the exclusive or of its four words', () => {
  assert.equal(uuidHashCode('AAAAAAAAQACAAAAAAAAAAQ'), 0x4000 ^ (0x80000000 | 0) ^ 1);
});

test('put appends a new key to its bucket, compute prepends it', () => {
  const map = new JavaHashMap<number, string>(intHashCode);
  map.put(1, 'a');
  map.put(17, 'b');
  map.compute(33, 'c');
  map.compute(49, 'd');
  map.put(33, 'e');
  assert.deepEqual(map.keys(), [49, 33, 1, 17]);
  map.delete(33);
  map.put(33, 'f');
  assert.deepEqual([map.keys(), map.size, map.get(33)], [[49, 1, 17, 33], 4, 'f']);
});
