/** JVM Kafka and Skarab receive the metrics that a client pushes (KIP-714). Kafka's classes decode them. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Kafka } from '@skarab/client';
import { ApiKey, type GetTelemetrySubscriptionsResponse, newGetTelemetrySubscriptionsRequest } from '@skarab/protocol';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import {
  type BrokerProcess,
  scratchDirectory,
  skarab,
  startBroker,
} from '../../../../tests/harness/raw-client/brokers.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';

const JAVA_FILE = fileURLToPath(new URL('java/PushedMetrics.java', import.meta.url));

/**
 * Resolves once the broker requests these metrics of all clients, ten times a second. A client that asks earlier waits
 * five minutes.
 */
async function subscribe({ bootstrapServers, port }: BrokerProcess): Promise<void> {
  const configs = {
    metrics: 'org.apache.kafka.producer.record.,org.apache.kafka.producer.node.',
    'interval.ms': '100',
  };
  await using admin = new Kafka({ bootstrapServers }).admin({ metricsPush: false });
  await admin.alterConfigs({ type: 'CLIENT_METRICS', name: 's', set: configs });
  using client = await RawClient.connect(port);
  await eventually(async () => {
    const request = newGetTelemetrySubscriptionsRequest();
    const response = await client.call<GetTelemetrySubscriptionsResponse>(
      ApiKey.GET_TELEMETRY_SUBSCRIPTIONS,
      0,
      request,
    );
    assert.equal(response.pushIntervalMs, 100);
  });
}

/** Writes three records, and closes the producer after `untilPushed`. */
async function produce(broker: BrokerProcess, untilPushed: () => Promise<void>): Promise<void> {
  await subscribe(broker);
  await using producer = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer({ transactionalId: 'bank' });
  assert.match(await producer.clientInstanceId(), /^[\w-]{22}$/);
  await producer.transaction(async (transaction) => {
    for (let i = 0; i < 3; i++) transaction.write({ topic: 'orders', value: String(i) });
    await Promise.resolve();
  });
  await untilPushed();
}

function checkMetrics(text: string): void {
  const sent = [
    ...text.matchAll(/name: "org\.apache\.kafka\.producer\.record\.send\.total" sum \{(.*?)is_monotonic: true \}/g),
  ];
  const counts = sent.map(([, sum]) => Number(/as_double: ([\d.]+)/.exec(sum!)?.[1]));
  assert.equal(
    counts.reduce((sum, count) => sum + count, 0),
    3,
    'each push has only what was added',
  );
  assert.match(sent[0]![1]!, /start_time_unix_nano: \d+ .*AGGREGATION_TEMPORALITY_DELTA/);
  assert.match(text, /node\.request\.latency\.max" gauge \{ .*? key: "node_id" value \{ string_value: "node-1" \}/);
  assert.doesNotMatch(text, /producer\.batch\.size/);
}

const inOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');

test('JVM Kafka accepts the metrics of a producer', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const file = join(await scratchDirectory(t), 'pushed');
  const broker = await startBroker(t, jvm, {
    properties: { 'metric.reporters': 'PushedMetrics' },
    env: { CLASSPATH: await jvm.compile(JAVA_FILE), PUSHED_METRICS: file },
  });
  const pushed = (): Promise<string> => readFile(file, 'utf8').catch(() => '');
  await produce(broker, async () => {
    await until(async () => (await pushed()).includes('terminating: false'));
  });
  await until(async () => (await pushed()).includes('terminating: true'));
  const text = inOneLine(await pushed());
  assert.match(text, /resource \{ attributes \{ key: "transactional_id" value \{ string_value: "bank" \} \} \}/);
  checkMetrics(text);
});

test('Skarab passes the metrics of a producer on to its collector', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const classes = await jvm.compile(JAVA_FILE);
  const exported: Buffer[] = [];
  const collector = createServer(async (request, response) => {
    exported.push(await buffer(request));
    response.end();
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  t.after(() => collector.close());

  const url = `http://127.0.0.1:${(collector.address() as AddressInfo).port}/v1/metrics`;
  const broker = await startBroker(t, skarab, { env: { SKARAB_CLIENT_METRICS_URL: url } });
  await produce(broker, async () => {
    const wanted = exported.length + 2;
    await until(() => exported.length >= wanted);
  });

  // An export does not say whether it is the last one.
  await eventually(async () => {
    const text = inOneLine(
      (await jvm.runClass('PushedMetrics', [], { classes, input: Buffer.concat(exported) })).stdout,
    );
    assert.match(text, /resource \{ attributes \{ key: "transactional_id" value \{ string_value: "bank" \} \}/);
    checkMetrics(text);
  });
});
