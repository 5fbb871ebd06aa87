/** The share consumer against a real broker in this process. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Kafka, text } from '@skarab/client';
import { FAST_GROUPS, Scene, shareCases, take } from '@skarab/client/testing';
import { startBroker, startCluster, type TestBroker } from '@skarab/testing';
import { testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { configureGroup } from '../../../../tests/harness/client-tests/groups.ts';
import { until } from '../../../../tests/harness/eventually.ts';

let broker: TestBroker;
let scene: Scene;
before(async () => {
  broker = await startBroker({ config: FAST_GROUPS });
  scene = new Scene(new Kafka({ bootstrapServers: broker.bootstrapServers }));
});
after(() => broker.close());

for (const [name, run] of Object.entries(shareCases)) test(name, () => run(scene));

testWithFaults('a missing permission comes out of the loop, and the next loop continues', async (broker) => {
  const scene = new Scene(new Kafka({ bootstrapServers: broker.bootstrapServers }));
  const codes = ['TOPIC_AUTHORIZATION_FAILED', 'GROUP_AUTHORIZATION_FAILED'] as const;
  for (const code of codes) await configureGroup(broker, code, { 'share.auto.offset.reset': 'earliest' });
  await scene.write('secret', 1, [{ value: 'a' }]);
  for (const code of codes) {
    broker.faults.fail('ShareFetch', code, { clientId: code, when: ({ topics }) => topics.length > 0 });
    await using consumer = scene.kafka.shareConsumer({ groupId: code, clientId: code, topics: 'secret', value: text });
    await assert.rejects(take(consumer, 1), { code });
    assert.deepEqual(await take(consumer, 1), ['a']);
  }
});

test('closes the session with a broker that leads none of its partitions, and opens a new one later', async () => {
  const config = {
    ...FAST_GROUPS,
    'group.share.min.heartbeat.interval.ms': 100,
    'group.share.heartbeat.interval.ms': 100,
    'broker.session.timeout.ms': 60_000,
  };
  await using cluster = await startCluster({ brokers: 2, config });
  const scene = new Scene(new Kafka({ bootstrapServers: cluster.bootstrapServers }));
  await using admin = scene.kafka.admin();
  await admin.alterConfigs({ type: 'GROUP', name: 'moving', set: { 'share.auto.offset.reset': 'earliest' } });
  await admin.createTopics({ name: 'moving', assignment: [[1]] });
  let closedCount = 0;
  cluster.faults.delay('ShareAcknowledge', 0, {
    when: ({ shareSessionEpoch }) => shareSessionEpoch === -1 && ++closedCount < 0,
  });

  await using producer = scene.kafka.producer();
  await using consumer = scene.kafka.shareConsumer({ groupId: 'moving', topics: 'moving', value: text });
  for (const [moves, leader] of [1, 2, 1].entries()) {
    await admin.alterPartitionReassignments({ topic: 'moving', partition: 0, replicas: [leader] });
    await until(async () => (await admin.listPartitionReassignments()).length === 0);
    await producer.send({ topic: 'moving', value: `v${moves}` });
    const [record] = await consumer.acquire();
    assert.deepEqual([record?.value, await consumer.settle(record!, 'accept')], [`v${moves}`, true]);
    await until(() => closedCount >= moves);
  }
});

testWithFaults('renew says whether the broker has extended the lock', async (broker) => {
  const scene = new Scene(new Kafka({ bootstrapServers: broker.bootstrapServers }));
  await configureGroup(broker, 'renewing', { 'share.auto.offset.reset': 'earliest' });
  await scene.write('slow', 1, [{ value: 'a' }, { value: 'b' }]);
  await using consumer = scene.kafka.shareConsumer({ groupId: 'renewing', topics: 'slow', value: text });
  const [first] = await consumer.acquire();
  assert.deepEqual([await consumer.renew(first!), await consumer.renew(first!)], [true, true]);
  assert.deepEqual([await consumer.settle(first!, 'accept'), await consumer.renew(first!)], [true, false]);

  const [second] = await consumer.acquire();
  broker.faults.fail('ShareAcknowledge', 'SHARE_SESSION_NOT_FOUND', { when: ({ isRenewAck }) => isRenewAck });
  assert.equal(await consumer.renew(second!), false);
});
