import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMPATIBILITY_LEVELS } from '../src/core/registry-record.ts';
import { MemoryRegistry, TIMESTAMP_MS } from './memory-registry.ts';
import { run } from './steps.ts';

const record = (...fields: object[]): string => JSON.stringify({ type: 'record', name: 'R', fields });
const a = { name: 'a', type: 'int' };
const b = { name: 'b', type: 'int' };
const one = record(a);
const two = record(a, { ...b, default: 0 });
interface SubjectVersion {
  readonly subject: string;
  readonly version: number;
}
const placeOf = ({ subject, version }: SubjectVersion): string => `${subject} ${version}`;
const ONE = 'e4d94c3f-c345-bad6-d759-ac6f42ea94f7';

test('registers schemas once, and finds them by ID, version and content', () => {
  const registry = new MemoryRegistry();
  const first = { version: 1, guid: ONE, schemaType: 'AVRO', schema: one, ts: TIMESTAMP_MS, deleted: false };

  run(registry, [
    ['GET /', {}],
    ['GET /subjects', []],
    ['POST /subjects/s/versions', { schema: one }, { id: 1 }],
    ['POST /subjects/s/versions', { schema: ` ${one}`, schemaType: 'AVRO', id: -1, version: 0 }, { id: 1 }],
    ['POST /subjects/other/versions', { schema: one }, { id: 1 }],
    ['POST /subjects/s/versions', { schema: two }, { id: 2 }],
    ['GET /subjects', ['other', 's']],
    ['GET /subjects?offset=1&limit=1', ['s']],
    ['GET /subjects?subjectPrefix=o', ['other']],
    ['GET /subjects/s/versions', [1, 2]],
    ['GET /subjects/s/versions/1', { subject: 's', id: 1, ...first }],
    ['GET /subjects/s/versions/latest/schema', two],
    ['GET /subjects/s/versions/-1/schema', two],
    [
      'POST /subjects/other',
      { schema: one },
      { subject: 'other', version: 1, id: 1, guid: ONE, schemaType: 'AVRO', schema: one },
    ],
    ['POST /subjects/other', { schema: two }, '40403 Schema not found'],
    ['POST /subjects/none', { schema: two }, "40401 Subject 'none' not found."],
    ['GET /schemas/ids/1', { subject: 's', ...first }],
    ['GET /schemas/ids/1?fetchMaxId=true', { subject: 's', ...first, maxId: 2 }],
    ['GET /schemas/ids/1/schema', one],
    ['GET /schemas/ids/1/subjects', ['other', 's']],
    ['GET /schemas/ids/2/versions', [{ subject: 's', version: 2 }]],
    [`GET /schemas/guids/${ONE}/ids`, [{ context: '.', id: 1 }]],
    ['GET /schemas/types', ['JSON', 'PROTOBUF', 'AVRO']],
    ['GET /schemas/ids/3', '40403 Schema 3 not found'],
    ['GET /schemas/ids/-1', '40403 Schema -1 not found'],
    ['GET /schemas/ids/3/versions', '40403 Schema not found'],
    ['GET /schemas/ids/x', '404 HTTP 404 Not Found'],
    ['GET /schemas/ids/2147483648', '404 HTTP 404 Not Found'],
    ['GET /subjects/none/versions', "40401 Subject 'none' not found."],
    ['GET /subjects/s/versions/3', '40402 Version 3 not found.'],
    ['GET /subjects/s/versions/0', /^42202 The specified version '0' is not a valid version id/],
  ]);

  assert.deepEqual(registry.call('POST /subjects/s/versions', { schema: one }), {
    id: 1,
    version: 1,
    guid: ONE,
    schemaType: 'AVRO',
    schema: one,
  });

  const listed = (query: string) => (registry.call(`GET /schemas?${query}`) as SubjectVersion[]).map(placeOf);
  assert.deepEqual(listed(''), ['other 1', 's 1', 's 2']);
  assert.deepEqual(listed('latestOnly=true'), ['other 1', 's 2']);
  assert.deepEqual(listed('offset=1&limit=1'), ['s 1']);
  assert.deepEqual(listed('subjectPrefix=o'), ['other 1']);
});

