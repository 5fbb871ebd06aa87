/** confluent-kafka for Python reads what the converters have written with our registry, and writes what they read. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { startBroker } from '@skarab/testing';
import { requireThirdParty, runProgram } from '../../../../tests/interop/harness.ts';
import { envelope } from './envelope.ts';
import { type Format, registryConverter } from './registry-harness.ts';

const program = join(import.meta.dirname, '../../../../tests/interop/python/converters_with_confluent.py');

/** How Python prints some columns. */
const COLUMNS: Readonly<Record<Format, Readonly<Record<string, string>>>> = {
  Avro: {
    price: '-1234567890123456789012.50',
    day: '1969-12-31',
    time: '01:02:03.004000',
    created: '1969-12-31 23:59:58.999000+00:00',
  },
  JsonSchema: { day: '-1', data: 'AP8=', ranks: "[{'key': 1, 'value': True}]" },
  Protobuf: { day: "{'year': 1969, 'month': 12, 'day': 31}", created: '1969-12-31T23:59:58.999Z', counts: '[0, -1]' },
};

test("Debezium's envelope passes through Confluent's Python client in all three formats", async (t) => {
  const software = await requireThirdParty(t, 'python');
  if (software === undefined) return;

  await using broker = await startBroker();
  await using server = await SchemaRegistryServer.start({ kafka: await broker.client(), port: 0 });
  const cases = (Object.keys(COLUMNS) as Format[]).map((format) => ({
    format,
    ...registryConverter(format, server.url, { 'optional.for.nullables': 'true' }),
  }));
  const lines: string[] = [];
  for (const { format, encode } of cases)
    lines.push(
      JSON.stringify({ format, topic: format, bytes: Buffer.from((await encode(format, envelope))!).toString('hex') }),
    );

  const { stdout, stderr } = await runProgram(software.python, [program, server.url], { input: lines.join('\n') });
  const results = stdout.split('\n').filter(Boolean);
  assert.equal(results.length, cases.length, stderr);

  for (const [index, { format, decode }] of cases.entries()) {
    const { after, bytes } = JSON.parse(results[index]!);
    assert.deepEqual(after, { ...after, large: '-9223372036854775808', tags: "['ü😀', '']", ...COLUMNS[format] });
    assert.deepEqual((await decode(format, Buffer.from(bytes, 'hex'))).value, envelope.value, format);
  }
});
