import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ByteSource, readBytes, releaseBytes, toBytes } from './byte-source.ts';

/** Returns up to three bytes per read; always as a promise if `isRemote`. */
class Pieces implements ByteSource {
  readonly byteLength = 8;
  readonly #isRemote: boolean;
  releases = 0;

  constructor(isRemote: boolean) {
    this.#isRemote = isRemote;
  }

  readInto(offset: number, target: Uint8Array, canBlock = false): number | Promise<number> {
    const count = Math.min(3, target.length, this.byteLength - offset);
    for (let i = 0; i < count; i++) target[i] = offset + i;
    return this.#isRemote || !canBlock ? Promise.resolve(count) : count;
  }

  release(): void {
    this.releases++;
  }
}

const all = Uint8Array.of(0, 1, 2, 3, 4, 5, 6, 7);

test('local bytes can be read with and without blocking, and are released once', async () => {
  const [blocking, waiting] = [new Pieces(false), new Pieces(false)];
  assert.deepEqual(toBytes(blocking), all);
  assert.deepEqual(await readBytes(waiting), all);
  assert.deepEqual([blocking.releases, waiting.releases], [1, 1]);
});

test('remote bytes can only be read without blocking', async () => {
  const [blocking, waiting] = [new Pieces(true), new Pieces(true)];
  assert.throws(() => toBytes(blocking), /asynchronously/);
  assert.deepEqual(await readBytes(waiting), all);
  assert.deepEqual([blocking.releases, waiting.releases], [1, 1]);
});

test('bytes in memory are returned as they are', async () => {
  assert.equal(toBytes(all), all);
  assert.equal(await readBytes(all), all);
  releaseBytes(all);
  const source = new Pieces(false);
  releaseBytes(source);
  assert.equal(source.releases, 1);
});
