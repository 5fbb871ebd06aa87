import assert from 'node:assert/strict';
import { test } from 'node:test';
import { splitLines } from './input-lines.ts';

async function linesOf(...pieces: string[]): Promise<string[]> {
  async function* all() {
    yield* pieces;
  }
  return Array.fromAsync(splitLines(all()));
}

test('splits at all line ends, also between pieces', async () => {
  assert.deepEqual(await linesOf('a\nb\r', '\nc\rd', 'e\n\n'), ['a', 'b', 'c', 'de', '']);
  assert.deepEqual(await linesOf('a\r'), ['a']);
  assert.deepEqual(await linesOf(), []);
});

test('keeps separators that only other programs treat as line ends', async () => {
  assert.deepEqual(await linesOf('a\u2028b\n'), ['a\u2028b']);
});
