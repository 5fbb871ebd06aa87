import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLongNumbers, toBigintOrDouble } from './exact-numbers.ts';
import type { JsonSyntax } from './tokenizer.ts';
import { parseJsonTree } from './tree.ts';

const STRICT: JsonSyntax = { error: (expected, position) => new SyntaxError(`${expected} at ${position}`) };
const parse = (text: string, syntax: Partial<JsonSyntax> = {}) => parseJsonTree(text, { ...STRICT, ...syntax }, String);

test('a tree keeps the order of members and the spelling of numbers', () => {
  const tree = parse('{"b": [1.0, -0, null], "1": 12345678901234567890}') as Map<string, unknown>;
  assert.deepEqual(
    [...tree],
    [
      ['b', ['1.0', '-0', null]],
      ['1', '12345678901234567890'],
    ],
  );
});

test('the strict syntax rejects what JSON.parse rejects', () => {
  const invalid = [
    '',
    '01',
    '1.',
    '+1',
    '[1,]',
    '[1 2]',
    '{"a"}',
    '{a:1}',
    '"a',
    '"\\x"',
    '"\n"',
    'nul',
    '1 1',
    '/**/1',
    '1\0',
  ];

  for (const text of invalid) {
    assert.throws(() => JSON.parse(text), SyntaxError);
    assert.throws(() => parse(text), SyntaxError, text);
  }
});

test('comments and leading zeros are accepted on request', () => {
  assert.deepEqual(parse('/* a */[1,// b\n/**/2] // c', { allowsComments: true }), ['1', '2']);
  assert.throws(() => parse('[/* 1]', { allowsComments: true }), /a comment at 1/);
  assert.equal(parse('007', { allowsLeadingZeros: true }), '007');
});

test('nesting and the length of numbers are bounded', () => {
  assert.throws(() => parse('['.repeat(100_000)), /1000 levels/);
  assert.throws(() => parse('1'.repeat(1001)), /1000 digits/);
});

test('only the numbers that a double might round are converted', () => {
  const parsed = parseLongNumbers('[true, 9007199254740991, 9007199254740993, 0.5]', toBigintOrDouble);
  assert.deepEqual(parsed, [true, 9007199254740991, 9007199254740993n, 0.5]);
});
