import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from '@skarab/http/api';
import { parseExactJson } from '@skarab/serde';
import { INT16, INT32, NATURAL, SCALAR, TEXT } from './lenient-fields.ts';

test("an integer has the bounds of Java's type, both as a number and as a string", () => {
  for (const [schema, min, max] of [
    [INT32, -2_147_483_648, 2_147_483_647],
    [INT16, -32_768, 32_767],
    [NATURAL, 0, 2_147_483_647],
  ] as const)
    for (const form of [Number, String]) {
      assert.deepEqual([check(schema, form(min)), check(schema, form(max))], [min, max]);
      for (const wrong of [min - 1, max + 1, 0.5]) assert.throws(() => check(schema, form(wrong)), { status: 400 });
    }
});

test('a long number in the place of a string keeps all its digits', () => {
  const digits = '9223372036854775807';
  for (const schema of [SCALAR, TEXT]) assert.equal(check(schema, parseExactJson(digits)), digits);
});
