/**
 * A schema's ID is a part of each key, and so decides the partition. confluent-keys.json has what
 * Confluent's converters 7.9.0 have registered and written for the keys below.
 */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { type Data, Decimal, type Schema, schemaOf } from '@skarab/connector';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { SchemaRegistry } from '@skarab/serde/format';
import { startBroker } from '@skarab/testing';
import recorded from './confluent-keys.json' with { type: 'json' };
import { registryConverter } from './registry-harness.ts';

const broker = await startBroker();
const server = await SchemaRegistryServer.start({ kafka: await broker.client(), port: 0 });
after(() => server.close().then(() => broker.close()));
const url = String(server.url);

const ZERO_UUID = '00000000-0000-0000-0000-000000000000';
const KEYS: Record<string, readonly [Schema, unknown]> = {
  i16: [schemaOf.int16(), 7],
  i32: [schemaOf.int32(), 7],
  i64: [schemaOf.int64(), 7n],
  f64: [schemaOf.float64(), 1.5],
  serial: [schemaOf.int32({ defaultValue: 0 }), 7],
  opt: [schemaOf.int16({ optional: true }), 7],
  text: [schemaOf.string(), 'a'],
  bytes: [schemaOf.bytes(), Uint8Array.of(1, 2)],
  bool: [schemaOf.boolean(), true],
  obool: [schemaOf.boolean({ optional: true }), true],
  dbool: [schemaOf.boolean({ defaultValue: true }), true],
  dec: [schemaOf.decimal(2, { parameters: { 'connect.decimal.precision': '10' } }), Decimal.parse('1.50')],
  zero: [schemaOf.decimal(0), Decimal.parse('0')],
  uuid: [schemaOf.string({ name: 'io.debezium.data.Uuid', version: 1, defaultValue: ZERO_UUID }), 'a'],
  enum: [schemaOf.string({ name: 'io.debezium.data.Enum', version: 1, parameters: { allowed: 'a,b' } }), 'a'],
  date: [schemaOf.int32({ name: 'io.debezium.time.Date', version: 1 }), 7],
  ts: [schemaOf.timestamp(), 7000n],
};

function keyOf(name: string): Data {
  const [id, value] = KEYS[name]!;
  const schema = schemaOf.struct({ shop: schemaOf.int16(), id }, { name: `shop.${name}_t.Key` });
  return { schema, value: { shop: 7, id: value } };
}

for (const [format, schemaType] of [
  ['Avro', 'AVRO'],
  ['Protobuf', 'PROTOBUF'],
  ['JsonSchema', 'JSON'],
] as const)
  test(`keys have the schema IDs and the bytes that Confluent's ${format}Converter gives them`, async () => {
    const converter = registryConverter(format, url, {}, undefined, true);
    for (const name of Object.keys(KEYS)) {
      const { schema, payload } = recorded[`${format} ${name}` as keyof typeof recorded];
      const { id } = await new SchemaRegistry({ url }).register(`${format}-${name}-key`, { schemaType, schema });
      const bytes = Buffer.from((await converter.encode(`${format}-${name}`, keyOf(name)))!);
      assert.deepEqual([name, bytes.readUInt32BE(1), bytes.toString('hex', 5)], [name, id, payload]);
    }
  });

test('in a new subject, a decimal that JsonSchemaConverter writes as a string is declared as one', async () => {
  const bytes = await registryConverter('JsonSchema', url, {}, undefined, true).encode('new', keyOf('dec'));
  const { schema } = await new SchemaRegistry({ url }).schema(Buffer.from(bytes!).readUInt32BE(1), 'new-key');
  assert.equal(schema, recorded['JsonSchema dec'].schema.replace('"number"', '"string"'));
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
