/** A test can break the network of single clients. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Producer as PlatformaticProducer, stringSerializers } from '@platformatic/kafka';
import { startBroker, startCluster, type TestBroker, type TestCluster } from '@skarab/testing';
import { Kafka, logLevel, type Producer } from 'kafkajs';
import { quietPeriod } from '../../../../tests/harness/delays.ts';

async function producerOf({ bootstrapServers }: TestBroker | TestCluster, clientId: string): Promise<Producer> {
  const kafka = new Kafka({
    clientId,
    brokers: bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
    requestTimeout: 500,
    retry: { retries: 0 },
  });
  const producer = kafka.producer();
  await producer.connect();
  return producer;
}

async function send(producer: Producer, value = 'one'): Promise<void> {
  await producer.send({ topic: 'orders', messages: [{ value }] });
}

async function elapsedMs(action: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await action();
  return performance.now() - startMs;
}

test('closes the connections of one client until the fault is healed', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const [billing, shop] = [await producerOf(broker, 'billing'), await producerOf(broker, 'shop')];
  await Promise.all([send(billing), send(shop)]);
  const cut = broker.network.cut({ clientId: 'billing' });
  await assert.rejects(send(billing));
  await assert.rejects(producerOf(broker, 'billing'), /Closed connection/);
  await send(shop);
  cut.heal();
  await billing.connect();
  await send(billing);
  await Promise.all([billing.disconnect(), shop.disconnect()]);
});

test('delivers the bytes of a silent connection after the fault', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const producer = new PlatformaticProducer({
    clientId: 'billing',
    bootstrapBrokers: [broker.bootstrapServers],
    serializers: stringSerializers,
  });
  const sendOne = () => producer.send({ messages: [{ topic: 'orders', value: 'one' }] });
  await sendOne();
  const silence = broker.network.silence({ clientId: 'billing' });
  const sent = sendOne();
  const outcome = await Promise.race([sent, quietPeriod(100).then(() => 'nothing')]);
  assert.equal(outcome, 'nothing');
  silence.heal();
  assert.equal((await sent).offsets?.[0]?.offset, 1n);
  await producer.close();
});

test('delays and slows down connections while a fault is in scope', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const producer = await producerOf(broker, 'billing');
  await send(producer);
  {
    using _latency = broker.network.delay(100);
    assert.ok((await elapsedMs(() => send(producer))) >= 199);
  }
  {
    using _limit = broker.network.limit(100_000, { clientId: 'billing' });
    assert.ok((await elapsedMs(() => send(producer, 'x'.repeat(10_000)))) >= 99);
  }
  {
    using _endless = broker.network.delay(3_600_000);
  }
  await send(producer);
  await producer.disconnect();
});

test('a broker stops while its clients are silent', async () => {
  const broker = await startBroker({ topics: ['orders'] });
  const producer = await producerOf(broker, 'billing');
  broker.network.silence();
  await assert.rejects(send(producer));
  await producer.disconnect();
  await broker.close();
});

test('cuts clients from one broker of a cluster, which still replicates', async () => {
  await using cluster = await startCluster({ brokers: 2, topics: ['orders'] });
  const producer = await producerOf(cluster, 'billing');
  await send(producer);
  const { leader } = cluster.partitionState('orders', 0);
  cluster.network.cut({ brokerId: leader });
  await assert.rejects(send(producer));
  await quietPeriod(2000);
  assert.equal(cluster.partitionState('orders', 0).isr.length, 2);
  cluster.heal();
  await producer.connect();
  await send(producer);
  await producer.disconnect();
});