test('refuses invalid and incompatible schemas', () => {
  run(new MemoryRegistry(), [
    ['POST /subjects/s/versions', {}, '42201 Empty schema'],
    ['POST /subjects/s/versions', { schema: '{' }, /^42201 Invalid schema of type AVRO, details: /],
    ['POST /subjects/s/versions', { schema: one, schemaType: 'XML' }, '42201 Invalid schema type XML'],
    ['POST /subjects/s/versions', { schema: one, references: [{ name: 'x' }] }, /^400 references must be a list/],
    ['POST /subjects/s/versions', { schema: one }, { id: 1 }],
    ['POST /compatibility/subjects/s/versions/latest', { schema: record(a, b) }, { is_compatible: false }],
    ['POST /compatibility/subjects/s/versions', { schema: two }, { is_compatible: true }],
    ['POST /compatibility/subjects/s/versions/1?verbose=true', { schema: two }, { is_compatible: true, messages: [] }],
    ['POST /compatibility/subjects/new/versions/latest', { schema: two }, { is_compatible: true }],
    ['POST /compatibility/subjects/new/versions/1', { schema: two }, '40402 Version 1 not found.'],
    [
      'POST /subjects/s/versions',
      { schema: record(a, b) },
      /^40901 Schema being registered is incompatible with an earlier schema for subject "s", details: \[\{errorType:'READER_FIELD_MISSING_DEFAULT_VALUE'.*\{oldSchemaVersion: 1\}.*\{validateFields: 'false', compatibility: 'BACKWARD'\}\]$/,
    ],
    ['PUT /config/s', { compatibility: 'forward' }, { compatibility: 'FORWARD' }],
    ['POST /subjects/s/versions', { schema: record(a, b) }, { id: 2 }],
    ['POST /subjects/s/versions', { schema: record(b) }, /^40901 /],
    ['PUT /config/s', { compatibility: 'NONE' }, { compatibility: 'NONE' }],
    ['POST /subjects/s/versions', { schema: '"int"' }, { id: 3 }],
  ]);
});

test('deletes softly first, and keeps what other schemas reference', () => {
  const inner = JSON.stringify({ type: 'record', name: 'Inner', fields: [a] });
  const outer = JSON.stringify({ type: 'record', name: 'Outer', fields: [{ name: 'inner', type: 'Inner' }] });
  const reference = { name: 'Inner', subject: 'inner', version: 1 };
  const isReferenced =
    '42206 One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=inner,version=1}.';

  run(new MemoryRegistry(), [
    ['POST /subjects/inner/versions', { schema: inner }, { id: 1 }],
    ['POST /subjects/outer/versions', { schema: outer }, /^42201 /],
    [
      'POST /subjects/outer/versions',
      { schema: outer, references: [{ ...reference, version: 2 }] },
      /^42201 .*No schema reference found for subject "inner" and version 2/,
    ],
    ['POST /subjects/outer/versions', { schema: outer, references: [{ ...reference, version: -1 }] }, { id: 2 }],
    ['GET /subjects/inner/versions/1/referencedby', [2]],
    ['DELETE /subjects/inner', isReferenced],
    ['DELETE /subjects/inner/versions/latest', isReferenced],
    ['DELETE /subjects/none', "40401 Subject 'none' not found."],
    [
      'DELETE /subjects/outer?permanent=true',
      "40405 Subject 'outer' was not deleted first before being permanently deleted",
    ],
    ['PUT /config/outer', { compatibility: 'NONE' }, { compatibility: 'NONE' }],
    ['DELETE /subjects/outer', [1]],
    ['DELETE /subjects/outer', /^40404 Subject 'outer' was soft deleted/],
    ['GET /config/outer', { compatibilityLevel: 'NONE' }],
    ['GET /subjects', ['inner']],
    ['GET /subjects?deleted=true', ['inner', 'outer']],
    ['GET /subjects?deletedOnly=true', ['outer']],
    ['GET /subjects/outer/versions', "40401 Subject 'outer' not found."],
    ['GET /subjects/outer/versions?deleted=true', [1]],
    ['GET /schemas/ids/2/schema', outer],
    ['POST /subjects/outer/versions', { schema: outer, references: [reference] }, { id: 2 }],
    ['GET /subjects/outer/versions', [2]],
    ['DELETE /subjects/outer/versions/1', '40402 Version 1 not found.'],
    ['DELETE /subjects/outer/versions/2?permanent=true', /^40407 /],
    ['DELETE /subjects/outer', [2]],
    ['DELETE /subjects/outer?permanent=true', [2]],
    ['GET /config/outer', "40408 Subject 'outer' does not have subject-level compatibility configured"],
    ['GET /schemas/ids/2', '40403 Schema 2 not found'],
    ['DELETE /subjects/inner', [1]],
    ['POST /subjects/outer/versions', { schema: '"int"' }, { id: 3 }],
  ]);
});

test('settings apply to a subject or its context', () => {
  run(new MemoryRegistry(), [
    ['GET /config', { compatibilityLevel: 'BACKWARD' }],
    ['PUT /config', { compatibility: 'FULL' }, { compatibility: 'FULL' }],
    ['GET /config/s?defaultToGlobal=true', { compatibilityLevel: 'FULL' }],
    ['PUT /config', { compatibility: 'SOME' }, /^42203 Invalid compatibility level/],
    ['PUT /config', { speed: 1 }, '422 The setting speed is not supported'],
    ['PUT /config', { alias: 1 }, '400 alias must be a string'],
    ['DELETE /config/s', "40401 Subject 's' not found."],
    ['DELETE /config', { compatibilityLevel: 'FULL' }],
    ['GET /config', { compatibilityLevel: 'BACKWARD' }],
    ['GET /mode', { mode: 'READWRITE' }],
    ['GET /mode/s', "40409 Subject 's' does not have subject-level mode configured"],
    ['PUT /mode', { mode: 'OFF' }, /^42204 Invalid mode/],
    ['POST /subjects/s/versions', { schema: one, id: 7 }, '42205 Subject s in context  is not in import mode'],
    ['PUT /mode', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/s/versions', { schema: one }, '42205 Subject s in context  is not in read-write mode'],
    ['POST /subjects/s/versions', { schema: one, id: 7, version: 3 }, { id: 7 }],
    [
      'POST /subjects/s/versions',
      { schema: two, id: 7 },
      '42205 Overwrite new schema with id 7 in context  is not permitted.',
    ],
    ['DELETE /mode', { mode: 'IMPORT' }],
    ['PUT /mode', { mode: 'IMPORT' }, '42205 Cannot import since found existing subjects'],
    ['POST /subjects/s/versions', { schema: two }, { id: 8 }],
    ['GET /subjects/s/versions', [3, 4]],
    ['PUT /mode', { mode: 'READONLY' }, { mode: 'READONLY' }],
    ['POST /subjects/s/versions', { schema: two }, { id: 8 }],
    ['POST /subjects/s/versions', { schema: '"int"' }, '42205 Subject s in context  is in read-only mode'],
    ['DELETE /subjects/s', '42205 Subject s in context  is in read-only mode'],
    ['PUT /config/s', { compatibility: 'NONE' }, '42205 Subject s in context  is in read-only mode'],
    ['PUT /mode/s', { mode: 'READWRITE' }, { mode: 'READWRITE' }],
    ['DELETE /subjects/s/versions/3', 3],
    ['PUT /mode', { mode: 'READONLY_OVERRIDE' }, { mode: 'READONLY_OVERRIDE' }],
    ['POST /subjects/t/versions', { schema: one }, '42205 Subject t in context  is in read-only mode'],
    ['DELETE /subjects/s', [4]],
  ]);
});

test('each context has its own IDs and settings', () => {
  run(new MemoryRegistry(), [
    ['POST /subjects/s/versions', { schema: one }, { id: 1 }],
    ['POST /subjects/:.test:s/versions', { schema: two }, { id: 1 }],
    ['POST /contexts/.test/subjects/t/versions', { schema: one }, { id: 2 }],
    ['GET /contexts', ['.', '.test']],
    ['GET /subjects', [':.test:s', ':.test:t', 's']],
    ['GET /subjects?subjectPrefix=', ['s']],
    ['GET /subjects?subjectPrefix=:.test:t', [':.test:t']],
    ['GET /contexts/:.test:/subjects', [':.test:s', ':.test:t']],
    ['GET /contexts/.test/schemas/ids/1/schema', two],
    ['GET /schemas/ids/1/schema?subject=:.test:s', two],
    ['GET /schemas/ids/2', '40403 Schema 2 not found'],
    ['PUT /contexts/.test/config', { compatibility: 'NONE' }, { compatibility: 'NONE' }],
    ['GET /config', { compatibilityLevel: 'BACKWARD' }],
    ['GET /config/:.test:', { compatibilityLevel: 'NONE' }],
    ['GET /config/:.test:s?defaultToGlobal=true', { compatibilityLevel: 'NONE' }],
  ]);
});

test('stores and finds data contracts', () => {
  const metadata = { properties: { major: '1' } };
  const registry = new MemoryRegistry();
  run(registry, [
    ['PUT /config', { compatibilityGroup: 'major' }, { compatibilityGroup: 'major' }],
    ['POST /subjects/s/versions', { schema: one, metadata }, { id: 1 }],
    ['POST /subjects/s/versions', { schema: one }, { id: 1 }],
    ['POST /subjects/s/versions', { schema: '"int"', metadata: { properties: { major: '2' } } }, { id: 2 }],
    ['GET /subjects/s/metadata?key=major&value=3', '40403 Schema not found'],
  ]);
  const found = registry.call('GET /subjects/s/metadata?key=major&value=1');
  assert.deepEqual([(found as { version: number }).version, (found as { metadata: object }).metadata], [1, metadata]);
});

test('metadata and rules without a schema are for the latest one', () => {
  const metadata = { properties: { owner: 'us' } };
  const ruleSet = {
    domainRules: [{ name: 'check', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true', disabled: false }],
  };
  const registry = new MemoryRegistry();
  run(registry, [
    ['POST /subjects/s/versions', { ruleSet }, '42201 Empty schema'],
    ['POST /subjects/s/versions', { schema: one, metadata }, { id: 1 }],
    ['POST /subjects/s/versions', { ruleSet }, { id: 2 }],
    ['POST /subjects/s/versions', {}, { id: 2 }],
  ]);
  const found = registry.call('GET /subjects/s/versions/latest') as Record<string, unknown>;
  assert.deepEqual(
    [found['version'], found['schema'], found['metadata'], found['ruleSet']],
    [2, one, metadata, ruleSet],
  );
});

test('each level allows its changes, and transitive ones compare with all versions', () => {
  const changes = {
    'a field is added': [[record(a)], record(a, b)],
    'a field is removed': [[record(a, b)], record(a)],
    'an optional field is added': [[record(a)], two],
    // Each step has a default, but the first and the last version differ by a field without one.
    'a default is added, then the field': [[record(a), two], record(a, b)],
    'a default is added, then the field is removed': [[record(a, b), two], record(a)],
  } as const;
  const allowed: Record<string, readonly string[]> = {};

  for (const [change, [earlier, latest]] of Object.entries(changes))
    for (const level of COMPATIBILITY_LEVELS) {
      const registry = new MemoryRegistry();
      registry.call('PUT /config', { compatibility: 'NONE' });
      for (const schema of earlier) registry.call('POST /subjects/s/versions', { schema });
      registry.call('PUT /config', { compatibility: level });
      const check = registry.call('POST /compatibility/subjects/s/versions', { schema: latest });
      const isAllowed = typeof registry.call('POST /subjects/s/versions', { schema: latest }) === 'object';
      assert.deepEqual(check, { is_compatible: isAllowed }, `${change}, ${level}`);
      if (isAllowed) allowed[change] = [...(allowed[change] ?? []), level];
    }

  const [backward, forward, full] = ['BACKWARD', 'FORWARD', 'FULL'].map((level) => [level, `${level}_TRANSITIVE`]);
  assert.deepEqual(allowed, {
    'a field is added': ['NONE', ...forward!],
    'a field is removed': ['NONE', ...backward!],
    'an optional field is added': ['NONE', ...backward!, ...forward!, ...full!],
    'a default is added, then the field': ['NONE', 'BACKWARD', ...forward!, 'FULL'],
    'a default is added, then the field is removed': ['NONE', ...backward!, 'FORWARD', 'FULL'],
  });
});

test('normalize finds a schema in another order of attributes only if that was registered normalized', () => {
  const [given, other] = ['{"type":"string","title":"t"}', '{"title":"t","type":"string"}'].map((schema) => ({
    schemaType: 'JSON',
    schema,
  }));
  run(new MemoryRegistry(), [
    ['POST /subjects/s/versions', given!, { id: 1 }],
    ['POST /subjects/s', other!, '40403 Schema not found'],
    ['POST /subjects/s?normalize=true', given!, '40403 Schema not found'],
    ['POST /subjects/s/versions?normalize=true', given!, { id: 2 }],
    ['PUT /config/s', { normalize: true }, { normalize: true }],
    ['POST /subjects/s/versions', given!, { id: 2 }],
    ['POST /subjects/s/versions', other!, { id: 2 }],
  ]);
});

test('the reasons of both directions are listed, first why old readers fail', () => {
  const registry = new MemoryRegistry();
  registry.call('PUT /config', { compatibility: 'FULL' });
  registry.call('POST /subjects/s/versions', { schema: '"int"' });
  const check = 'POST /compatibility/subjects/s/versions/latest?verbose=true';
  const { messages } = registry.call(check, { schema: '"string"' }) as { messages: string[] };
  const mismatch = (side: string, other: string, reader: string, writer: string): string =>
    `{errorType:'TYPE_MISMATCH', description:'The type (path '/') of a field in the ${side} schema does not match with the ${other} schema', ` +
    `additionalInfo:'reader type: ${reader} not compatible with writer type: ${writer}'}`;
  assert.deepEqual(messages, [
    mismatch('old', 'new', 'INT', 'STRING'),
    mismatch('new', 'old', 'STRING', 'INT'),
    '{oldSchemaVersion: 1}',
    `{oldSchema: '"int"'}`,
    `{validateFields: 'false', compatibility: 'FULL'}`,
  ]);
});

test('refuses names that are reserved or have control characters', () => {
  const registry = new MemoryRegistry();
  for (const subject of ['__GLOBAL', 'a%0Ab', 'a%00', ':.test:'])
    assert.match(String(registry.call(`POST /subjects/${subject}/versions`, { schema: one })), /^42208 /, subject);
  run(registry, [['POST /subjects/%20/versions', { schema: one }, { id: 1 }]]);
});

test('adds defaults and overrides to data contracts', () => {
  const rule = (name: string, expr: string) => ({
    name,
    kind: 'CONDITION',
    mode: 'WRITE',
    type: 'CEL',
    expr,
    disabled: false,
  });

  const settings = {
    defaultMetadata: { properties: { owner: 'none', team: 'a' }, tags: { 'R.a': ['PII'], 'R.b': ['PII'] } },
    overrideMetadata: { properties: { owner: 'us' } },
    defaultRuleSet: { domainRules: [rule('one', 'false'), rule('two', 'false')] },
  };
  const metadata = { properties: { team: 'b' }, tags: { 'R.a': ['KEY'] } };
  const registry = new MemoryRegistry();

  run(registry, [
    ['PUT /config/s', settings, settings],
    [
      'POST /subjects/s/versions',
      { schema: one, metadata, ruleSet: { domainRules: [rule('one', 'true')] } },
      { id: 1 },
    ],
    [
      'POST /subjects/s/versions',
      { schema: one, metadata, ruleSet: { domainRules: [rule('one', 'true')] } },
      { id: 1 },
    ],
    ['PUT /config', { defaultRuleSet: { domainRules: [{}] } }, /^400 defaultRuleSet must be /],
    ['PUT /config/other', { alias: 's' }, { alias: 's' }],
    ['GET /subjects/other/versions', [1]],
  ]);

  const { metadata: merged, ruleSet } = registry.call('GET /subjects/s/versions/1') as Record<string, unknown>;
  assert.deepEqual(merged, { tags: { 'R.a': ['KEY'], 'R.b': ['PII'] }, properties: { owner: 'us', team: 'b' } });
  assert.deepEqual(ruleSet, { domainRules: [rule('two', 'false'), rule('one', 'true')] });
});

test("reads records of older releases of Confluent's registry", () => {
  const registry = new MemoryRegistry([
    { key: '{"keytype":"NOOP","magic":0}', value: null },
    { key: '{"keytype":"CONFIG","subject":null,"magic":0}', value: '{"compatibilityLevel":"NONE"}' },
    {
      key: '{"keytype":"CONFIG","subject":"s","magic":0}',
      value: '{"subject":"s","alias":null,"normalize":null,"compatibilityLevel":"FULL"}',
    },
    {
      key: '{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}',
      value:
        '{"subject":"s","version":1,"id":5,"md5":"x","schema":"{\\"type\\":\\"int\\"}","references":null,"ruleSet":null,"deleted":false}',
    },
  ]);

  run(registry, [
    ['GET /config/s', { compatibilityLevel: 'FULL' }],
    ['GET /config', { compatibilityLevel: 'NONE' }],
    ['PUT /config/s', { aliasForDeks: null }, { compatibility: 'FULL' }],
    ['POST /subjects/s/versions', { schema: '"int"' }, { id: 5 }],
    ['GET /subjects/s/versions', [1]],
  ]);
});
