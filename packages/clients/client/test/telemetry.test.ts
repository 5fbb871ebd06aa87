/** Events, metrics and traces of clients that use a real broker in this process. */
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import * as api from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { type ClientEvents, type ClientMetric, Kafka, openTelemetry, text } from '@skarab/client';
import { testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';

const metricOf = (metrics: readonly ClientMetric[], name: string): number | undefined =>
  metrics.find((metric) => metric.name === `org.apache.kafka.${name}`)?.value;

testOnBoth('publishes events, and measures with the names of Java clients', async (broker) => {
  const events: string[] = [];
  const listeners: [string, (event: unknown) => void][] = [];
  const on = <Name extends keyof ClientEvents>(name: Name, describe: (event: ClientEvents[Name]) => string): void => {
    const listener = (event: unknown): void => void events.push(`${name} ${describe(event as ClientEvents[Name])}`);
    subscribe(name, listener);
    listeners.push([name, listener]);
  };
  on(
    'skarab:producer:batch',
    ({ clientId, topic, offset, recordCount }) => `${clientId} ${topic} ${offset} ${recordCount}`,
  );
  on('skarab:consumer:rebalance', ({ groupId, change, partitions }) => `${groupId} ${change} ${partitions.length}`);
  on('skarab:consumer:records', ({ firstOffset, lastOffset }) => `${firstOffset}-${lastOffset}`);
  on('skarab:consumer:commit', ({ offsets, error }) => `${offsets[0]?.offset} ${error}`);

  await broker.createTopic({ topic: 'measured' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, clientId: 'shop' });
  await using producer = kafka.producer();
  // This broker exports no metrics of clients.
  await assert.rejects(producer.clientInstanceId(), /the brokers accept no metrics/);
  for (const value of ['a', 'b']) producer.write({ topic: 'measured', value });
  await producer.flush();
  const written = producer.metrics();
  assert.equal(metricOf(written, 'producer.record.send.total'), 2);
  assert.equal(metricOf(written, 'producer.record.error.total'), 0);
  assert.ok(metricOf(written, 'producer.request.latency.max')! > 0);
  assert.deepEqual(written.find(({ name }) => name.endsWith('node.request.latency.avg'))?.type, 'gauge');

  const consumer = kafka.consumer({ groupId: 'measurers', topics: 'measured', autoOffsetReset: 'earliest' });
  for await (const batch of consumer.batches()) if (batch.lastOffset === 1) break;
  await consumer.commit([{ topic: 'measured', partition: 0, offset: 2 }]);
  const read = consumer.metrics();
  assert.equal(metricOf(read, 'consumer.fetch.manager.records.consumed.total'), 2);
  assert.equal(metricOf(read, 'consumer.coordinator.assigned.partitions'), 1);
  assert.ok(metricOf(read, 'consumer.coordinator.commit.latency.max')! > 0);

  await consumer.close();
  for (const [name, listener] of listeners) unsubscribe(name, listener);
  assert.deepEqual(events, [
    'skarab:producer:batch shop measured 0 2',
    'skarab:consumer:rebalance measurers assigned 1',
    'skarab:consumer:records 0-1',
    'skarab:consumer:commit 2 undefined',
    'skarab:consumer:rebalance measurers revoked 1',
  ]);
});

testOnBoth('a trace leads from the producer to the handler', async (broker, t) => {
  const exporter = new InMemorySpanExporter();
  api.trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
  api.context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  api.propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  t.after(() => {
    api.trace.disable();
    api.context.disable();
    api.propagation.disable();
  });

  await broker.createTopic({ topic: 'traced' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, tracing: openTelemetry(api) });
  await using producer = kafka.producer();
  // The context of the record that caused this one must not stay.
  await producer.send({ topic: 'traced', key: 'k', value: 'first', headers: { traceparent: 'old', kind: 'x' } });
  producer.write({ topic: 'traced', value: 'second' });
  await producer.flush();

  const stop = new AbortController();
  const options = { groupId: 'tracers', topics: 'traced', autoOffsetReset: 'earliest', value: text } as const;
  await using consumer = kafka.consumer({ ...options, signal: stop.signal });
  const active: (string | undefined)[] = [];

  const failure = consumer.forEach(async (record) => {
    await Promise.resolve();
    active.push(api.trace.getActiveSpan()?.spanContext().traceId);
    assert.equal(record.headers.filter(({ key }) => key === 'traceparent').length, 1);
    if (record.value === 'second') throw new TypeError('out of stock');
  });
  await assert.rejects(failure, /out of stock/);

  const spans = exporter.getFinishedSpans();
  const find = (name: string, offset?: number) =>
    spans.find(
      (span) => span.name === name && (offset === undefined || span.attributes['messaging.kafka.offset'] === offset),
    )!;

  const [send, create, receive] = [find('send traced'), find('create traced'), find('receive traced')];
  const [first, second] = [find('process traced', 0), find('process traced', 1)];
  assert.deepEqual(send.attributes, {
    'messaging.system': 'kafka',
    'messaging.operation.name': 'send',
    'messaging.operation.type': 'send',
    'messaging.destination.name': 'traced',
    'messaging.kafka.message.key': 'k',
    'messaging.destination.partition.id': '0',
    'messaging.kafka.offset': 0,
  });

  assert.equal(first.parentSpanContext?.spanId, send.spanContext().spanId);
  assert.equal(second.parentSpanContext?.spanId, create.spanContext().spanId);
  assert.deepEqual(
    active,
    [send, create].map((span) => span.spanContext().traceId),
  );
  assert.deepEqual(
    receive.links.map(({ context }) => context.spanId),
    [send, create].map((span) => span.spanContext().spanId),
  );
  assert.equal(receive.attributes['messaging.consumer.group.name'], 'tracers');
  assert.deepEqual([second.status.code, second.attributes['error.type']], [api.SpanStatusCode.ERROR, 'TypeError']);
});
