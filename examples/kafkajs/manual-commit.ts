/** Commits after every fifth message, once the result is safe. */
import type { Kafka } from '@skarab/kafkajs';

export async function commitEveryFifth(kafka: Kafka, topic: string): Promise<string[]> {
  const committed: string[] = [];
  const finished = Promise.withResolvers<void>();
  const consumer = kafka.consumer({ groupId: `${topic}-manual` });
  consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) => {
    committed.push(String(payload.topics[0]?.partitions[0]?.offset));
    if (committed.length === 2) finished.resolve();
  });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let count = 0;
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ partition, message }) => {
      // The offset to commit is that of the next message.
      const offset = String(Number(message.offset) + 1);
      if (++count % 5 === 0) await consumer.commitOffsets([{ topic, partition, offset }]);
    },
  });
  await finished.promise;
  await consumer.disconnect();
  return committed;
}
