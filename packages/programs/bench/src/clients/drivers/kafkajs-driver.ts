/** The driver code that is shared by all libraries that implement the kafkajs API. */
import type { Consumer, ConsumerSubscribeTopic, Producer, ProducerRecord } from 'kafkajs';
import type { ClientDriver } from '../client-driver.ts';

export function kafkajsDriver(
  producer: Producer,
  consumer: Consumer,
  record: Omit<ProducerRecord, 'messages'>,
  subscription: ConsumerSubscribeTopic,
): ClientDriver {
  let connection: Promise<void> | undefined;
  const connected = (): Promise<void> => {
    connection ??= producer.connect();
    return connection;
  };

  const subscribed = async (): Promise<void> => {
    await consumer.connect();
    await consumer.subscribe(subscription);
  };

  return {
    async send(value) {
      await connected();
      await producer.send({ ...record, messages: [{ value }] });
    },
    async sendAll(values) {
      await connected();
      await producer.send({ ...record, messages: values.map((value) => ({ value })) });
    },
    async readRecords(onValue) {
      await subscribed();
      await consumer.run({ eachMessage: async ({ message }) => onValue(message.value!) });
    },
    async readBatches(onValue) {
      await subscribed();
      await consumer.run({
        eachBatch: async ({ batch }) => {
          for (const { value } of batch.messages) onValue(value!);
        },
      });
    },
    close: () => Promise.all([producer.disconnect(), consumer.disconnect()]),
  };
}
