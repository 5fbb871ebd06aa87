import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { TimestampSchema } from '@bufbuild/protobuf/wkt';
import type { Deserializer, Serialized, SerializedWithHeaders, Serializer } from '@skarab/client';
import { avro } from './avro.ts';
import { jsonSchema } from './json-schema.ts';
import { protobuf } from './protobuf.ts';
import { SchemaRegistry } from './registry/schema-registry.ts';
import { RegistryStub } from './testing/registry-stub.ts';

const context = { topic: 'orders', isKey: false };

function start(): { stub: RegistryStub; registry: SchemaRegistry } {
  const stub = new RegistryStub();
  return { stub, registry: new SchemaRegistry({ url: 'http://stub', fetch: stub.fetch, retries: 0 }) };
}

/** Reads a field as a consumer does. */
async function read<T>(serde: Deserializer<T>, written: Serialized | SerializedWithHeaders): Promise<T> {
  const { field, headers } =
    written !== null && typeof written === 'object' && 'headers' in written ? written : { field: written, headers: [] };
  const record = { header: (name: string) => headers.find(({ key }) => key === name)?.value };
  await serde.prepare?.(field as Uint8Array, context, record);
  return serde.deserialize(field as Uint8Array, context, record);
}

async function roundTrip<In, Out>(serde: Serializer<In> & Deserializer<Out>, value: In): Promise<Out> {
  return read(serde, await serde.serialize(value, context));
}

const order = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'amount', type: 'int' },
  ],
};

test('registers the schema once, and then serializes at once', async () => {
  const { stub, registry } = start();
  const serde = avro<{ id: string; amount: number }>({ registry, schema: order });
  const first = [serde.serialize({ id: 'a', amount: 1 }, context), serde.serialize({ id: 'b', amount: 2 }, context)];
  assert(first.every((field) => field instanceof Promise));
  assert.equal(Buffer.from((await first[0]) as Uint8Array).toString('hex'), '0000000001026102');
  assert.deepEqual(stub.calls, ['POST /subjects/orders-value/versions']);
  const bytes = serde.serialize({ id: 'c', amount: 3 }, context) as Uint8Array;
  assert.deepEqual(await read(serde, bytes), { id: 'c', amount: 3 });
  assert.equal(serde.prepare?.(bytes, context, { header: () => undefined }), undefined);
  assert.deepEqual(stub.calls, ['POST /subjects/orders-value/versions', 'GET /schemas/ids/1']);
});

test('names the invalid part of a value', async () => {
  const { registry } = start();
  const serde = avro({ registry, schema: order });
  await assert.rejects(async () => serde.serialize({ id: 'a', amount: 'x' }, context), {
    code: 'SERIALIZATION',
    message: 'cannot write the value of a record for orders: the value.amount is not int: "x"',
  });
  const json = jsonSchema({ registry, schema: { properties: { a: { type: 'array', items: { type: 'number' } } } } });
  await assert.rejects(async () => json.serialize({ a: [1, 'x'] }, context), /the value\/a\/1 must be number/);
});

test('reads older records into the schema of the application', async () => {
  const { registry } = start();
  const written = await avro({ registry, schema: order }).serialize({ id: 'a', amount: 1 }, context);
  const fields = [
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'total', aliases: ['amount'], type: 'double' },
  ];
  const newer = avro({ registry, schema: { ...order, fields } });
  assert.deepEqual(await read(newer, written), { note: null, total: 1 });
});

test('the schema can be in a header', async () => {
  const { registry } = start();
  for (const serde of [
    avro({ registry, schema: order, schemaIn: 'header' }),
    jsonSchema({ registry, schema: 'true', schemaIn: 'header', validate: 'all' }),
  ]) {
    const written = (await serde.serialize({ id: 'a', amount: 1 }, context)) as SerializedWithHeaders;
    assert.deepEqual([written.headers[0]?.key, written.headers[0]?.value.length], ['__value_schema_id', 17]);
    assert.deepEqual(await read(serde, written), { id: 'a', amount: 1 });
  }
});

test('names subjects after topics, records or both', async () => {
  const { stub, registry } = start();
  for (const subject of ['topic', 'record', 'topic-record', () => 'mine'] as const)
    await avro({ registry, schema: order, subject }).serialize({ id: 'a', amount: 1 }, context);
  const text = 'message Other {} message Order { optional string id = 1; }';
  await protobuf({ registry, schema: text, message: 'Order', subject: 'record' }).serialize({ id: 'a' }, context);
  assert.deepEqual(
    stub.calls.map((call) => call.split('/')[2]),
    ['orders-value', 'Order', 'orders-Order', 'mine', 'Order'],
  );
});

