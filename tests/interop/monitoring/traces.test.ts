/**
 * A collector receives the parts of clients' traces that a broker and a gateway add, which OpenTelemetry's own classes
 * decode.
 */
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Kafka } from '@skarab/client';
import { until } from '../../harness/eventually.ts';
import { type KafkaJvm, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { skarab, startBroker } from '../../harness/raw-client/brokers.ts';
import { ProgramProcess } from '../program-process.ts';

const decoder = new URL('../../../packages/shared/telemetry/test/java/OtlpText.java', import.meta.url);
const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
const traceparent = (spanId: string, flags: string): string => `00-${traceId}-${spanId}-${flags}`;

/**
 * Returns the environment that sends traces to a new collector, and a function that waits for these spans and returns
 * all as texts.
 */
async function startCollector(t: TestContext, jvm: KafkaJvm) {
  const bodies: Buffer[] = [];
  const collector = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray());
    if (request.url === '/v1/traces' && request.headers['x-team'] === 'a') bodies.push(body);
    response.end();
  });
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    collector.close();
    collector.closeAllConnections();
  });

  const { port } = collector.address() as AddressInfo;
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`, OTEL_EXPORTER_OTLP_HEADERS: 'x-team=a' };

  const spansWith = async (...names: string[]): Promise<string[]> => {
    const classes = await jvm.compile(fileURLToPath(decoder));
    return await until(async () => {
      if (bodies.length === 0) return false;
      const { stdout, stderr } = await jvm.runClass('OtlpText', [Buffer.concat(bodies).toString('hex'), ''], {
        classes,
      });
      assert.equal(stderr, '');
      const text = stdout.replaceAll(/\s+/g, ' ');
      return names.every((name) => text.includes(name)) && text.split(' spans { ').slice(1);
    });
  };

  return { env, spansWith };
}

test('a broker adds spans for writing and fetching a traced record', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const { env, spansWith } = await startCollector(t, jvm);
  const { bootstrapServers } = await startBroker(t, skarab, { env });

  const kafka = new Kafka({ bootstrapServers, clientId: 'shop' });
  const producer = kafka.producer();
  producer.write({ topic: 'orders', value: 'untraced' });
  producer.write({ topic: 'orders', value: 'a', headers: { traceparent: traceparent('00f067aa0ba902b7', '01') } });
  producer.write({
    topic: 'orders',
    value: 'not sampled',
    headers: { traceparent: traceparent('1111111111111111', '00') },
  });
  await producer.flush();
  await producer.close();
  const consumer = kafka.consumer({ clientId: 'shipping' });
  consumer.assign([{ topic: 'orders', partition: 0, offset: 0 }]);
  for await (const { value } of consumer) if (value?.toString() === 'a') break;
  await consumer.close();

  const spans = await spansWith('fetch orders');
  assert.deepEqual(
    spans.map((span) => /name: "(\w+ \w+)"/.exec(span)?.[1]),
    ['append orders', 'fetch orders'],
  );

  for (const span of spans) {
    assert.match(span, /parent_span_id: "\\000\\360g\\252\\v\\251\\002\\267"/);
    assert.match(span, /key: "messaging\.kafka\.offset" value \{ int_value: 1 \}/);
  }

  const [append, fetch] = spans as [string, string];
  assert.match(append, /events \{ time_unix_nano: \d+ name: "appended" \}/);
  assert.match(append, /"messaging\.client\.id" value \{ string_value: "shop" \}/);
  assert.match(fetch, /"messaging\.client\.id" value \{ string_value: "shipping" \}/);

  const times = [...append.matchAll(/time_unix_nano: (\d+)/g)].map(([, time]) => BigInt(time!));
  const [start, end, appended] = times as [bigint, bigint, bigint];
  assert.ok(start <= appended && appended <= end, `${times}`);
});

test('a request to the gateway connects the spans of its client and of the broker', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const { env, spansWith } = await startCollector(t, jvm);
  const { bootstrapServers } = await startBroker(t, skarab, { env });
  const args = [
    'gateway',
    '--bootstrap-server',
    bootstrapServers,
    '--listen-addr',
    '127.0.0.1:0',
    '--log-format',
    'json',
  ];

  const gateway = new ProgramProcess(t, fileURLToPath(new URL('../../../bin/skarab', import.meta.url)), args, {
    ...process.env,
    ...env,
  });
  const url = (): string | undefined => /http:\/\/127\.0\.0\.1:\d+/.exec(gateway.output)?.[0];
  await gateway.until(async () => url() !== undefined, 'the gateway serves clients');
  const headers = { traceparent: traceparent('00f067aa0ba902b7', '01') };
  const response = await fetch(`${url()}/v1/topics/payments/records`, { method: 'POST', headers, body: 'x' });
  assert.equal(response.status, 200, await response.text());

  const spans = await spansWith('POST /v1', 'append payments');
  const idsOf = (name: string): (string | undefined)[] => {
    const span = spans.find((text) => text.includes(`name: "${name}`)) ?? '';
    return [/parent_span_id: ("\S+")/.exec(span)?.[1], / span_id: ("\S+")/.exec(` ${span}`)?.[1]];
  };

  const [[client, request], [sender, send], [appender]] = ['POST /v1', 'send payments', 'append payments'].map(
    idsOf,
  ) as [string[], string[], string[]];
  assert.deepEqual([client, sender, appender], ['"\\000\\360g\\252\\v\\251\\002\\267"', request, send]);
});
