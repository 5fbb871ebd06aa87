import assert from 'node:assert/strict';
import { test } from 'node:test';
import { integerOf, parseExactJson } from './exact-json.ts';

test('keeps all digits of long integers', () => {
  const text = '{"id":12345678901234567890,"price":0.5,"text":"1234567890123456789"}';
  const value = parseExactJson(text) as { id: unknown };
  assert.equal(JSON.stringify(value), text);
  assert.equal(integerOf(value.id), 12345678901234567890n);
});