test('writes with the latest schema, or with one that has been chosen', async () => {
  const { stub, registry } = start();
  const id = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'string' }] };
  const chosen = await registry.register('orders-value', { schema: JSON.stringify(order) });
  await registry.register('orders-value', { schema: JSON.stringify(id) });
  const value = { id: 'a', amount: 1 };
  assert.deepEqual(await roundTrip(avro({ registry, useLatest: true }), value), { id: 'a' });
  assert.deepEqual(await roundTrip(avro({ registry, schemaId: chosen.id }), value), value);
  await assert.rejects(
    async () => avro({ registry }).serialize(value, context),
    /needs a schema, schemaId or useLatest/,
  );
  await assert.rejects(async () => avro({ registry, schema: '"int"', autoRegister: false }).serialize(1, context), {
    code: 'SCHEMA_NOT_FOUND',
  });
  assert(stub.calls.length > 0);
});

test('the latest schema is looked up again when it is old', async () => {
  const stub = new RegistryStub();
  const registry = new SchemaRegistry({ url: 'http://stub', fetch: stub.fetch, latestTtlMs: 0 });
  await registry.register('orders-value', { schema: '"int"' });
  const serde = avro({ registry, useLatest: true });
  assert.equal(await roundTrip(serde, 1), 1);
  await registry.register('orders-value', { schema: '"string"' });
  assert.equal(await roundTrip(serde, 'a'), 'a');
});

test('the schema of the application counts with the versions of its references', async () => {
  const { registry } = start();
  const moneyOf = (...fields: object[]) => ({ schema: JSON.stringify({ type: 'record', name: 'Money', fields }) });
  await registry.register('money', moneyOf({ name: 'cents', type: 'int' }));
  await registry.register('money', moneyOf({ name: 'units', aliases: ['cents'], type: 'int' }));
  const schema = { type: 'record', name: 'Price', fields: [{ name: 'money', type: 'Money' }] };
  const price = (version: number) =>
    avro({ registry, schema, references: [{ name: 'Money', subject: 'money', version }] });
  const written = await price(1).serialize({ money: { cents: 5 } }, context);
  assert.deepEqual(await read(price(2), written), { money: { units: 5 } });
});

test('JSON Schema rejects numbers that JSON lacks, and finds references relative to $id', async () => {
  const { registry } = start();
  await registry.register('money.json', { schemaType: 'JSON', schema: '{"type":"number"}' });
  const schema = { $id: 'http://acme.com/schemas/price.json', properties: { money: { $ref: 'money.json' } } };
  const references = [{ name: 'money.json', subject: 'money.json', version: 1 }];
  const serde = jsonSchema({ registry, schema, references });
  assert.deepEqual(await roundTrip(serde, { money: 5 }), { money: 5 });
  for (const money of [Number.NaN, Number.POSITIVE_INFINITY])
    await assert.rejects(async () => serde.serialize({ money }, context), /money is \w+, which JSON cannot hold/);
  await assert.rejects(async () => serde.serialize({ money: '5' }, context), /\/money must be number/);
});

test('references are loaded for writing and reading', async () => {
  const { registry } = start();
  await registry.register('money', {
    schema: '{"type":"record","name":"Money","fields":[{"name":"cents","type":"int"}]}',
  });
  const references = [{ name: 'Money', subject: 'money', version: 1 }];
  const schema = { type: 'record', name: 'Price', fields: [{ name: 'money', type: 'Money' }] };
  assert.deepEqual(await roundTrip(avro({ registry, schema, references }), { money: { cents: 5 } }), {
    money: { cents: 5 },
  });
  await registry.register('money.json', { schemaType: 'JSON', schema: '{"type":"number"}' });
  const serde = jsonSchema({
    registry,
    schema: { properties: { money: { $ref: 'money.json' } } },
    references: [{ name: 'money.json', subject: 'money.json', version: 1 }],
  });
  assert.deepEqual(await roundTrip(serde, { money: 5 }), { money: 5 });
  await assert.rejects(async () => serde.serialize({ money: '5' }, context), /\/money must be number/);
});

