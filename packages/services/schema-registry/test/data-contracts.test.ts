import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

const register = 'POST /subjects/s/versions';
const schema = '"int"';
const rule = { name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', disabled: false };

function latestContract(registry: MemoryRegistry): unknown[] {
  const { metadata, ruleSet } = registry.call('GET /subjects/s/versions/latest') as Record<string, unknown>;
  return [metadata, ruleSet];
}

test('the same contract in the words of another client is no new version', () => {
  const registry = new MemoryRegistry();
  const short = {
    metadata: { properties: { team: 'a', major: 1 }, tags: null, sensitive: [] },
    ruleSet: { domainRules: [{ type: 'ENCRYPT', name: 'hide', doc: null }], migrationRules: [], enableAt: 'CLIENT' },
  };
  const metadata = { properties: { major: '1', team: 'a' } };
  const ruleSet = { domainRules: [rule], enableAt: 'CLIENT' };
  run(registry, [
    [register, { schema, ...short }, { id: 1 }],
    [register, { schema, metadata, ruleSet }, { id: 1 }],
  ]);
  assert.deepEqual(latestContract(registry), [metadata, ruleSet]);
});

test('refuses contracts that typed clients could not read', () => {
  run(new MemoryRegistry(), [
    [register, { schema, metadata: { properties: { a: { b: 1 } } } }, /^400 metadata must be /],
    [register, { schema, metadata: { tags: { a: [null] } } }, /^400 metadata must be /],
    [register, { schema, ruleSet: { domainRules: [{ ...rule, expr: [] }] } }, /^400 ruleSet must be /],
  ]);
});

test('refuses tags without their place, and takes an empty list for none', () => {
  run(new MemoryRegistry(), [
    [register, { schema, schemaTagsToAdd: [{ tags: ['PII'] }] }, /^400 schemaTagsToAdd must be /],
    [register, { schema, schemaTagsToAdd: [], schemaTagsToRemove: null }, { id: 1 }],
    [register, { schema }, { id: 1 }],
  ]);
});

test('a change of tags keeps the rules of the latest version, and can merge and remove some', () => {
  const registry = new MemoryRegistry();
  const rules = (...names: string[]) => ({ domainRules: names.map((name) => ({ ...rule, name })) });
  const namesAfter = (body: object) => {
    const { ruleSet } = registry.call(`${register}/1/tags`, body) as { ruleSet: ReturnType<typeof rules> };
    return ruleSet.domainRules.map(({ name }) => name);
  };
  registry.call(register, { schema });
  assert.deepEqual(namesAfter({ ruleSet: rules('a', 'b') }), ['a', 'b']);
  assert.deepEqual(namesAfter({}), ['a', 'b']);
  assert.deepEqual(namesAfter({ rulesToMerge: rules('b', 'c'), rulesToRemove: ['a'] }), ['b', 'c']);
});

test('a new version keeps the metadata and rules of the latest one, unless it has its own', () => {
  const registry = new MemoryRegistry();
  const metadata = { properties: { major: '1' } };
  const ruleSet = { domainRules: [rule] };
  run(registry, [
    ['PUT /config', { compatibilityGroup: 'major' }, { compatibilityGroup: 'major' }],
    [register, { schema, metadata, ruleSet }, { id: 1 }],
    ['POST /compatibility/subjects/s/versions', { schema: '"string"' }, { is_compatible: false }],
    [register, { schema: '"string"' }, /^40901 /],
    [register, { schema: '"long"' }, { id: 2 }],
    [register, { schema: '"long"', metadata }, { id: 2 }],
  ]);
  assert.deepEqual(latestContract(registry), [metadata, ruleSet]);
  run(registry, [[register, { schema: '"double"', ruleSet: {} }, { id: 3 }]]);
  assert.deepEqual(latestContract(registry), [metadata, {}]);
});

test('with validateFields, reserved names cannot be top-level fields, and stay reserved', () => {
  const reserving = (names: string) => ({ properties: { 'confluent:reserved': names } });
  const metadata = reserving('a, b');
  const texts = {
    AVRO: '{"type":"record","name":"R","fields":[{"name":"b","type":"int"}]}',
    JSON: '{"properties":{"b":{}}}',
    PROTOBUF: 'syntax = "proto3"; message M { int32 b = 1; }',
  };
  const conflict = /^40901 .*conflicts with the reserved field b\..*validateFields: 'true'/;
  const registry = new MemoryRegistry();
  run(registry, [['PUT /config/s', { validateFields: true }, { validateFields: true }]]);
  for (const [schemaType, text] of Object.entries(texts))
    run(registry, [[register, { schemaType, schema: text, metadata }, conflict]]);

  run(registry, [
    [register, { schema, metadata }, { id: 1 }],
    [register, { schema, metadata: reserving('a') }, /^40901 .*has reserved field b removed/],
    [register, { schema, metadata: reserving('a,b,c') }, { id: 2 }],
    ['POST /subjects/other/versions', { schema: texts.AVRO, metadata }, { id: 3 }],
  ]);
});
