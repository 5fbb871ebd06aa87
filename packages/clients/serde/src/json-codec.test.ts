import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JsonCodec, parseExactJson, SchemaRegistry } from '@skarab/serde';
import { RegistryStub } from './testing/registry-stub.ts';

const registry = new SchemaRegistry({ url: 'http://stub', fetch: new RegistryStub().fetch });
const codec = new JsonCodec(registry);

const avro = {
  type: 'record',
  name: 'Order',
  namespace: 'com.acme',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'note', type: ['null', 'string', { type: 'enum', name: 'Kind', symbols: ['GIFT'] }] },
    { name: 'scores', type: { type: 'map', values: { type: 'array', items: ['int', 'double'] } } },
    { name: 'hash', type: { type: 'fixed', name: 'Hash', size: 2 } },
  ],
};
const proto = 'syntax = "proto3"; message Order { int64 id = 1; string note = 2; }';
const json = { type: 'object', properties: { id: { type: 'integer' } }, additionalProperties: false };

test('keeps values of all types', async () => {
  const cases = [
    [
      'AVRO',
      JSON.stringify(avro),
      '{"id":9007199254740993,"note":null,"scores":{"a":[{"int":1},{"double":2}]},"hash":"\u00ff\\u0000"}',
    ],
    ['AVRO', JSON.stringify(avro), '{"id":1,"note":{"com.acme.Kind":"GIFT"},"scores":{},"hash":"ab"}'],
    ['AVRO', '"bytes"', `"${'\u00e4'.repeat(200)}"`],
    ['JSON', JSON.stringify(json), '{"id":9007199254740993}'],
    ['PROTOBUF', proto, '{"id":"9007199254740993","note":""}'],
  ] as const;
  for (const [schemaType, schema, text] of cases) {
    const write = await codec.writer(await registry.register('orders-value', { schemaType, schema }));
    const bytes = write(parseExactJson(text));
    assert.equal(JSON.stringify(await codec.read(bytes)), text);
  }
});

test('says which part of a value does not fit the schema', async () => {
  const write = await codec.writer(await registry.register('orders-value', { schema: JSON.stringify(avro) }));
  const valid = { id: 1, note: null, scores: {}, hash: 'ab' };
  const cases = [
    [{ ...valid, id: 'one' }, /the value\.id is not long/],
    [{ ...valid, note: 'text' }, /the value\.note of a union must be one of null, \{"string": …\}/],
    [{ ...valid, scores: { a: [{ int: 1.5 }] } }, /the value\.scores\.a\[0\] is not int/],
    [{ id: 1 }, /lacks the field note/],
  ] as const;
  for (const [value, message] of cases) assert.throws(() => write(value), { code: 'SERIALIZATION', message });
  assert.deepEqual(write({ ...valid, extra: 1 }), write(valid));
});

test('gives up on a pattern that would block the event loop', async () => {
  const schema = JSON.stringify({ type: 'string', pattern: '^(a+)+$' });
  const write = await codec.writer(await registry.register('names-value', { schemaType: 'JSON', schema }));
  const hostile = `${'a'.repeat(100)}!`;
  assert.throws(() => write(hostile), { code: 'SERIALIZATION', message: /takes more than 500 ms/ });
  assert.throws(() => write(hostile), { code: 'SERIALIZATION', message: /takes more than 20 ms/ });
});
