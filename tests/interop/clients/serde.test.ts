/**
 * Compares our serializers with those of confluent-kafka for Python, which write and read the same values with the same
 * registry.
 */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Deserializer, Serializer } from '@skarab/client';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { ProtobufSchema, protobufRuntime } from '@skarab/schemas';
import { avro, jsonSchema, protobuf, SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';
import { requireThirdParty, runProgram } from '../harness.ts';
import { referencedSchemas, type SerdeCase, serdeCases } from './serde-cases.ts';

const program = join(dirname(fileURLToPath(import.meta.url)), '..', 'python', 'serde_with_confluent.py');

interface Written {
  /** Hexadecimal. */
  readonly bytes: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
}

interface PythonResult {
  readonly name: string;
  readonly error?: string;
  readonly bytes: readonly string[];
  readonly headers: readonly Written['headers'][];
  readonly read: readonly (true | string)[];
}

const TAGS: Readonly<Record<string, (content: never) => unknown>> = {
  $bytes: (hex: string) => Buffer.from(hex, 'hex'),
  $long: (text: string) => BigInt(text),
  $float: () => Number.POSITIVE_INFINITY,
  $decimal: (text: string) => text,
  $uuid: (text: string) => text,
  $date: (text: string) => new Date(text),
  $datetime: (text: string) => new Date(text),
  $micros: (micros: number) => micros,
  $timeMillis: (ms: number) => ms,
  $union: ([name, value]: [string, unknown]) => ({ [name]: untag(value) }),
};

function untag(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(untag);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value);
  const [name = '', content] = entries[0] ?? [];
  if (name in TAGS) return TAGS[name]!(content as never);
  return Object.fromEntries(entries.map(([key, item]) => [key, untag(item)]));
}

interface Ours {
  readonly serde: Serializer<never> & Deserializer<unknown>;
  /** Converts a value of the case. */
  convert(value: unknown): unknown;
}

function ours(
  { type, schema, references, files = [], message = '', header }: SerdeCase,
  registry: SchemaRegistry,
): Ours {
  const options = { registry, schema, references, schemaIn: header ? 'header' : 'payload' } as const;
  if (type === 'AVRO') return { serde: avro(options), convert: untag };
  if (type === 'JSON') return { serde: jsonSchema(options), convert: (value) => value };
  const named = files.map(([name, text]) => ({ name, text }));
  const { name, text } = named.pop()!;
  const described = new ProtobufSchema(text, named, name).message(message);
  return {
    serde: protobuf({ ...options, message: described }),
    convert: (value) => protobufRuntime().fromJson(described, value as object as never),
  };
}

async function write({ serde, convert }: Ours, topic: string, value: unknown): Promise<Written> {
  const written = await serde.serialize(convert(value) as never, { topic, isKey: false });
  assert(written !== null && typeof written === 'object');
  const { field, headers } = 'headers' in written ? written : { field: written, headers: [] };
  return {
    bytes: Buffer.from(field as Uint8Array).toString('hex'),
    headers: headers.map(({ key, value: id }) => [key, Buffer.from(id).toString('hex')]),
  };
}

async function read({ serde }: Ours, topic: string, { bytes, headers }: Written): Promise<unknown> {
  const [context, field] = [{ topic, isKey: false }, Buffer.from(bytes, 'hex')];
  const found = new Map(headers.map(([name, value]) => [name, Buffer.from(value, 'hex')]));
  const record = { header: (name: string) => found.get(name) };
  await serde.prepare?.(field, context, record);
  return serde.deserialize(field, context, record);
}

test('confluent-kafka writes the same bytes, and each reads those of the other', async (t) => {
  const software = await requireThirdParty(t, 'python');
  if (software === undefined) return;
  await using broker = await startBroker();
  await using server = await SchemaRegistryServer.start({ kafka: await broker.client(), port: 0 });
  const { url } = server;
  const registry = new SchemaRegistry({ url });
  for (const [subject, schema] of Object.entries(referencedSchemas)) await registry.register(subject, schema);

  const cases = serdeCases.map((one) => ({ ...one, serde: ours(one, registry) }));
  const input: object[] = [];
  for (const { serde, ...one } of cases) {
    const written: Written[] = [];
    for (const value of one.values) written.push(await write(serde, one.name, value));
    input.push({ ...one, ours: written });
  }
  const { stdout, stderr } = await runProgram(software.python, [program, url], { input: JSON.stringify(input) });
  const results = stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as PythonResult);
  assert.equal(results.length, cases.length, stderr);

  for (const [index, { name, error, ...theirs }] of results.entries()) {
    const { serde, values } = cases[index]!;
    const written = (input[index] as { ours: readonly Written[] }).ours;

    await t.test(name, async () => {
      assert.equal(error, undefined);
      assert.deepEqual(
        theirs.bytes,
        written.map(({ bytes }) => bytes),
      );
      assert.deepEqual(
        theirs.headers,
        written.map(({ headers }) => headers),
      );
      assert.deepEqual(
        theirs.read,
        values.map(() => true),
      );
      for (const [at, value] of values.entries()) {
        const found = await read(serde, name, { bytes: theirs.bytes[at]!, headers: theirs.headers[at]! });
        assert.deepEqual(found, serde.convert(value));
      }
    });
  }
});
