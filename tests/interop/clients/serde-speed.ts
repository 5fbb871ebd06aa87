/**
 * Measures serializers by turns: `node tests/interop/clients/serde-speed.ts`. Prints the CPU time for writing and for
 * reading a record, in microseconds: the median of all turns.
 */
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Serde, Serialized } from '@skarab/client';
import { ProtobufSchema } from '@skarab/schemas';
import { avro, jsonSchema, protobuf, SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';

const TURNS = 15;
const TURN_MS = 100;
const CHECK_EVERY = 100;

interface Library {
  readonly write: (value: object) => unknown;
  readonly read: (bytes: Buffer) => unknown;
}

const order = {
  id: 1_234_567,
  customer: 'c-48151',
  product: 'Darjeeling first flush',
  price: 12.5,
  paid: true,
  tags: ['tea', 'gift'],
  note: 'ring twice',
};
const avroText = JSON.stringify({
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'customer', type: 'string' },
    { name: 'product', type: 'string' },
    { name: 'price', type: 'double' },
    { name: 'paid', type: 'boolean' },
    { name: 'tags', type: { type: 'array', items: 'string' } },
    { name: 'note', type: ['null', 'string'], default: null },
  ],
});
const text = { type: 'string' };
const jsonText = JSON.stringify({
  type: 'object',
  properties: {
    id: { type: 'integer' },
    customer: text,
    product: text,
    price: { type: 'number' },
    paid: { type: 'boolean' },
    tags: { type: 'array', items: text },
    note: text,
  },
  required: ['id', 'customer'],
});
const protobufText = `syntax = "proto3";
message Order { int32 id = 1; string customer = 2; string product = 3; double price = 4; bool paid = 5; repeated string tags = 6; string note = 7; }`;

const cache = process.env['SKARAB_INTEROP_DIR'] ?? join(homedir(), '.cache', 'skarab', 'foreign');
const load = createRequire(join(cache, 'registries', 'measure.js'));
const { SchemaRegistryClient } = load('@confluentinc/schemaregistry/dist/schemaregistry-client');
const { SchemaRegistry: KafkajsRegistry } = load('@kafkajs/confluent-schema-registry');

await using broker = await startBroker({ schemaRegistry: true });
const url = broker.schemaRegistryUrl;
const registry = new SchemaRegistry({ url });
const confluent = new SchemaRegistryClient({ baseURLs: [url] });
const kafkajs = new KafkajsRegistry({ host: url });

/** `topic` is also the last part of the name of Confluent's module. */
function ours(topic: string, serde: Serde<object>): Library {
  const context = { topic, isKey: false };
  const record = { header: () => undefined };
  return {
    write: (value) => serde.serialize(value, context),
    read: (bytes) =>
      serde.prepare?.(bytes, context, record)?.then(() => 0) ?? serde.deserialize(bytes, context, record),
  };
}

async function ofConfluent(topic: string, schemaType: string, schema: string): Promise<Library> {
  await confluent.register(`${topic}-value`, { schemaType, schema });
  const module = load(`@confluentinc/schemaregistry/dist/serde/${topic}`);
  const prefix = topic === 'json' ? 'Json' : 'Avro';
  const serializer = new module[`${prefix}Serializer`](confluent, 'VALUE', { useLatestVersion: true, validate: true });
  const deserializer = new module[`${prefix}Deserializer`](confluent, 'VALUE', {});
  return {
    write: (value) => serializer.serialize(topic, value),
    read: (bytes) => deserializer.deserialize(topic, bytes),
  };
}

/** Its serializer takes only messages, which applications have to create. */
function messagesOfConfluent(): Library {
  const { create, createMutableRegistry } = load('@bufbuild/protobuf');
  const { ProtobufDeserializer, ProtobufSerializer } = load('@confluentinc/schemaregistry/dist/serde/protobuf');
  const message = new ProtobufSchema(protobufText, []).message('Order');
  const serializer = new ProtobufSerializer(confluent, 'VALUE', {
    registry: createMutableRegistry(message),
    autoRegisterSchemas: true,
  });
  const deserializer = new ProtobufDeserializer(confluent, 'VALUE', {});
  return {
    write: (value) => serializer.serialize('protobuf', create(message, value)),
    read: (bytes) => deserializer.deserialize('protobuf', bytes),
  };
}

async function ofKafkajs(topic: string, type: string, schema: string): Promise<Library> {
  const { id } = await kafkajs.register({ type, schema }, { subject: `${topic}-value` });
  return { write: (value) => kafkajs.encode(id, value), read: (bytes) => kafkajs.decode(bytes) };
}

/** Returns microseconds of CPU time for each call. */
async function measure(call: () => unknown): Promise<number> {
  const startMs = performance.now();
  const before = process.cpuUsage();
  let count = 0;
  while (performance.now() - startMs < TURN_MS)
    for (let i = 0; i < CHECK_EVERY; i++) {
      const result = call();
      if (result instanceof Promise) await result;
      count++;
    }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}

const median = (values: readonly number[]): string => values.toSorted((a, b) => a - b)[values.length >> 1]!.toFixed(2);

const formats: readonly (readonly [string, Readonly<Record<string, Library>>])[] = [
  [
    'avro',
    {
      '@skarab/serde': ours('avro', avro<object>({ registry, schema: avroText })),
      '@confluentinc/schemaregistry': await ofConfluent('avro', 'AVRO', avroText),
      '@kafkajs/confluent-schema-registry': await ofKafkajs('avro', 'AVRO', avroText),
    },
  ],
  [
    'json',
    {
      '@skarab/serde': ours('json', jsonSchema<object>({ registry, schema: jsonText })),
      '@confluentinc/schemaregistry': await ofConfluent('json', 'JSON', jsonText),
      '@kafkajs/confluent-schema-registry': await ofKafkajs('json', 'JSON', jsonText),
    },
  ],
  [
    'protobuf',
    {
      '@skarab/serde': ours('protobuf', protobuf<object>({ registry, schema: protobufText }) as Serde<object>),
      '@confluentinc/schemaregistry': messagesOfConfluent(),
      '@kafkajs/confluent-schema-registry': await ofKafkajs('protobuf', 'PROTOBUF', protobufText),
    },
  ],
];

for (const [format, libraries] of formats) {
  const names = Object.keys(libraries);
  const times = new Map(names.map((name) => [name, { write: [] as number[], read: [] as number[] }]));
  for (let turn = 0; turn < TURNS; turn++)
    for (const name of names) {
      const { write, read } = libraries[name]!;
      const bytes = (await write(order)) as Serialized as Buffer;
      await read(bytes);
      times.get(name)!.write.push(await measure(() => write(order)));
      times.get(name)!.read.push(await measure(() => read(bytes)));
    }
  for (const [name, { write, read }] of times)
    console.log(`${format} ${name}: write ${median(write)}, read ${median(read)}`);
}
