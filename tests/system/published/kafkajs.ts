/**
 * Programs that expect kafkajs get `@skarab/kafkajs` under that name: NestJS with its own assigner, the client of a
 * schema registry, and the tracing libraries of OpenTelemetry, Datadog and New Relic.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgram } from '../../interop/harness.ts';
import { createProject, select, type Tarballs } from './packed-packages.ts';

const DEPENDENCIES: Tarballs = {
  '@kafkajs/confluent-schema-registry': '4.1.0',
  '@nestjs/common': '11.2.14',
  '@nestjs/core': '11.2.14',
  '@nestjs/microservices': '11.2.12',
  '@opentelemetry/api': '1.9.0',
  '@opentelemetry/instrumentation': '0.223.3',
  '@opentelemetry/instrumentation-kafkajs': '0.32.0',
  '@opentelemetry/sdk-trace-base': '2.12.2',
  'reflect-metadata': '0.2.2',
  rxjs: '7.8.2',
};

/** A service and its client send a request and a reply through topics, and both are traced. */
const NEST = `
  require('reflect-metadata');
  const { registerInstrumentations } = require('@opentelemetry/instrumentation');
  const { KafkaJsInstrumentation } = require('@opentelemetry/instrumentation-kafkajs');
  const { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } = require('@opentelemetry/sdk-trace-base');
  const exporter = new InMemorySpanExporter();
  const tracerProvider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  registerInstrumentations({ tracerProvider, instrumentations: [new KafkaJsInstrumentation()] });
  const { Controller, Module } = require('@nestjs/common');
  const { NestFactory } = require('@nestjs/core');
  const { ClientKafka, MessagePattern, Payload, Transport } = require('@nestjs/microservices');
  const { startBroker } = require('@skarab/testing');
  const { firstValueFrom } = require('rxjs');

  class Sums {
    sum(numbers) {
      return numbers.reduce((a, b) => a + b, 0);
    }
  }
  Controller()(Sums);
  MessagePattern('sum')(Sums.prototype, 'sum', Object.getOwnPropertyDescriptor(Sums.prototype, 'sum'));
  Payload()(Sums.prototype, 'sum', 0);
  class App {}
  Module({ controllers: [Sums] })(App);

  async function main() {
    const broker = await startBroker({ topics: ['sum', 'sum.reply'] });
    const options = { client: { brokers: [broker.bootstrapServers] }, consumer: { groupId: 'sums' } };
    const server = await NestFactory.createMicroservice(App, { transport: Transport.KAFKA, options, logger: ['error'] });
    await server.listen();
    const client = new ClientKafka(options);
    client.subscribeToResponseOf('sum');
    await client.connect();
    const sum = await firstValueFrom(client.send('sum', [1, 2, 3]));
    await client.close();
    await server.close();
    await broker.close();
    console.log(JSON.stringify([sum, exporter.getFinishedSpans().map(({ name }) => name)]));
  }
  main();`;

const REGISTRY = `
  const { createServer } = require('node:http');
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
  const { Kafka, logLevel } = require('kafkajs');
  const { startBroker } = require('@skarab/testing');
  const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'amount', type: 'int' }] });

  async function main() {
    const server = createServer((_request, response) => {
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ schema }));
    });
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    const registry = new SchemaRegistry({ host: 'http://127.0.0.1:' + server.address().port });
    const broker = await startBroker({ topics: ['orders'] });
    const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.ERROR });
    const producer = kafka.producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: await registry.encode(1, { amount: 3 }) }] });
    await producer.disconnect();
    const consumer = kafka.consumer({ groupId: 'orders' });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const order = await new Promise((resolve) => {
      consumer.run({ eachMessage: async ({ message }) => resolve(await registry.decode(message.value)) });
    });
    await consumer.disconnect();
    await broker.close();
    server.close();
    server.closeAllConnections();
    console.log(JSON.stringify(order));
  }
  main();`;

/** Sends a message in `traced`, receives it, and returns its headers. */
const ROUND_TRIP = `
  const { Kafka, logLevel } = require('kafkajs');
  const { startBroker } = require('@skarab/testing');
  async function roundTrip(traced) {
    const broker = await startBroker({ topics: ['orders'] });
    const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.ERROR });
    const producer = kafka.producer();
    await producer.connect();
    await traced(() => producer.send({ topic: 'orders', messages: [{ value: 'x' }] }));
    await producer.disconnect();
    const consumer = kafka.consumer({ groupId: 'orders' });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const headers = await new Promise((resolve) => {
      consumer.run({ eachMessage: async ({ message }) => resolve(message.headers) });
    });
    await consumer.disconnect();
    await broker.close();
    return headers;
  }`;