test('Protobuf messages are written with and without generated code', async () => {
  const { stub, registry } = start();
  const schema = `syntax = "proto3"; package acme; import "google/protobuf/timestamp.proto";
    message Other {} message Order { string id = 1; google.protobuf.Timestamp at = 2; message Item { int64 n = 1; } }`;
  const orders = protobuf<{ id: string; at?: object }>({ registry, schema, message: 'acme.Order' });
  const written = (await orders.serialize({ id: 'a', at: { seconds: 5n } }, context)) as Uint8Array;
  assert.equal(Buffer.from(written).toString('hex'), '000000000102020a01611202' + '0805');
  const dynamic = protobuf<{ $typeName: string; id: string }>({ registry });
  const message = await read(dynamic, written);
  assert.deepEqual([message.$typeName, message.id], ['acme.Order', 'a']);
  const nested = protobuf<{ n: bigint }>({ registry, schema, message: 'acme.Order.Item' });
  assert.equal((await roundTrip(nested, { n: 7n })).n, 7n);
  const generated = protobuf({ registry, message: TimestampSchema, schemaIn: 'header' });
  const calls = stub.calls.length;
  assert.equal((await roundTrip(generated, { seconds: 9n })).seconds, 9n);
  assert.deepEqual(stub.calls.splice(calls), ['POST /subjects/orders-value/versions']);
  await protobuf({ registry, message: TimestampSchema, useLatest: true }).serialize({ seconds: 9n }, context);
  assert.deepEqual(stub.calls.splice(calls), ['GET /subjects/orders-value/versions/latest']);
});

test('what was read from a Protobuf record keeps no memory of the others', async () => {
  const { registry } = start();
  const messages = 'message Flat { int32 a = 1; } message Part { bytes b = 1; } message Outer { Part part = 1; }';
  const response = Buffer.alloc(1000);
  async function readAs<T>(schema: string, message: string, value: object): Promise<T> {
    const writer = protobuf<object>({ registry, schema: `syntax = "proto3"; ${messages}`, message });
    const written = (await writer.serialize(value, context)) as Buffer;
    const reader = protobuf<T>({ registry, schema: `syntax = "proto3"; ${schema}` });
    return read(reader, response.subarray(500, 500 + written.copy(response, 500)));
  }
  const { $unknown } = await readAs<{ $unknown: { data: Uint8Array }[] }>('message Older { }', 'Flat', { a: 7 });
  const { b } = await readAs<{ b: Uint8Array }>('message Part { bytes b = 1; }', 'Part', { b: Buffer.from('b') });
  const nested = 'message Outer { Part part = 1; } message Part { bytes b = 1; }';
  const outer = await readAs<{ part: { b: Uint8Array } }>(nested, 'Outer', { part: { b: Buffer.from('c') } });
  const views = [$unknown[0]!.data, b, outer.part.b];
  assert.deepEqual(views, [Uint8Array.of(7), Uint8Array.of(0x62), Uint8Array.of(0x63)]);
  assert(views.every(({ buffer }) => buffer !== response.buffer));
});

test('a record without a usable schema fails alone, and failures that may pass are repeated', async () => {
  const { stub, registry } = start();
  const serde = avro({ registry, schema: order });
  await assert.rejects(read(serde, Buffer.from('plain text')), /name no schema/);
  await assert.rejects(read(serde, Buffer.from('000000006300', 'hex')), /cannot use schema 99: .*Schema not found/);
  const written = (await serde.serialize({ id: 'a', amount: 1 }, context)) as Uint8Array;
  let isDown = true;
  const flaky = new SchemaRegistry({
    url: 'http://stub',
    retries: 0,
    fetch: (url, init) => (isDown ? Promise.reject(new Error('down')) : stub.fetch(url, init)),
  });
  const reader = avro({ registry: flaky });
  await assert.rejects(read(reader, written), { code: 'REGISTRY_UNAVAILABLE', retriable: true });
  isDown = false;
  assert.deepEqual(await read(reader, written), { id: 'a', amount: 1 });
});

test('a consumer stops if no schema can be used, so that it does not skip good records', async () => {
  const { stub, registry } = start();
  const written = (await avro({ registry, schema: order }).serialize({ id: 'a', amount: 1 }, context)) as Uint8Array;
  const responses: readonly (readonly [Response, string])[] = [
    [Response.json({ error_code: 401, message: 'Unauthorized' }, { status: 401 }), 'UNAUTHORIZED'],
    [Response.json({ error_code: 40301, message: 'Denied' }, { status: 403 }), 'FORBIDDEN'],
    [new Response('<h1>Not found</h1>', { status: 404 }), 'REGISTRY'],
    [new Response('<h1>Log in</h1>'), 'REGISTRY'],
  ];

  for (const [response, code] of responses) {
    const denied = new SchemaRegistry({ url: 'http://stub', retries: 0, fetch: async () => response });
    await assert.rejects(async () => avro({ registry: denied }).prepare?.(written, context, { header: () => null }), {
      code,
    });
  }

  const invalid = avro({ registry: new SchemaRegistry({ url: 'http://stub', fetch: stub.fetch }), schema: '"x"' });
  await assert.rejects(async () => invalid.prepare?.(written, context, { header: () => null }), {
    code: 'INVALID_SCHEMA',
  });
});

