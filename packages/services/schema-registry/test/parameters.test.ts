/** Parameters and settings that few clients use. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

const one = '{"type":"record","name":"R","fields":[]}';

test('returns schemas in the requested format', () => {
  const using = (name: string, subject: string) => ({ references: [{ name, subject, version: 1 }] });
  const pair = '{"type":"record","name":"Pair","fields":[{"name":"a","type":"R"},{"name":"b","type":"R"}]}';
  const complete = pair.replace('"R"', one);
  const options = 'syntax = "proto3"; import "google/protobuf/descriptor.proto";';
  const proto = `${options} extend google.protobuf.FieldOptions { string label = 50001; }
    message M { int32 a = 1 [deprecated = true, (label) = "x"]; }`;

  const plain = `syntax = "proto3";

import "google/protobuf/descriptor.proto";

message M {
  int32 a = 1 [deprecated = true];
}
`;
  const registry = new MemoryRegistry();

  run(registry, [
    ['POST /subjects/r/versions', { schema: one }, { id: 1 }],
    ['POST /subjects/pair/versions', { schema: pair, ...using('R', 'r') }, { id: 2 }],
    ['POST /subjects/m/versions', { schema: proto, schemaType: 'PROTOBUF' }, { id: 3 }],
    ['GET /schemas/ids/2/schema', pair],
    ['GET /schemas/ids/2/schema?format=resolved', complete],
    ['GET /subjects/pair/versions/1/schema?format=resolved', complete],
    ['GET /schemas/ids/2/schema?format=serialized', pair],
    ['GET /schemas/ids/3/schema?format=ignore_extensions', plain],
    ['GET /schemas/ids/3/schema?format=serialized', /^[\w+/=]+$/],
    ['GET /schemas/ids/1/schema?format=xml', one],
  ]);
});

test('lists schemas by the types of their rules and by aliases', () => {
  const ruleSet = { domainRules: [{ name: 'check', kind: 'CONDITION', type: 'CEL', expr: 'true' }] };
  const registry = new MemoryRegistry();
  const subjects = (query: string) =>
    (registry.call(`GET /schemas?${query}`) as { subject: string }[]).map(({ subject }) => subject);
  run(registry, [
    ['POST /subjects/a/versions', { schema: one, ruleSet }, { id: 1 }],
    ['POST /subjects/b/versions', { schema: one }, { id: 2 }],
    ['PUT /config/old-b', { alias: 'b' }, { alias: 'b' }],
  ]);
  assert.deepEqual(subjects('ruleType=CEL'), ['a']);
  assert.deepEqual(subjects('ruleType=ENCRYPT'), []);
  assert.deepEqual(subjects('subjectPrefix=old'), []);
  assert.deepEqual(subjects('subjectPrefix=old&aliases=true'), ['b']);
});

test('identifies the registry', () => {
  const clusters = { 'kafka-cluster': 'kafka-id', 'schema-registry-cluster': 'schema-registry' };
  run(new MemoryRegistry(), [
    ['GET /v1/metadata/id', { scope: { path: [], clusters } }],
    ['GET /v1/metadata/version', { version: '8.3.1', commitId: 'skarab' }],
  ]);
});

test('settings of all contexts apply unless a context or subject has its own', () => {
  run(new MemoryRegistry(), [
    ['PUT /config/:.__GLOBAL:', { compatibility: 'FULL' }, { compatibility: 'FULL' }],
    ['GET /config?defaultToGlobal=true', { compatibilityLevel: 'FULL' }],
    ['GET /config/:.test:s?defaultToGlobal=true', { compatibilityLevel: 'FULL' }],
    ['PUT /config/:.test:', { compatibility: 'NONE' }, { compatibility: 'NONE' }],
    ['GET /config/:.test:s?defaultToGlobal=true', { compatibilityLevel: 'NONE' }],
    ['PUT /mode/:.__GLOBAL:', { mode: 'READONLY_OVERRIDE' }, { mode: 'READONLY_OVERRIDE' }],
    ['POST /subjects/s/versions', { schema: one }, '42205 Subject s in context  is in read-only mode'],
    ['PUT /mode/s', { mode: 'READWRITE' }, { mode: 'READWRITE' }],
    ['POST /subjects/s/versions', { schema: one }, { id: 1 }],
    ['DELETE /mode/:.__GLOBAL:', { mode: 'READONLY_OVERRIDE' }],
    ['POST /subjects/s/versions', { schema: one }, { id: 1 }],
    ['PUT /mode/:.__GLOBAL:', { mode: 'IMPORT' }, '42205 Cannot import since found existing subjects'],
    ['POST /subjects/:.__GLOBAL:s/versions', { schema: one }, /^42208 /],
  ]);
});

test('an import replaces no version, and leaves IDs for later schemas', () => {
  const max = 0x7fffffff;
  run(new MemoryRegistry(), [
    ['PUT /mode', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/s/versions', { schema: one, id: 7, version: 3 }, { id: 7 }],
    ['POST /subjects/s/versions', { schema: '"int"', id: 8, version: 3 }, /^42205 Overwrite version 3 of subject s/],
    ['POST /subjects/s/versions', { schema: one, id: 7, version: 5 }, { id: 7 }],
    ['GET /subjects/s/versions', [3, 5]],
    ['POST /subjects/s/versions', { schema: '"int"', id: max + 1 }, /^400 id must be /],
    ['POST /subjects/t/versions', { schema: '"int"', id: max }, { id: max }],
    ['DELETE /mode', { mode: 'IMPORT' }],
    ['POST /subjects/t/versions', { schema: '"long"' }, /^50005 /],
  ]);
});

test('finds an ID in the context in which the subject of the request has it', () => {
  run(new MemoryRegistry(), [
    ['POST /subjects/a/versions', { schema: '"int"' }, { id: 1 }],
    ['POST /subjects/:.copy:a/versions', { schema: '"long"' }, { id: 1 }],
    ['POST /subjects/:.copy:b/versions', { schema: '"long"' }, { id: 1 }],
    ['GET /schemas/ids/1/schema?subject=a', '"int"'],
    ['GET /schemas/ids/1/schema?subject=b', '"long"'],
    ['GET /schemas/ids/1/schema?subject=:.:b', '"long"'],
    ['GET /schemas/ids/1/schema?subject=c', '"int"'],
  ]);
});

test('an object or a list in place of a word is a mistake of the client', () => {
  run(new MemoryRegistry(), [
    ['POST /subjects/s/versions', { schema: '"int"', schemaType: { toString: 1 } }, /^400 /],
    ['PUT /config', { compatibility: { toString: 1 } }, /^42203 /],
    ['PUT /mode', { mode: ['IMPORT'] }, /^42204 /],
  ]);
});
