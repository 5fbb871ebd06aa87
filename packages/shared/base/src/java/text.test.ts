import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listToText, parseDouble, parseInteger, trimJava } from './text.ts';

test('trims control characters and spaces, but no other white space', () => {
  assert.equal(trimJava('\u0000\t a b \u001f'), 'a b');
  assert.equal(trimJava('\u00a0a\u2003'), '\u00a0a\u2003');
});

test('parses integers with a sign and a size', () => {
  assert.deepEqual(
    ['12', '+12', '-12', '', '1.0', '1e3', '32767', '32768'].map((text) => parseInteger(text, 16)),
    [12n, 12n, -12n, undefined, undefined, undefined, 32767n, undefined],
  );
  assert.equal(parseInteger('9223372036854775807', 64), 2n ** 63n - 1n);
  assert.equal(parseInteger('9223372036854775808', 64), undefined);
});

test('parses doubles like java.lang.Double', () => {
  assert.deepEqual(['.5', '5.', '1e3f', 'NaN', 'Infinity', '0x1', '', '1_0'].map(parseDouble), [
    0.5,
    5,
    1000,
    Number.NaN,
    Number.POSITIVE_INFINITY,
    undefined,
    undefined,
    undefined,
  ]);
});

test('prints lists in brackets', () => {
  assert.equal(listToText(['a', 'b']), '[a, b]');
  assert.equal(listToText([]), '[]');
});