test('Protobuf rejects what would be lost', async () => {
  const { registry } = start();
  const schema = `syntax = "proto3"; package acme;
    import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
    message Sample {
      string sensor_id = 1; google.protobuf.Timestamp at = 2; repeated Sample parts = 3; map<string, Sample> by_name = 4;
      oneof reading { double raw_value = 5; Sample other = 6; }
      google.protobuf.Int32Value count = 7; google.protobuf.Struct extra = 8; repeated google.protobuf.Int32Value counts = 9;
    }`;
  const serde = protobuf<object>({ registry, schema });

  const value = {
    sensorId: 'a',
    at: { seconds: 5n },
    parts: [{ sensorId: 'b' }],
    byName: { x: { sensorId: 'c' } },
    reading: { case: 'rawValue', value: 0 },
    count: 5,
    extra: { any: [1] },
    counts: [{ value: 1 }],
    none: undefined,
  };

  const message = await roundTrip(serde, value);
  assert.partialDeepStrictEqual(message, {
    sensorId: 'a',
    count: 5,
    extra: { any: [1] },
    byName: { x: { sensorId: 'c' } },
  });
  assert.deepEqual(await roundTrip(serde, message), message);

  const invalid: readonly (readonly [object, RegExp])[] = [
    [{ sensor_id: 'a' }, /the value.sensor_id is not a field of acme.Sample: write sensorId$/],
    [{ rawValue: 1 }, /rawValue is not a field of acme.Sample: write reading: \{ case: 'rawValue', value: … \}$/],
    [{ parts: [{}, { id: 1 }] }, /the value.parts\[1\].id is not a field/],
    [{ byName: { x: { id: 1 } } }, /the value.byName.x.id is not a field/],
    [{ reading: { case: 'other', value: { id: 1 } } }, /the value.reading.value.id is not a field/],
    [{ reading: { case: 'raw_value', value: 1 } }, /the value.reading needs a case, which is one of rawValue, other/],
    [{ at: new Date() }, /the value.at is not google.protobuf.Timestamp: convert the Date with timestampFromDate/],
    [{ sensorId: new Date() }, /the value.sensorId is a Date/],
    [{ sensorId: {} }, /the value.sensorId is not a well-formed string/],
    [{ sensorId: '\ud800' }, /the value.sensorId is not a well-formed string/],
    [{ count: '' }, /the value.count is not a number/],
    [{ extra: { any: [new Date()] } }, /the value.extra.any.0 is not a value of JSON/],
    [{ extra: { big: 5n } }, /the value.extra.big is not a value of JSON/],
    [{ byName: new Map() }, /the value.byName is not a plain object/],
    [{ parts: new Set() }, /the value.parts is not an array/],
  ];

  for (const [part, expected] of invalid) await assert.rejects(async () => serde.serialize(part, context), expected);
});

test('refuses Protobuf values that would become other booleans', async () => {
  const schema = 'syntax = "proto3"; message Flags { bool on = 1; map<bool, string> names = 2; }';
  const serde = protobuf<object>({ registry: start().registry, schema });
  await assert.rejects(async () => serde.serialize({ on: 'false' }, context), /the value.on is not a boolean/);
  await assert.rejects(async () => serde.serialize({ names: { no: 'a' } }, context), /cannot have the key "no"/);
  const value = { on: true, names: { false: 'a' } };
  assert.partialDeepStrictEqual(await roundTrip(serde, value), value);
});

test('fails if the reader has moved two fields of a record into one oneof', async () => {
  const { registry } = start();
  const serdeOf = (fields: string) =>
    protobuf<object>({ registry, schema: `syntax = "proto3"; message M { ${fields} }` });
  const writer = serdeOf('int32 a = 1; int32 b = 2;');
  const reader = serdeOf('oneof o { int32 a = 1; int32 b = 2; }');
  await assert.rejects(read(reader, await writer.serialize({ a: 1, b: 2 }, context)), /the value of a does not fit/);
  const one = await read(reader, await writer.serialize({ b: 2 }, context));
  assert.partialDeepStrictEqual(one, { o: { case: 'b', value: 2 } });
});
