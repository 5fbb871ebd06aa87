/**
 * A schema's ID is a part of each key, and so decides the partition. The registry gives the same ID only to the same
 * text, so the texts here are in the form in which Confluent's converters print them.
 */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Decimal, type Schema, schemaOf } from '@skarab/connector';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { SchemaRegistry } from '@skarab/serde/format';
import { startBroker } from '@skarab/testing';
import { registryConverter } from './registry-harness.ts';

const broker = await startBroker();
const server = await SchemaRegistryServer.start({ kafka: await broker.client(), port: 0 });
after(() => server.close().then(() => broker.close()));
const url = String(server.url);

const schema = schemaOf.struct(
  { shop: schemaOf.int16(), id: schemaOf.decimal(2, { parameters: { 'connect.decimal.precision': '10' } }) },
  { name: 'shop.orders.Key' },
);
const value = { shop: 7, id: Decimal.parse('1.50') };

const PROTOBUF = `syntax = "proto3";
package shop.orders;

import "confluent/type/decimal.proto";

message Key {
  int32 shop = 1 [(confluent.field_meta) = { params: [{ key: "connect.type", value: "int16" }] }];
  confluent.type.Decimal id = 2 [(confluent.field_meta) = {
    params: [{ value: "10", key: "precision" }, { value: "2", key: "scale" }]
  }];
}`;
const JSON_SCHEMA =
  '{"type":"object","title":"shop.orders.Key","properties":{"shop":{"type":"integer","connect.index":0,"connect.type":"int16"},' +
  '"id":{"type":"string","title":"org.apache.kafka.connect.data.Decimal","connect.index":1,"connect.version":1,' +
  '"connect.type":"bytes","connect.parameters":{"scale":"2","connect.decimal.precision":"10"}}}}';

for (const [format, schemaType, text] of [
  ['Protobuf', 'PROTOBUF', PROTOBUF],
  ['JsonSchema', 'JSON', JSON_SCHEMA],
] as const)
  test(`a key with smallint and numeric gets the ID of Confluent's ${format} schema`, async () => {
    const { id } = await new SchemaRegistry({ url }).register(`${format}-value`, { schemaType, schema: text });
    const converter = registryConverter(format, url);
    const bytes = await converter.encode(format, { schema, value });
    assert.equal(Buffer.from(bytes!).readUInt32BE(1), id);
    assert.deepEqual((await converter.decode(format, bytes)).value, value);
  });

test('an Avro subject stays compatible when a field becomes required, or a required one is added', async () => {
  const [optional, required] = [schemaOf.int32({ optional: true }), schemaOf.int32()];
  const roundTrip = async (fields: Record<string, Schema>, row: object): Promise<unknown> =>
    (
      await registryConverter('Avro', url).roundTrip('users', {
        schema: schemaOf.struct(fields, { name: 'User' }),
        value: row,
      })
    ).value;

  assert.deepEqual(await roundTrip({ a: optional }, { a: null }), { a: null });
  assert.deepEqual(await roundTrip({ a: required }, { a: 1 }), { a: 1 });
  assert.deepEqual(await roundTrip({ a: required, b: required }, { a: 1, b: 2 }), { a: 1, b: 2 });
  await assert.rejects(roundTrip({ a: schemaOf.string() }, { a: '1' }), /incompatible/);
});
