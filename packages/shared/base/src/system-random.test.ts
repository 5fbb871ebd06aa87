import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from './system-random.ts';

for (const device of ['/dev/urandom', '/dev/null', '/dev/none-such']) {
  const { bytes } = createRandom(device);

  test(`returns the requested number of bytes, never the same twice (${device})`, () => {
    for (const length of [0, 1, 16, 1000]) assert.equal(bytes(length).length, length);
    const seen = new Set(Array.from({ length: 100 }, () => bytes(16).toString()));
    assert.equal(seen.size, 100);
  });

  test(`returns bytes of all values (${device})`, () => {
    assert.equal(new Set(bytes(65_536)).size, 256);
  });
}
