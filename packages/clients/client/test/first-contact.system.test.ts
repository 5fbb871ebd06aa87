/**
 * What applications are told if their clients cannot reach the cluster, and that a later outage does not end their
 * loops.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { type Clock, systemClock } from '@skarab/base';
import { Kafka, type KafkaOptions, text } from '@skarab/client';
import { take } from '@skarab/client/testing';
import { boundAddress } from '../../../../tests/harness/client-tests/any-broker.ts';
import { lasting } from '../../../../tests/harness/client-tests/any-faults.ts';
import { limitMs, testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';

const FAST = { requestTimeoutMs: limitMs(200), defaultApiTimeoutMs: limitMs(500) };

const SPEED = 60_000 / limitMs(600);
/** Share consumers wait a minute. */
const fastClock: Clock = {
  ...systemClock,
  monotonicMs: () => systemClock.monotonicMs() * SPEED,
  after: (delayMs, callback) => systemClock.after(delayMs / SPEED, callback),
};

/** Returns the messages of a producer, a consumer in a group, one without, a share consumer and an admin client. */
async function messagesOf(options: KafkaOptions): Promise<string[]> {
  const kafka = new Kafka({ ...options, requestTimeoutMs: FAST.requestTimeoutMs });
  await using producer = kafka.producer({ maxBlockMs: limitMs(500), deliveryTimeoutMs: limitMs(500) });
  await using member = kafka.consumer({ groupId: 'g', topics: 't', ...FAST });
  await using reader = kafka.consumer(FAST);
  reader.assign([{ topic: 't', partition: 0 }]);
  await using worker = new Kafka({ ...options, clock: fastClock }).shareConsumer({ groupId: 's', topics: 't' });
  await using admin = kafka.admin({ defaultApiTimeoutMs: limitMs(500) });
  const calls = [
    producer.send({ topic: 't', value: 'v' }),
    take(member, 1),
    take(reader, 1),
    ...(options.tls === undefined ? [] : [take(worker, 1)]),
    admin.describeTopics('t'),
  ];
  const settled = await Promise.allSettled(calls);
  return settled.map((one) => (one.status === 'rejected' ? String(one.reason) : 'no error'));
}

test('every client says that nothing listens at an address', async () => {
  for (const message of await messagesOf({ bootstrapServers: '127.0.0.1:1' }))
    assert.match(message, /127.0.0.1:1: .*ECONNREFUSED.* \(nothing listens at this address: check/);
});

/** No name resolves, except `known`, which refuses connections. */
const withoutDns: KafkaOptions['dialer'] = {
  dial({ host }, events) {
    const cause = Object.assign(new Error('ENOTFOUND'), { syscall: host === 'known' ? 'connect' : 'getaddrinfo' });
    queueMicrotask(() => events.onClosed(cause.message, host === 'known', false, cause));
    return { write() {}, close() {} };
  },
};

test('every client gives up after bootstrap.resolve.timeout.ms if no name resolves', async () => {
  const hour = 3_600_000;
  const properties = { 'bootstrap.servers': 'a:1,b:1', 'bootstrap.resolve.timeout.ms': 200 };
  const kafka = Kafka.fromProperties(properties, { dialer: withoutDns });
  await using producer = kafka.producer({ maxBlockMs: hour, deliveryTimeoutMs: hour });
  await using member = kafka.consumer({ groupId: 'g', topics: 't', defaultApiTimeoutMs: hour });
  await using worker = kafka.shareConsumer({ groupId: 's', topics: 't' });
  await using admin = kafka.admin({ defaultApiTimeoutMs: hour });
  const calls = [producer.send({ topic: 't', value: 'v' }), take(member, 1), take(worker, 1), admin.listTopics()];
  await Promise.all(calls.map((call) => assert.rejects(call, { code: 'BOOTSTRAP_UNRESOLVED', retriable: false })));
});

test('a call keeps retrying before bootstrap.resolve.timeout.ms, without it, and if one name resolves', async () => {
  const cases = [
    ['a:1', 3_600_000],
    ['a:1', undefined],
    ['a:1,known:1', 0],
  ] as const;
  for (const [bootstrapServers, bootstrapResolveTimeoutMs] of cases) {
    await using admin = new Kafka({ bootstrapServers, bootstrapResolveTimeoutMs, dialer: withoutDns }).admin();
    await assert.rejects(admin.listTopics({ timeoutMs: 200 }), { retriable: true });
  }
});

testOnBoth('every client says that a port may not use TLS', async (broker) => {
  for (const message of await messagesOf({ bootstrapServers: broker.bootstrapServers, tls: true }))
    assert.match(message, /the listener may not use TLS/);
});

testOnBoth('every client names an advertised address that cannot be reached', async (broker) => {
  await broker.createTopic({ topic: 't' });
  for (const message of (await messagesOf({ bootstrapServers: boundAddress(broker, 'UNREACHABLE') })).slice(0, -1))
    assert.match(message, /broker 1 cannot be reached at the address that it advertises.*: 127.0.0.9/);
});

testOnBoth(
  'a bootstrap server that accepts connections but never responds does not keep clients from the others',
  async (broker) => {
    await broker.createTopic({ topic: 'second-server' });
    const silent = createServer().listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const { port } = silent.address() as AddressInfo;
    const bootstrapServers = `127.0.0.1:${port},${broker.bootstrapServers}`;
    await using producer = new Kafka({ bootstrapServers, requestTimeoutMs: limitMs(200) }).producer({
      deliveryTimeoutMs: limitMs(2000),
    });
    assert.equal((await producer.send({ topic: 'second-server', value: 'v' })).offset, 0);
    silent.close();
  },
);

testWithFaults('an outage does not end the loop of a consumer that has reached the cluster', async (broker) => {
  await broker.createTopic({ topic: 'outlasted' });
  await broker.produce('outlasted', 'x');
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  broker.faults.fail('OffsetFetch', 'COORDINATOR_LOAD_IN_PROGRESS', lasting(limitMs(300) + 800));
  const options = { groupId: 'outlasted', topics: 'outlasted', autoOffsetReset: 'earliest', value: text } as const;
  await using consumer = kafka.consumer({ ...options, defaultApiTimeoutMs: limitMs(300) });
  assert.deepEqual(await take(consumer, 1), ['x']);
});
