import assert from 'node:assert/strict';
import { test } from 'node:test';
import { doubleToText } from './number-text.ts';

test('prints doubles like java.lang.Double', () => {
  assert.deepEqual([0.5, 1, -0, 1e-3, 1e-4, 9999999, 1e7, 1.5e10, Number.NaN].map(doubleToText), [
    '0.5',
    '1.0',
    '-0.0',
    '0.001',
    '1.0E-4',
    '9999999.0',
    '1.0E7',
    '1.5E10',
    'NaN',
  ]);
});
