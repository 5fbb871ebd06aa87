import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { MemoryStorage } from './memory-storage.ts';

const textOf = (storage: MemoryStorage, path: string): string => String(Buffer.from(storage.readFile(path)!));

test('a storage and its copies do not see changes of each other', () => {
  const original = new MemoryStorage();
  original.makeDirectory('/data');
  const file = original.file('/data/a');
  file.write([Buffer.from('abc')], 0);
  original.lock('/data', 'lock');

  const copies = [original.copy(), original.copy()];
  // All append at the same position, where the original has spare capacity.
  file.write([Buffer.from('1')], 3);
  for (const [i, copy] of copies.entries()) copy.file('/data/a').write([Buffer.from(`${i + 2}`)], 3);
  assert.deepEqual(
    [original, ...copies].map((storage) => textOf(storage, '/data/a')),
    ['abc1', 'abc2', 'abc3'],
  );

  const third = original.copy();
  file.write([Buffer.from('X')], 0);
  third.file('/data/a').truncate(1);
  third.file('/data/b').write([Buffer.from('b')], 0);
  assert.deepEqual([textOf(original, '/data/a'), textOf(third, '/data/a')], ['Xbc1', 'a']);
  assert.equal(original.status('/data/b'), null);
  assert.notEqual(third.lock('/data', 'lock'), null);
});
