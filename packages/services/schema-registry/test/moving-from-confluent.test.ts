/** What Confluent's registry has stored or accepts works here too. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

const avro = (schema: unknown) => ({ schema: JSON.stringify(schema) });
const json = (schema: object) => ({ schemaType: 'JSON', schema: JSON.stringify(schema) });
const proto = (text: string) => ({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${text}` });
const record = (name: string, type: unknown) => ({ type: 'record', name, fields: [{ name: 'a', type }] });
const decimal = (scale: number) => avro({ type: 'bytes', logicalType: 'decimal', precision: 9, scale });
const CHECK = 'POST /compatibility/subjects/s/versions?verbose=true';

interface Checked {
  readonly is_compatible: boolean;
  readonly messages: readonly string[];
  readonly warnings?: readonly string[];
}

function takenOver(content: object): MemoryRegistry {
  const version = { subject: 's', version: 1 };
  const key = JSON.stringify({ keytype: 'SCHEMA', ...version, magic: 1 });
  return new MemoryRegistry([{ key, value: JSON.stringify({ ...version, id: 9, ...content, deleted: false }) }]);
}

const closed = { type: 'object', additionalProperties: false };
const enums = 'enum A { X = 0; } enum B { Y = 0; }';
const RISKY: Readonly<Record<string, readonly [older: object, newer: object]>> = {
  REQUIRED_PROPERTY_ADDED: [
    json(closed),
    json({ ...closed, properties: { a: { type: 'integer', default: 1 } }, required: ['a'] }),
  ],
  FIELD_NAMED_TYPE_CHANGED: [proto(`message M { A a = 1; } ${enums}`), proto(`message M { B a = 1; } ${enums}`)],
  FIELD_NUMERIC_LABEL_CHANGED: [proto('message M { repeated int32 a = 1; }'), proto('message M { int32 a = 1; }')],
  LOGICAL_TYPE_CHANGED: [decimal(2), decimal(4)],
};

for (const [type, [older, newer]] of Object.entries(RISKY))
  test(`${type} is a warning, unless failOnWarnings is set`, () => {
    const registry = takenOver(older);
    const { warnings, ...verdict } = registry.call(CHECK, newer) as Checked;
    assert.deepEqual(verdict, { is_compatible: true, messages: [] });
    assert.match(String(warnings), new RegExp(type));
    run(registry, [
      ['PUT /config/s', { failOnWarnings: true }, { failOnWarnings: true }],
      ['POST /subjects/s/versions', newer, new RegExp(`^40901 .*${type}`)],
      ['PUT /config/s', { failOnWarnings: false }, { failOnWarnings: false }],
      ['POST /subjects/s/versions', newer, { id: 10 }],
    ]);
  });

test('a stored schema with a sloppy option is served in all formats and compared', () => {
  const registry = takenOver(proto('message M { string a = 1 [deprecated = "true"]; }'));
  assert.partialDeepStrictEqual(registry.call('GET /schemas/ids/9?format=serialized'), { schemaType: 'PROTOBUF' });
  run(registry, [
    ['POST /subjects/s/versions', proto('message M { int32 a = 1; }'), /^40901/],
    ['POST /subjects/s/versions', proto('message M { string a = 1 [deprecated = true]; }'), { id: 10 }],
  ]);
});

test('a stored schema that cannot be parsed is found by its text, and does not lock its subject', () => {
  const stored = proto('message M { ? }');
  const registry = takenOver(stored);
  assert.match(String((registry.call(CHECK, proto('message M {}')) as Checked).warnings), /OLD_SCHEMA_INVALID/);
  run(registry, [
    ['POST /subjects/s/versions', stored, { id: 9 }],
    ['GET /schemas/ids/9?format=serialized', /^42201/],
    ['POST /subjects/s/versions', proto('message M {}'), { id: 10 }],
  ]);
});

test('an Avro namespace with a hyphen can be imported and corrected, but not introduced', () => {
  const old = avro(record('shop-db.Value', 'int'));
  run(new MemoryRegistry(), [
    ['POST /subjects/s/versions', old, /^42201 .*Invalid name/],
    ['PUT /mode/s', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/s/versions', { ...old, id: 70, version: 1 }, { id: 70 }],
    ['PUT /mode/s', { mode: 'READWRITE' }, { mode: 'READWRITE' }],
    ['POST /subjects/s/versions', old, { id: 70 }],
    ['POST /subjects/s/versions', avro(record('shop_db.Value', 'int')), { id: 71 }],
  ]);
});

test('an Avro schema is found with its references written out, and with attributes in another order', () => {
  const address = record('Address', { type: 'string', x: 1, y: 2 });
  const references = [{ name: 'Address', subject: 'address', version: 1 }];
  run(new MemoryRegistry(), [
    ['POST /subjects/address/versions', avro(address), { id: 1 }],
    ['POST /subjects/address/versions', avro(record('Address', { type: 'string', y: 2, x: 1 })), { id: 1 }],
    ['POST /subjects/s/versions', { ...avro(record('Customer', 'Address')), references }, { id: 2 }],
    ['POST /subjects/s/versions', avro(record('Customer', address)), { id: 2 }],
    ['DELETE /subjects/s', [1]],
    ['GET /subjects/address/versions/1/referencedby', []],
    ['GET /subjects/address/versions/1/referencedby?deleted=true', [2]],
  ]);
});

test('rules that no client can run are refused, in schemas and in settings', () => {
  const rule = { name: 'adult', kind: 'CONDITION', mode: 'WRITE', type: 'CEL' };
  const changes = [
    { type: undefined },
    { mode: 'DOWNGRADE' },
    { name: '' },
    { name: '1st' },
    { name: 'a b' },
    { onFailure: 'ERROR,NONE' },
  ];

  const ruleSets = [
    { domainRules: [rule], encodingRules: [rule] },
    { migrationRules: [rule] },
    ...changes.map((change) => ({ domainRules: [{ ...rule, ...change }] })),
  ];

  for (const ruleSet of ruleSets)
    run(takenOver(avro('int')), [
      ['POST /subjects/s/versions', { ...avro('int'), ruleSet }, /^42210/],
      ['POST /subjects/s/versions/1/tags', { rulesToMerge: ruleSet }, /^42210/],
      ['PUT /config', { defaultRuleSet: ruleSet }, /^42210/],
    ]);
});

test('a caller who may only write gets no content in the response to a registration', () => {
  const registry = takenOver({ ...avro('int'), metadata: { properties: { owner: 'ann' } } });
  registry.access = (operation) => operation === 'Write';
  assert.deepEqual(Object.keys(registry.call('POST /subjects/s/versions', avro('long')) as object), [
    'id',
    'version',
    'guid',
  ]);
});
