/**
 * A record whose schema multiplies its size is rejected by every decoder: those of Connect, of applications, and of
 * gateway and console.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { avro, JsonCodec, parseExactJson, SchemaRegistry } from '@skarab/serde';
import { RegistryStub } from '@skarab/serde/testing';
import { converterOf } from './comparison/run-case.ts';
import { type Format, registryConverter } from './registry-harness.ts';

const stub = new RegistryStub();
const registry = new SchemaRegistry({ url: 'http://stub', fetch: stub.fetch });
const server = createServer(async ({ url }, outgoing) => {
  const response = await stub.fetch(`http://stub${url}`, { method: 'GET' });
  outgoing.writeHead(response.status).end(await response.text());
}).listen(0, '127.0.0.1');
await once(server, 'listening');
after(() => server.close().closeAllConnections());
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

const LONG = 'a'.repeat(10_000);
const TOO_LARGE = (error: Error): boolean => /far larger when decoded/.test(`${error.message} ${error.cause}`);
const arrayOf = (items: object): string => JSON.stringify({ type: 'array', items });
const manyOf = (item: string): string => `[${Array(4096).fill(item)}]`;
/** A block of 4096 items of one byte, and the end of the array. */
const AVRO_ITEMS = Buffer.concat([Buffer.from([0x80, 0x40]), Buffer.alloc(4097)]);
/** The index of the first message, and 4096 empty messages in its field 1. */
const PROTOBUF_ITEMS = Buffer.concat([Buffer.alloc(1), Buffer.alloc(8192, Buffer.from([0x0a, 0]))]);

const BOMBS: readonly (readonly [string, Format, string, Buffer])[] = [
  [
    'a long field name',
    'Avro',
    arrayOf({ type: 'record', name: 'R', fields: [{ name: LONG, type: 'int' }] }),
    AVRO_ITEMS,
  ],
  ['a long symbol', 'Avro', arrayOf({ type: 'enum', name: 'E', symbols: [LONG] }), AVRO_ITEMS],
  [
    'a long field name',
    'Protobuf',
    `syntax = "proto3"; message A { repeated B b = 1; } message B { int32 ${LONG} = 1; }`,
    PROTOBUF_ITEMS,
  ],
  [
    'a long symbol',
    'Protobuf',
    `syntax = "proto3"; message A { repeated E e = 1; } enum E { ${LONG} = 0; }`,
    Buffer.concat([Buffer.from([0, 0x0a, 0x80, 0x20]), Buffer.alloc(4096)]),
  ],
  [
    'an absent field',
    'JsonSchema',
    arrayOf({ type: 'object', properties: { [LONG]: { type: 'string' } } }),
    Buffer.from(manyOf('{}')),
  ],
];

for (const [index, [what, format, schema, payload]] of BOMBS.entries())
  test(`${format}: ${what} in each of many items is rejected`, async () => {
    const schemaType = ({ Avro: 'AVRO', Protobuf: 'PROTOBUF', JsonSchema: 'JSON' } as const)[format];
    const { id } = await registry.register(`t${index}-value`, { schemaType, schema });
    const bytes = Buffer.concat([Buffer.from([0, 0, 0, 0, id]), payload]);
    await assert.rejects(registryConverter(format, url).decode(`t${index}`, bytes), TOO_LARGE);
    if (format !== 'JsonSchema') await assert.rejects(new JsonCodec(registry).read(bytes), TOO_LARGE);
  });

test('an Avro value without bytes cannot expand into millions of records', async () => {
  let type: object = { type: 'record', name: 'R0', fields: [] };
  for (let level = 1; level < 40; level++)
    type = {
      type: 'record',
      name: `R${level}`,
      fields: [
        { name: 'a', type },
        { name: 'b', type: `R${level - 1}` },
      ],
    };
  const { id } = await registry.register('deep-value', { schema: JSON.stringify(type) });
  const bytes = Buffer.from([0, 0, 0, 0, id]);
  await assert.rejects(new JsonCodec(registry).read(bytes), TOO_LARGE);
  const serde = avro({ registry });
  const call = [bytes, { topic: 'deep', isKey: false }, { header: () => undefined }] as const;
  await serde.prepare?.(...call);
  assert.throws(() => serde.deserialize(...call), TOO_LARGE);
});

test('JsonConverter rejects a schema that adds its fields to each of many empty objects', () => {
  const items = { type: 'struct', fields: [{ field: LONG, type: 'string', optional: true }] };
  const text = `{"schema":${arrayOf(items)},"payload":${manyOf('{}')}}`;
  assert.throws(() => converterOf(['json.JsonConverter', {}]).decode('t', Buffer.from(text)), TOO_LARGE);
});

test('a value of millions of tiny elements, as a small compressed batch can hold it, is rejected', async () => {
  const text = `[${'[],'.repeat(2_100_000)}[]]`;
  const schemaless = converterOf(['json.JsonConverter', { 'schemas.enable': 'false' }]);
  assert.throws(() => schemaless.decode('t', Buffer.from(text)), /more than 2000000 values/);
  assert.throws(() => parseExactJson(text), /more than 2000000 values/);
  assert.equal(parseExactJson(JSON.stringify(text)), text);

  const { id } = await registry.register('ints-value', { schema: arrayOf({ type: 'int' }) });
  // A block of 2^25 items.
  const bytes = Buffer.concat([Buffer.from([0, 0, 0, 0, id, 0x80, 0x80, 0x80, 0x20]), Buffer.alloc(2 ** 25 + 1)]);
  await assert.rejects(new JsonCodec(registry).read(bytes), TOO_LARGE);
});
