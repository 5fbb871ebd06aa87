/** A share consumer that stops working says so. */
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type Clock, systemClock } from '@skarab/base';
import { type ClientEvents, Kafka, type ShareConsumer, type Stall } from '@skarab/client';
import type { AnyBroker } from '../../../../tests/harness/client-tests/any-broker.ts';
import { testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { configureGroup } from '../../../../tests/harness/client-tests/groups.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';

/** Creates a topic with two records, and returns the options of a share group that reads them. */
async function queue(broker: AnyBroker, name: string) {
  await configureGroup(broker, name, { 'share.auto.offset.reset': 'earliest' });
  await broker.createTopic({ topic: name });
  await broker.produce(name, ['a', 'b']);
  return { groupId: name, topics: name };
}

function stallCount(consumer: ShareConsumer, what: Stall['what']): number | undefined {
  const name = 'org.apache.kafka.consumer.stall.total';
  return consumer.metrics().find((metric) => metric.name === name && metric.attributes['what'] === what)?.value;
}

testOnBoth('says that the application works on a record for too long, or leaves records unread', async (broker, t) => {
  const events: string[] = [];
  const onEvent = (event: unknown): void => {
    const { groupId, what } = event as ClientEvents['skarab:consumer:stalled'];
    events.push(`${groupId} ${what}`);
  };

  subscribe('skarab:consumer:stalled', onEvent);
  t.after(() => unsubscribe('skarab:consumer:stalled', onEvent));
  const stalls: string[] = [];
  await using consumer = new Kafka({ bootstrapServers: broker.bootstrapServers }).shareConsumer({
    ...(await queue(broker, 'slow')),
    maxPollIntervalMs: 50,
    onStalled: ({ what }) => void stalls.push(what),
  });

  for await (const _ of consumer) {
    await until(() => stalls.length >= 1);
    assert.deepEqual([stalls, events, stallCount(consumer, 'handler')], [['handler'], ['slow handler'], 1]);
    break;
  }

  await until(() => stalls.length >= 2);
  assert.deepEqual(stalls, ['handler', 'handler']);
});

testWithFaults('says that heartbeats and fetches get no response', async (broker, t) => {
  let aheadMs = 0;
  const clock: Clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + aheadMs };
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, clientId: 'silent', clock });
  const stalls = new Set<string>();
  const onStalled = ({ what }: Stall): void => void stalls.add(what);
  const consumer = kafka.shareConsumer({ ...(await queue(broker, 'silent-queue')), fetchMaxWaitMs: 20, onStalled });

  let count = 0;
  const reading = consumer.forEach(() => void count++);
  await until(() => count >= 2);
  for (let expected = 3; expected < 10; expected++) {
    aheadMs += 10_000;
    await broker.produce('silent-queue', 'c');
    await until(() => count >= expected);
  }
  assert.ok(!stalls.has('fetch'), 'fetches had responses');

  using silence = broker.network.silence({ clientId: 'silent' });
  while (stalls.size < 2) {
    aheadMs += 10_000;
    // Without a timer that is due, only a call makes the consumer look at the clock.
    void consumer.forEach(() => {}, { concurrency: 1 });
    await simulateDelay(10, t.signal);
  }

  assert.deepEqual(stalls, new Set(['heartbeat', 'fetch']));
  assert.ok(consumer.stalls().some(({ what }) => what === 'fetch'));
  assert.equal(stallCount(consumer, 'handler'), 0);

  silence.heal();
  await consumer.close({ timeoutMs: 0 });
  await reading;
});