/** The spans arrive at an agent over HTTP. */
const DATADOG = `
  const { createServer } = require('node:http');
  let spans = '';
  const agent = createServer((request, response) => {
    request.setEncoding('latin1').on('data', (chunk) => { spans += chunk; }).on('end', () => response.end('{}'));
  });
  agent.listen(0, '127.0.0.1', async () => {
    const url = 'http://127.0.0.1:' + agent.address().port;
    require('dd-trace').init({ url, flushInterval: 20, startupLogs: false });
    ${ROUND_TRIP}
    const headers = await roundTrip((send) => send());
    const names = ['kafka.produce', 'kafka.consume'];
    while (!names.every((name) => spans.includes(name))) await new Promise((resolve) => setTimeout(resolve, 20));
    console.log(JSON.stringify(['x-datadog-trace-id' in headers, names]));
    process.exit();
  });`;

const NEW_RELIC = `
  Object.assign(process.env, {
    NEW_RELIC_APP_NAME: 'orders',
    NEW_RELIC_LOG_ENABLED: 'false',
    NEW_RELIC_FEATURE_FLAG_KAFKAJS_INSTRUMENTATION: 'true',
    // Needs no connection to New Relic.
    NEW_RELIC_SERVERLESS_MODE_ENABLED: 'true',
  });
  const newrelic = require('newrelic');
  ${ROUND_TRIP}
  const segments = [];
  const collect = (trace, { id }) => {
    for (const child of trace.getChildren(id)) {
      if (child.name.includes('Kafka')) segments.push(child.name);
      collect(trace, child);
    }
  };
  newrelic.agent.on('transactionFinished', ({ trace }) => collect(trace, trace.root));
  roundTrip((send) => newrelic.startBackgroundTransaction('job', send)).then(() => {
    console.log(JSON.stringify(segments));
    process.exit();
  });`;

const FILES = `
  const { KafkaJSError } = require('kafkajs/src/errors');
  import('kafkajs').then(({ Kafka, KafkaJSProtocolError }) => {
    console.log(JSON.stringify([Kafka === require('kafkajs/src'), KafkaJSProtocolError.prototype instanceof KafkaJSError]));
  });`;

const TRACERS = { 'dd-trace': '5.138.0', newrelic: '13.20.0' };

/** What each program prints. */
const EXPECTED: Readonly<Record<string, unknown>> = {
  'nest.cjs': ['6', ['send sum', 'process sum', 'send sum.reply', 'process sum.reply']],
  'registry.cjs': { amount: 3 },
  'files.cjs': [true, true],
  'datadog.cjs': [true, ['kafka.produce', 'kafka.consume']],
  'new-relic.cjs': [
    'MessageBroker/Kafka/Topic/Produce/Named/orders',
    'OtherTransaction/Message/Kafka/Topic/Consume/Named/orders',
  ],
};

export async function testKafkajs(t: TestContext, tarballs: Tarballs): Promise<void> {
  await t.test('programs that expect kafkajs work with the adapter under that name', async (t) => {
    const tracers = await createProject(t, TRACERS, { '.npmrc': 'omit=optional' });
    const own = { kafkajs: tarballs['@skarab/kafkajs']!, ...select(tarballs, '@skarab/testing') };
    const files = {
      'nest.cjs': NEST,
      'registry.cjs': REGISTRY,
      'files.cjs': FILES,
      'datadog.cjs': DATADOG,
      'new-relic.cjs': NEW_RELIC,
    };
    const project = await createProject(t, { ...DEPENDENCIES, ...own }, files);
    const options = { timeoutMs: 60_000, env: { NODE_PATH: join(tracers, 'node_modules') } };
    for (const [file, expected] of Object.entries(EXPECTED)) {
      const { code, stdout, stderr } = await runProgram(process.execPath, [join(project, file)], options);
      assert.equal(code, 0, stderr);
      assert.deepEqual(JSON.parse(stdout.trim().split('\n').at(-1)!), expected, stderr);
    }
  });
}
