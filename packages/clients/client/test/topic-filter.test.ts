/** Subscriptions by a function, which the client applies with both group protocols. */
import assert from 'node:assert/strict';
import { Kafka } from '@skarab/client';
import { testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';

for (const groupProtocol of ['classic', 'consumer'] as const) {
  testOnBoth(`a filter selects existing and new topics with the protocol ${groupProtocol}`, async (broker) => {
    const [first, second, other] = ['first', 'second', 'other'].map((name) => `${groupProtocol}-${name}`) as [
      string,
      string,
      string,
    ];
    const fill = async (topic: string): Promise<void> => {
      await broker.createTopic({ topic });
      await broker.produce(topic, 'v');
    };
    await fill(other);
    await fill(first);
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, metadataMaxAgeMs: 50 });
    const topics = (topic: string): boolean => topic === first || topic === second;
    await using consumer = kafka.consumer({ groupId: first, groupProtocol, topics, autoOffsetReset: 'earliest' });

    for await (const { topic } of consumer) {
      if (topic === second) break;
      assert.equal(topic, first);
      await broker.createTopic({ topic: second });
      await broker.produce(second, 'v');
    }
  });

  testOnBoth(`the error of a filter reaches the application with the protocol ${groupProtocol}`, async (broker) => {
    await broker.createTopic({ topic: `${groupProtocol}-any` });
    const topics = (): boolean => assert.fail('a broken filter');
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    await using consumer = kafka.consumer({ groupId: `${groupProtocol}-broken`, groupProtocol, topics });
    await assert.rejects(consumer[Symbol.asyncIterator]().next(), /cannot select the topics.*a broken filter/);
  });
}
