/** Drives kafkajs. */
import { randomUUID } from 'node:crypto';
import { CompressionTypes, Kafka, logLevel } from 'kafkajs';
import type { OpenDriver } from '../client-driver.ts';

const types = {
  none: CompressionTypes.None,
  gzip: CompressionTypes.GZIP,
  snappy: CompressionTypes.Snappy,
  lz4: CompressionTypes.LZ4,
  zstd: CompressionTypes.ZSTD,
};

export const open: OpenDriver = ({ address, topic, compression: name }) => {
  const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: randomUUID() });
  const compression = types[name];
  let connection: Promise<void> | undefined;
  const connected = (): Promise<void> => {
    connection ??= producer.connect();
    return connection;
  };
  const subscribed = async (): Promise<void> => {
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
  };
  return {
    async send(value) {
      await connected();
      await producer.send({ topic, compression, messages: [{ value }] });
    },
    async sendAll(values) {
      await connected();
      await producer.send({ topic, compression, messages: values.map((value) => ({ value })) });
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
};
