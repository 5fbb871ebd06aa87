/** Handlers that never wait, or that stop or move their consumer. */
import assert from 'node:assert/strict';
import type { Consumer } from 'kafkajs';
import type { AnyBroker } from '../../../../tests/harness/client-tests/any-broker.ts';
import { testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { openLibrary, ours } from './libraries.ts';

/** Returns a consumer of a new topic with the messages a, b and c. */
async function consumerOf(broker: AnyBroker, topic: string): Promise<Consumer> {
  await broker.createTopic({ topic, partitions: 1 });
  await broker.produce(topic, ['a', 'b', 'c']);
  const consumer = openLibrary(ours, broker).consumer({ groupId: topic });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  return consumer;
}

testOnBoth('handlers that never wait leave turns of the event loop for heartbeats', async (broker) => {
  for (const form of ['eachMessage', 'heartbeat', 'unresolved']) {
    const consumer = await consumerOf(broker, `busy-${form}`);
    const events: string[] = [];
    const enough = Promise.withResolvers<void>();
    let count = 0;

    const work = async (): Promise<void> => {
      events.push('work');
      setImmediate(() => events.push('turn'));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 25);
      if (++count === 3) enough.resolve();
    };

    const eachBatch = async ({ heartbeat }: { heartbeat(): Promise<void> }): Promise<void> => {
      for (let i = 0; i < 3; i++) await work().then(heartbeat);
    };

    if (form === 'eachMessage') await consumer.run({ eachMessage: work });
    else if (form === 'heartbeat') await consumer.run({ eachBatch });
    else await consumer.run({ eachBatch: work, eachBatchAutoResolve: false });

    await enough.promise;
    await consumer.disconnect();
    assert.doesNotMatch(events.join(), /work,work/, form);
  }
});

testOnBoth('no message of the old position follows a seek to the end', async (broker) => {
  const topic = 'skipped';
  const consumer = await consumerOf(broker, topic);
  const values: string[] = [];
  await consumer.run({
    eachMessage: async ({ message, partition }) => {
      if (values.push(String(message.value)) === 1) consumer.seek({ topic, partition, offset: '-1' });
    },
  });
  await broker.untilConsumed(topic);
  await consumer.disconnect();
  assert.deepEqual(values, ['a']);
});

testOnBoth('a consumer that is stopped before it has begun to run does not run', async (broker) => {
  const consumer = await consumerOf(broker, 'stopped');
  let joins = 0;
  consumer.on(consumer.events.GROUP_JOIN, () => joins++);
  await Promise.all([consumer.run({ eachMessage: async () => {} }), consumer.stop()]);
  assert.equal(joins, 0);
  await Promise.all([
    consumer.run({ eachMessage: async () => {} }),
    consumer.stop(),
    consumer.run({ eachMessage: async () => {} }),
  ]);
  await broker.untilConsumed('stopped');
  await consumer.disconnect();
  assert.equal(joins, 1);
});
