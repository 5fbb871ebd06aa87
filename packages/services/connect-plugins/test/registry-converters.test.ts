import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { type Data, DataError, Decimal, RetriableError, type StructSchema, schemaOf } from '@skarab/connector';
import { avro, jsonSchema, protobuf, SchemaRegistry } from '@skarab/serde';
import { RegistryStub } from '@skarab/serde/testing';
import { avroEncoder } from '../src/avro.ts';
import { jsonText, parseSchemaless } from '../src/data.ts';
import { RandomData } from './comparison/random-data.ts';
import { converterOf, EXACT } from './comparison/run-case.ts';
import { envelope } from './envelope.ts';
import { type Format, registryConverter } from './registry-harness.ts';

const stub = new RegistryStub();
const logins: (string | undefined)[] = [];
const server = createServer(async (request, response) => {
  const [given, refusal] = [await text(request), /refuse-(\d+)/.exec(request.url!)?.[1]];
  if (request.url === '/token')
    return void response.end(JSON.stringify({ access_token: `for-${new URLSearchParams(given).get('scope')}` }));
  logins.push(request.headers.authorization);
  const { status, body } = refusal
    ? {
        status: Number(refusal),
        body: { error_code: Number(refusal), message: refusal === '422' ? 'Invalid name: "my-shop"' : undefined },
      }
    : stub.handle(request.method!, request.url!, given && JSON.parse(given));
  response.writeHead(status).end(JSON.stringify(body));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
after(() => server.close());
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const registry = new SchemaRegistry({ url });

const FORMATS: readonly Format[] = ['Avro', 'JsonSchema', 'Protobuf'];
const exact = converterOf(EXACT);
const exactText = (data: Data): string => String(exact.encode('t', data));
const asFirstVersion = ({ schema, value }: Data): Data => ({ schema: { version: 1, ...schema! }, value });
const plain = (data: Data): unknown =>
  JSON.parse(jsonText(data, { decimalFormat: 'numeric', replacesNullWithDefault: false }));

async function foreignBytes(
  serde: { serialize(value: never, context: { topic: string; isKey: boolean }): unknown },
  topic: string,
  value: unknown,
) {
  return (await serde.serialize(value as never, { topic, isKey: false })) as Uint8Array;
}

for (const format of ['Avro', 'JsonSchema'] as const) {
  test(`${format} returns Debezium's envelope with its schema`, async () => {
    const { roundTrip } = registryConverter(format, url);
    const [first, second] = [
      await roundTrip(`envelope${format}`, envelope),
      await roundTrip(`envelope${format}`, envelope),
    ];
    assert.deepEqual(first, envelope);
    assert.equal(first.schema, second.schema);
  });

  test(`${format} returns random values with their schemas`, async () => {
    const random = new RandomData(5);
    const { roundTrip } = registryConverter(format, url, {
      'ignore.default.for.nullables': 'true',
      'scrub.invalid.names': 'true',
    });

    for (let index = 0; index < 40; index++) {
      // Avro allows one definition for each name, and only ASCII in names.
      const json = random
        .record(true)
        .replaceAll('"name":"n",', '')
        .replace(/a\.b|größe/g, (name) => `x${name.length}`);
      const data = exact.decode('t', Buffer.from(json));
      assert.deepEqual(
        JSON.parse(exactText(await roundTrip(`random${format}${index}`, data))),
        JSON.parse(exactText(asFirstVersion(data))),
        json,
      );
    }
  });
}

for (const setting of ['optional.for.nullables', 'wrapper.for.nullables'])
  test(`Protobuf returns the values of Debezium's envelope with ${setting}`, async () => {
    const { roundTrip, encode } = registryConverter('Protobuf', url, { [setting]: 'true' });
    const read = await roundTrip(setting, envelope);
    assert.deepEqual(read.value, envelope.value);
    assert.equal(jsonText(read), jsonText(envelope));
    assert.deepEqual((await roundTrip(`${setting}-again`, read)).value, envelope.value);
    const withNull = {
      schema: schemaOf.struct({ a: schemaOf.array(schemaOf.string({ optional: true })) }),
      value: { a: [null] },
    };
    await assert.rejects(encode('null-item', withNull), /null value/);
  });

test('Protobuf warns when a null will be read as zero', async () => {
  const warnings: unknown[] = [];
  const { roundTrip } = registryConverter(
    'Protobuf',
    url,
    {},
    { ...silentLogger, warn: (fields) => void warnings.push(fields) },
  );
  const read = await roundTrip('zero', {
    schema: schemaOf.struct({ a: schemaOf.int32({ optional: true }) }),
    value: { a: null },
  });
  assert.deepEqual([read.value, warnings], [{ a: 0 }, [{ field: 'a' }]]);
});

test('each format returns primitives and tombstones, and rejects bytes in another format and invalid values', async () => {
  for (const format of FORMATS) {
    const { roundTrip, encode, decode, converter } = registryConverter(format, url);
    for (const data of [
      { schema: schemaOf.string(), value: 'tea' },
      { schema: schemaOf.int64(), value: 0n },
      { schema: schemaOf.bytes(), value: Buffer.alloc(200, 1) },
    ]) {
      assert.deepEqual(await roundTrip(`${format}-${data.schema.type}`, data), asFirstVersion(data));
      assert.ok(
        !(converter.encode(`${format}-${data.schema.type}`, data) instanceof Promise),
        'a known schema needs no wait',
      );
    }

    assert.deepEqual(await roundTrip('t', { schema: envelope.schema, value: null }), { value: null });
    for (const bytes of [Buffer.from('{}'), Buffer.of(0, 0, 0, 9, 9, 0)])
      await assert.rejects(decode('t', bytes), DataError);
    await assert.rejects(
      encode(`${format}-invalid`, { schema: schemaOf.struct({ a: schemaOf.int8() }), value: { a: 300 } }),
      /field "a"/,
    );
  }
});

test("Avro schemas have the form of Confluent's converter", () => {
  const { fields } = JSON.parse(avroEncoder(envelope.schema).schemaText);
  assert.deepEqual(fields[1], { name: 'after', type: ['null', 'pg.public.orders.Value'], default: null });
  const typeOf = (name: string): string =>
    JSON.stringify(fields[0].type[1].fields.find((field: { name: string }) => field.name === name).type);
  assert.deepEqual(['id', 'small', 'ratio', 'price', 'day'].map(typeOf), [
    '{"type":"int","connect.default":0}',
    '["null",{"type":"int","connect.type":"int16"}]',
    '[{"type":"double","connect.default":1},"null"]',
    '["null",{"type":"bytes","scale":2,"precision":30,"connect.version":1,"connect.parameters":{"scale":"2","connect.decimal.precision":"30"},"connect.name":"org.apache.kafka.connect.data.Decimal","logicalType":"decimal"}]',
    '["null",{"type":"int","connect.version":1,"connect.name":"org.apache.kafka.connect.data.Date","logicalType":"date"}]',
  ]);
  const awkward = schemaOf.struct({ '1 ü-x': schemaOf.int8() });
  assert.throws(() => avroEncoder(awkward), DataError);
  assert.match(avroEncoder(awkward, { scrubsNames: true }).schemaText, /"x1__C3_BC_x"/);
});

test('Avro returns values without a schema', async () => {
  const value = parseSchemaless('{"a":[1,1.0,null,"x",{"b":true}],"c":9007199254740993}');
  assert.deepEqual(await registryConverter('Avro', url).roundTrip('anything', { value }), { schema: undefined, value });
});

test('Avro reads the unions, enums and fixed types of other writers, and writes the same bytes again', async () => {
  const card = { type: 'record', name: 'Card', fields: [{ name: 'number', type: 'string', doc: 'Digits.' }] };
  const fields = [
    { name: 'payment', type: ['null', 'string', card] },
    { name: 'size', type: { type: 'enum', name: 'Size', symbols: ['S', 'L'] }, default: 'S' },
    { name: 'price', type: { type: 'fixed', name: 'Money', size: 4, logicalType: 'decimal', precision: 8, scale: 2 } },
  ];
  const serde = avro({ registry, schema: { type: 'record', name: 'Order', namespace: 'shop', fields } });
  const bytes = await foreignBytes(serde, 'foreign-avro', { payment: { number: '42' }, size: 'L', price: '-1.50' });
  const { decode, encode } = registryConverter('Avro', url, { 'enhanced.avro.schema.support': 'true' });
  const data = await decode('foreign-avro', bytes);
  assert.deepEqual(data.value, {
    payment: { string: null, 'shop.Card': { number: '42' } },
    size: 'L',
    price: Decimal.parse('-1.50'),
  });
  assert.equal((data.schema as StructSchema).fields[1]!.schema.defaultValue, 'S');
  assert.deepEqual((await encode('foreign-avro-copy', data))!.subarray(5), bytes.subarray(5));
});

test('Avro rejects a schema that contains itself', async () => {
  const schema = { type: 'record', name: 'Node', fields: [{ name: 'next', type: ['null', 'Node'] }] };
  const bytes = await foreignBytes(avro({ registry, schema }), 'recursive', { next: null });
  await assert.rejects(registryConverter('Avro', url).decode('recursive', bytes), /contains itself/);
});

test('with the latest schema of the subject, missing fields get their defaults, and no field is dropped', async () => {
  const fields = [
    { name: 'added', type: 'string', default: 'new' },
    { name: 'id', type: ['null', 'long'] },
  ];
  await registry.register('latest-value', { schema: JSON.stringify({ type: 'record', name: 'R', fields }) });
  const { roundTrip } = registryConverter('Avro', url, {
    'auto.register.schemas': 'false',
    'use.latest.version': 'true',
  });

  const id = schemaOf.int32();
  assert.deepEqual((await roundTrip('latest', { schema: schemaOf.struct({ id }), value: { id: 1 } })).value, {
    added: 'new',
    id: 1n,
  });
  await assert.rejects(
    roundTrip('latest', { schema: schemaOf.struct({ id, other: id }), value: { id: 1, other: 2 } }),
    /lacks these fields of the value: other/,
  );
});

test('JSON Schema reads the references, unions and enums of other writers, and values of any shape without a schema', async () => {
  const definitions = { card: { type: 'object', properties: { number: { type: 'string' } } } };
  const bank = { type: 'object', properties: { iban: { type: 'string' } }, required: ['iban'] };
  const properties = {
    payment: { anyOf: [bank, { $ref: '#/definitions/card' }] },
    size: { enum: ['S', 'L'] },
    note: { type: ['string', 'null'] },
    count: { type: 'integer' },
  };
  const { decode, roundTrip } = registryConverter('JsonSchema', url, { 'use.optional.for.nonrequired': 'true' });

  const bytes = await foreignBytes(
    jsonSchema({ registry, schema: { type: 'object', definitions, properties } }),
    'foreign-json',
    { payment: { number: '42' }, size: 'L' },
  );
  const data = await decode('foreign-json', bytes);
  const payment = {
    'io.confluent.connect.json.OneOf.field.0': null,
    'io.confluent.connect.json.OneOf.field.1': { number: '42' },
  };
  assert.deepEqual(data.value, { payment, size: 'L', note: null, count: null });
  assert.deepEqual((await roundTrip('foreign-json-copy', data)).value, data.value);

  const open = await foreignBytes(jsonSchema({ registry, schema: { type: 'object' } }), 'open-json', { a: 1 });
  assert.deepEqual(await decode('open-json', open), { schema: undefined, value: { a: 1 } });
});

test('Protobuf reads the oneofs, enums and maps of other writers, and writes them again', async () => {
  const schema = `syntax = "proto3"; package shop; message First {}
    message Order { enum Size { S = 0; L = 1; } Size size = 1; oneof payment { string iban = 4; int32 card = 5; } map<string, sint64> counts = 7; repeated uint32 codes = 9;
      int32 small = 10 [(confluent.field_meta) = { params: [{ key: "connect.type", value: "int8" }] }]; }`;
  const value = { size: 1, payment: { case: 'card', value: 0 }, counts: { a: -1n }, codes: [4_000_000_000] };
  const bytes = await foreignBytes(protobuf({ registry, schema, message: 'shop.Order' }), 'foreign-proto', value);
  const { decode, roundTrip } = registryConverter('Protobuf', url);
  const data = await decode('foreign-proto', bytes);
  assert.deepEqual(plain(data), {
    payment_0: { iban: null, card: 0 },
    size: 'L',
    counts: { a: -1 },
    codes: [4_000_000_000],
    small: 0,
  });
  assert.equal((data.schema as StructSchema).fields.at(-1)!.schema.type, 'int8');
  assert.deepEqual(await roundTrip('foreign-proto-copy', data), data);
  await assert.rejects(decode('foreign-proto', bytes.subarray(0, -2)), DataError);
});

test('a registry that is unavailable or denies access is not a record error', async () => {
  const { encode } = registryConverter('Avro', url);
  const data = { schema: schemaOf.int8(), value: 1 };
  await assert.rejects(encode('refuse-503', data), RetriableError);
  await assert.rejects(encode('refuse-403', data), { code: 'PERMANENT' });
  await assert.rejects(encode('refuse-409', data), DataError);
});

test('the converter authenticates with a password, a token, or a token from a provider', async () => {
  const oauth = {
    'credentials.source': 'OAUTHBEARER',
    'issuer.endpoint.url': `${url}/token`,
    'client.id': 'a',
    'client.secret': 'b',
    scope: 'schemas',
  };

  const cases = [
    [{ 'basic.auth.credentials.source': 'USER_INFO', 'basic.auth.user.info': 'ann:a:b' }, `Basic ${btoa('ann:a:b')}`],
    [{ 'bearer.auth.token': 'abc' }, 'Bearer abc'],
    [
      Object.fromEntries(Object.entries(oauth).map(([name, value]) => [`bearer.auth.${name}`, value])),
      'Bearer for-schemas',
    ],
  ] as const;
  for (const [properties, login] of cases) {
    await registryConverter('Avro', url, properties).encode('login', { schema: schemaOf.int8(), value: 1 });
    assert.equal(logins.at(-1), login);
  }
});

test('subjects follow the strategy, and settings without an implementation are rejected', async () => {
  const strategy = { 'value.subject.name.strategy': 'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy' };
  await registryConverter('Avro', url, strategy).encode('named', envelope);
  assert.ok(await registry.latest('named-pg.public.orders.Envelope'));
  assert.throws(() => registryConverter('Avro', url, { 'generalized.sum.type.support': 'true' }), /does not support/);
  assert.throws(
    () => registryConverter('Avro', 'ann:secret@host'),
    (error: Error) => !error.message.includes('secret'),
  );
});

test('a schema without a version gets its version within the subject of each topic', async () => {
  const { encode, decode } = registryConverter('Avro', url);
  const data = { schema: schemaOf.struct({}, { name: 'Versioned' }), value: {} };
  await encode('second', { schema: schemaOf.int8(), value: 1 });
  await encode('second', data);
  const bytes = await encode('first', data);
  const schemas = [];
  for (const topic of ['first', 'second', 'unknown', 'first']) schemas.push((await decode(topic, bytes)).schema!);
  assert.deepEqual(
    schemas.map(({ version }) => version),
    [1, 2, undefined, 1],
  );
  assert.equal(schemas[0], schemas[3]);
});

test('Avro keeps the parameters of each use of a named struct', async () => {
  const point = (column: string) =>
    schemaOf.struct({ x: schemaOf.float64() }, { name: 'geo.Point', optional: true, parameters: { column } });
  const data = {
    schema: schemaOf.struct({ a: point('a'), b: point('b') }, { version: 1 }),
    value: { a: null, b: { x: 1 } },
  };
  assert.deepEqual(await registryConverter('Avro', url).roundTrip('points', data), data);
});

test("each format keeps decimals with PostgreSQL's unusual scales, and floats that are not finite", async () => {
  const schema = schemaOf.struct({
    hundreds: schemaOf.decimal(-2, { parameters: { 'connect.decimal.precision': '5' } }),
    tiny: schemaOf.decimal(7, { parameters: { 'connect.decimal.precision': '2' } }),
    floats: schemaOf.array(schemaOf.float64()),
  });
  const value = {
    hundreds: Decimal.parse('-1.23E+4'),
    tiny: Decimal.parse('1.2E-6'),
    floats: [Number.NaN, -Infinity, -0],
  };
  for (const format of FORMATS)
    assert.deepEqual(
      (await registryConverter(format, url).roundTrip(`unusual${format}`, { schema, value })).value,
      value,
      format,
    );
});

test('says what to do about a null within an array of Protobuf, and about a name that Avro forbids', async () => {
  const tags = schemaOf.struct({ tags: schemaOf.array(schemaOf.string({ optional: true })) });
  await assert.rejects(
    registryConverter('Protobuf', url).encode('null-item', { schema: tags, value: { tags: ['a', null] } }),
    /no null value within an array/,
  );
  const schema = schemaOf.struct({ id: schemaOf.int32() }, { name: 'my-shop.public.orders.Key' });
  await assert.rejects(
    registryConverter('Avro', url).encode('refuse-422', { schema, value: { id: 1 } }),
    /scrub.invalid.names/,
  );
  await registryConverter('Avro', url, { 'scrub.invalid.names': 'true' }).encode('bad-name', {
    schema,
    value: { id: 1 },
  });
});
