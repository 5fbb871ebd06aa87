/** Schemas that fit into a request, and once took minutes or all memory. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSchema } from './parse-schema.ts';
import { ProtobufSchema } from './protobuf/protobuf-schema.ts';
import { collectReferences } from './references.ts';
import type { SchemaType } from './schema.ts';

const list = <Item>(length: number, item: (i: number) => Item): Item[] => Array.from({ length }, (_, i) => item(i));

function textOf(type: SchemaType, text: string): string {
  const schema = parseSchema(type, text, []);
  schema.validate();
  return schema.normalizedText();
}

const refused: readonly [SchemaType, text: string, reason: RegExp][] = [
  ['AVRO', JSON.stringify({ type: 'fixed', name: 'F', namespace: 'a'.repeat(500), size: 1 }), /longer than 500/],
  ['PROTOBUF', `message ${'a'.repeat(300)} { message ${'b'.repeat(300)} {} }`, /longer than 500/],
  ['PROTOBUF', `package ${'a.'.repeat(40)}a;`, /more than 32 parts/],
  ['PROTOBUF', 'import "a";'.repeat(1001), /more than 1000 imports/],
  ['PROTOBUF', 'option (a) = { /* /* };', /the end of the comment/],
  ['PROTOBUF', `option features = ${'{ a '.repeat(30)}${'}'.repeat(30)};`, /deeper than 20/],
  ['PROTOBUF', `message M { extensions ${list(999, (i) => i + 1)} [(a) = "${'a'.repeat(200)}"]; }`, /share their/],
  ['PROTOBUF', `syntax = "proto3"; message M { ${'optional bool f = 1;'.repeat(3000)} }`, /field f twice/],
  ['PROTOBUF', list(201, (i) => `option a${i} = 1;`).join(''), /more than 200 options/],
  [
    'PROTOBUF',
    `message M { option (a) = ${'{ a'.repeat(18)}: [${'1,'.repeat(130_000)}1] ${'}'.repeat(18)}; }`,
    /text is longer/,
  ],
];

for (const [type, text, message] of refused)
  test(`refuses a schema with ${message}, of type ${type}`, () => {
    assert.throws(() => textOf(type, text), { name: 'SchemaError', message });
  });

test('an option with thousands of values is set once', () => {
  const options = list(5000, (i) => `option (confluent.message_meta).tags = "t${i}";`).join('');
  const text = textOf('PROTOBUF', `import "confluent/meta.proto"; message M { ${options} }`);
  assert.equal(text.match(/"t\d+"/g)?.length, 5000);
});

test('an integer beyond 64 bits is a double', () => {
  assert.match(textOf('PROTOBUF', `option (a) = 1${'0'.repeat(24)};`), /= 1e\+24;/);
});

test('a type may be named as a member of objects', () => {
  assert.match(textOf('PROTOBUF', 'syntax = "proto3"; message valueOf { valueOf a = 1; }'), /\.valueOf a = 1/);
});

test('an ID of absurd length is not the base of other URIs', () => {
  const schema = (id: string) => JSON.stringify({ $id: `http://a/${id}/`, $ref: 'other.json' });
  textOf('JSON', schema('a'));
  assert.throws(() => textOf('JSON', schema('a'.repeat(2000))), /other.json is not defined/);
});

test('references with the same name count for the limit', () => {
  const references = list(1001, () => ({ name: 'a', subject: 's', version: 1 }));
  assert.throws(() => collectReferences(references).next(), /more than 1000 others/);
  assert.throws(() => collectReferences([{ name: 'a'.repeat(2001), subject: 's', version: 1 }]).next(), /longer than/);
});

test('a serialized schema with a malformed custom option is invalid', () => {
  const schema = new ProtobufSchema('import "confluent/meta.proto"; option (confluent.file_meta).doc = "abc";');
  const bytes = Buffer.from(schema.serializedText(), 'base64');
  bytes[bytes.indexOf('abc') - 1] = 100;
  assert.throws(() => textOf('PROTOBUF', bytes.toString('base64')), { name: 'SchemaError', message: /Invalid option/ });
});
