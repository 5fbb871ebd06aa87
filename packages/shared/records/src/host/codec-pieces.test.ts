import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { compress } from '../codec/codec.ts';
import { compressionTypes } from '../compression-type.ts';
import { decompressPieces } from './codec-pieces.ts';

// When a check ends early, the threads of node:zlib continue to read their input for a moment, while the request's
// memory may be reused.
const data = Buffer.from(seededRandom(1).bytes(3 << 20));

test('threads do not read the memory of the batch', async () => {
  for (const type of ['gzip', 'zstd'] as const) {
    const bytes = Buffer.from(compress(type, data));
    const pieces: Uint8Array[] = [];
    for await (const piece of decompressPieces(type, bytes, data.length)) {
      pieces.push(piece);
      bytes.fill(0xdd);
    }
    assert.ok(Buffer.concat(pieces).equals(data), type);
  }
});

test('no piece shares memory with the batch', async () => {
  for (const type of compressionTypes) {
    const bytes = Buffer.from(compress(type, data));
    for await (const piece of decompressPieces(type, bytes, data.length))
      assert.notEqual(piece.buffer, bytes.buffer, type);
  }
});
