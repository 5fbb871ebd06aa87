import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JsonSchema } from './json-schema.ts';
import { formatJson, jsonValueOf, parseJson } from './json-text.ts';

test('JSON keeps the order of members and the kind of numbers', () => {
  const text = '{ "b" : 1.0, "10": [ ], "2" : { "a": -0, "\\u0041": 1e10 }, "n": 9223372036854775807, "t": "é\\n" }';
  const node = parseJson(text);
  assert.equal(formatJson(node), '{"b":1.0,"10":[],"2":{"a":0,"A":1.0E10},"n":9223372036854775807,"t":"é\\n"}');
  assert.equal(formatJson(node, { isSorted: true }).slice(0, 20), '{"10":[],"2":{"A":1.');
  assert.deepEqual(jsonValueOf(node), JSON.parse(text));
});

test('invalid JSON is an error with its place', () => {
  const invalid = ['', '{', '{"a"}', '[1,]', '{"a":1,}', '01', '"\n"', '"\\x"', 'nul', '1 2', '// c\n1', '[1'];
  for (const text of invalid) assert.throws(() => parseJson(text), { code: 'INVALID_SCHEMA' }, text);
  assert.throws(() => parseJson('{\n  "a": ?\n}'), /unexpected "\?" at line 2:8/);
  assert.throws(() => parseJson('['.repeat(2000)), /at most 1000 levels/);
  assert.throws(() => parseJson('1'.repeat(2000)), /at most 1000 digits/);
  assert.equal(parseJson('// c\n/* d */ true', { allowComments: true }), true);
});

test('a JSON Schema has a name, a draft and references', () => {
  const text = '{"$schema":"http://json-schema.org/draft-07/schema#","title":"Order","$ref":"money.json"}';
  const schema = new JsonSchema(text, [{ name: 'money.json', text: '{"type":"number"}' }]);
  assert.equal(schema.name, 'Order');
  assert.equal(schema.draft, 'http://json-schema.org/draft-07/schema');
  assert.deepEqual([...schema.references.keys()], ['money.json']);
  assert.equal(schema.normalizedText().indexOf('"$ref"'), 1);
  assert.throws(() => new JsonSchema('[]'), /must be an object/);
});
