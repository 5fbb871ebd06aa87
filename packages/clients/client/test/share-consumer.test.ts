/** The share consumer against a real broker in this process. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Kafka, text } from '@skarab/client';
import { FAST_GROUPS, Scene, shareCases, take } from '@skarab/client/testing';
import { startBroker, type TestBroker } from '@skarab/testing';
import { testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { configureGroup } from '../../../../tests/harness/client-tests/groups.ts';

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
