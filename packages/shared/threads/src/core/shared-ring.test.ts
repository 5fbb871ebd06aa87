import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { SharedRing } from './shared-ring.ts';

const CAPACITY = 100;

function rings(): [sender: SharedRing, receiver: SharedRing] {
  const memory = SharedRing.memory(CAPACITY);
  return [new SharedRing(memory), new SharedRing(memory)];
}

test('never allocates a byte that the receiver owns, in any order of allocations and releases', () => {
  for (let seed = 0; seed < 200; seed++) {
    const random = seededRandom(seed);
    const [sender, receiver] = rings();
    const owned: (readonly [number, number])[] = [];

    for (let step = 0; step < 500; step++) {
      if (owned.length > 0 && random.int(5) < 2) {
        receiver.release(owned.shift()![1]);
        continue;
      }
      const length = 1 + random.int(seed % 2 === 0 ? 10 : CAPACITY);
      const start = sender.allocate(length);
      assert.ok(start !== undefined || owned.length > 0, `seed ${seed}: an empty ring has room`);
      if (start === undefined) continue;
      const end = start + length;
      assert.ok(end <= CAPACITY && owned.every(([from, to]) => end <= from || start >= to), `seed ${seed}`);
      owned.push([start, end]);
    }
  }
});

test('wraps around behind what was released, and starts at the front when it is empty', () => {
  const [sender, receiver] = rings();
  assert.deepEqual([sender.allocate(60), sender.allocate(30), sender.allocate(20)], [0, 60, undefined]);
  receiver.release(60);
  assert.deepEqual([sender.allocate(20), sender.allocate(40), sender.allocate(39)], [0, undefined, 20]);
  for (const end of [90, 20, 59]) receiver.release(end);
  assert.deepEqual([sender.allocate(CAPACITY + 1), sender.allocate(CAPACITY)], [undefined, 0]);
});
