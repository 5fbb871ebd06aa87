/**
 * Dashboards and alert rules have data, both our own and those made for JVM Kafka: a real Prometheus scrapes a node and
 * evaluates their expressions.
 */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { Admin, Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { simulateDelay } from '../../harness/delays.ts';
import { until } from '../../harness/eventually.ts';
import { startBrokerProcess } from '../../harness/kafka-jvm/broker.ts';
import { freePort } from '../../harness/ports.ts';
import { requireThirdParty, scratchDirectory, skarab } from '../harness.ts';
import { Prometheus } from './prometheus.ts';

/** By which dashboards tell clusters and nodes apart. */
const TARGET_LABELS = {
  namespace: 'kafka',
  strimzi_io_cluster: 'test',
  kubernetes_pod_name: 'test-1',
  env: 'dev',
  cluster_name: 'test',
};

/** Produces and consumes a little, over a quota and with errors, until `signal` aborts. */
async function load(t: TestContext, bootstrapServers: string, signal: AbortSignal): Promise<void> {
  const base = { bootstrapBrokers: [bootstrapServers], clientId: 'load', timeout: 30_000, retries: 10 };
  const admin = new Admin(base);
  const producer = new Producer({ ...base, serializers: stringSerializers });
  const consumer = new Consumer({ ...base, groupId: 'readers', deserializers: stringDeserializers });
  t.after(() => Promise.all([admin.close(), producer.close(), consumer.close(true)]));
  const configs = [{ name: 'remote.storage.enable', value: 'true' }];
  await admin.createTopics({ topics: ['orders'], partitions: 2, replicas: 1, configs });

  await admin.alterClientQuotas({
    entries: [
      {
        entities: [{ entityType: 'client-id', entityName: 'load' }],
        ops: [
          { key: 'producer_byte_rate', value: 1000, remove: false },
          { key: 'consumer_byte_rate', value: 100_000, remove: false },
          { key: 'request_percentage', value: 50, remove: false },
        ],
      },
    ],
  });

  const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest', autocommit: 100 });
  stream.on('data', () => {});
  while (!signal.aborted) {
    await producer.send({ messages: [{ topic: 'orders', key: 'k', value: 'v'.repeat(100) }] });
    await admin.metadata({ topics: ['missing'], autocreateTopics: false }).catch(() => {});
    await simulateDelay(100);
  }
}

/** Returns the expressions of public dashboards and alert rules, and of our dashboard. */
async function expressions(): Promise<string[]> {
  const listed = await readFile(new URL('expressions.txt', import.meta.url), 'utf8');
  const dashboard = await readFile(new URL('../../../docs/monitoring/dashboard.json', import.meta.url), 'utf8');
  const own = [...dashboard.matchAll(/"expr": (".*")/g)].map(([, text]) => JSON.parse(text!) as string);
  assert.ok(own.length > 30);
  return [
    ...listed.split('\n').filter((line) => line !== '' && !line.startsWith('#')),
    ...own.map((text) => text.replace(/\$(cluster|instance)/g, '.*').replaceAll('$__rate_interval', '5m')),
  ];
}

test('expressions of public dashboards, of alert rules and of our dashboard have data', async (t) => {
  const software = await requireThirdParty(t, 'prometheus');
  if (software === undefined) return;
  const address = `127.0.0.1:${await freePort()}`;
  const properties = { 'rsm.config.url': `file://${await scratchDirectory(t)}` };
  const broker = await startBrokerProcess(skarab, { properties, env: { SKARAB_METRICS_ADDR: address } });
  t.after(() => broker.stop());
  const prometheus = await Prometheus.start(t, address, TARGET_LABELS);
  const running = new AbortController();
  const loaded = load(t, broker.bootstrapServers, running.signal);

  let missing = await expressions();
  const haveData = async (): Promise<boolean> => {
    const results = await Promise.all(missing.map((expression) => prometheus.query(expression)));
    missing = missing.filter((_, i) => results[i]!.length === 0);
    return missing.length === 0;
  };
  const what = (): string => `data of these expressions:\n${missing.join('\n')}`;
  await Promise.all([loaded, until(haveData, { what }).finally(() => running.abort())]);
});
