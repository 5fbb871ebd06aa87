import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDataError } from '@skarab/base';
import { decodeBlock } from './block-codec.ts';

const counting = (first: number, length: number): number[] => Array.from({ length }, (_, i) => first + i);

/**
 * Returns an LZ4 block with a short sequence far from both ends, and its output. 24 bytes precede that sequence's
 * literals.
 */
function blockWith(literals: number, offset: number, match: number): { block: Uint8Array; output: number[] } {
  const [first, own, last] = [counting(1, 20), counting(50, literals), counting(100, 60)];
  const output = [...first, ...first.slice(0, 4), ...own];
  for (let i = 0; i < match; i++) output.push(output[output.length - offset] ?? 0);
  const sequence = [(literals << 4) | (match - 4), ...own, offset, 0];
  return {
    block: Uint8Array.of(0xf0, 5, ...first, 20, 0, ...sequence, 0xf0, 45, ...last),
    output: [...output, ...last],
  };
}

function decode(block: Uint8Array, limit: number): number[] {
  const target = new Uint8Array(limit);
  return [...target.subarray(0, decodeBlock('lz4', block, 0, block.length, target, 0, limit))];
}

test('decodes short LZ4 sequences with all lengths and offsets', () => {
  for (const literals of counting(0, 15))
    for (const match of counting(4, 15))
      for (const offset of counting(1, 24 + literals)) {
        const { block, output } = blockWith(literals, offset, match);
        assert.deepEqual(decode(block, output.length), output);
      }
});

test('rejects a short LZ4 sequence that refers to the byte before its block', () => {
  for (const literals of counting(0, 15))
    assert.throws(() => decode(blockWith(literals, 25 + literals, 8).block, 1000), CorruptDataError);
});

test('rejects an LZ4 block at every limit below its size', () => {
  const { block, output } = blockWith(14, 16, 18);
  for (const limit of counting(0, output.length)) assert.throws(() => decode(block, limit), CorruptDataError);
});
