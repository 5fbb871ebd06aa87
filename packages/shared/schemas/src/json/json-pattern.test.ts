import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compilePattern } from './json-pattern.ts';
import { JsonSchema } from './json-schema.ts';

test('patterns of JavaScript and of Java match what they match there', () => {
  const samples: readonly (readonly [pattern: string, match: string, other: string])[] = [
    ['^[\\w-.]+$', 'a-b.c', 'a,b'],
    ['^\\d+\\-\\d+\\_\\@$', '1-2_@', '1+2_@'],
    ['^{\\w}]$', '{a}]', 'a'],
    ['^.$', '😀', 'ab'],
    ['^\\p{L}\\pL\\p{IsGreek}$', 'äöλ', 'äöl'],
    ['^\\p{Alpha}[\\p{Digit}x]\\P{Upper}$', 'a1b', 'ä1b'],
    ['(?i)^tea$', 'TEA', 'TEAS'],
    ['^(?i)tea|coffee$', 'COFFEE', 'milk'],
    ['\\Aa\\z', 'a', 'Aaz'],
    ['^\\Qa.b\\E$', 'a.b', 'axb'],
    ['^a++(?>b)$', 'aab', 'b'],
    ['^[a-c[x-z]]$', 'y', 'd'],
    ['^[[\\]]+$', '[]', 'a'],
    ['^[^[]+\\[[0-9]\\]$', 'a[1]', '[[1]'],
    ['^[a-z&&[^b]]$', 'a', 'b'],
    ['^(?P<first>a)$', 'a', 'b'],
    ['^\\++$', '++', ''],
  ];

  for (const [pattern, match, other] of samples)
    assert.deepEqual(
      [match, other].map((text) => compilePattern(pattern).test(text)),
      [true, false],
      pattern,
    );
});

test('a new schema with a pattern that cannot be run is invalid', () => {
  for (const schema of [
    { pattern: '(' },
    { patternProperties: { '[': {} } },
    { propertyNames: { pattern: '\\p{InGreek}' } },
  ])
    assert.throws(() => new JsonSchema(JSON.stringify(schema)).validate(), /The pattern .* is invalid/);
});
