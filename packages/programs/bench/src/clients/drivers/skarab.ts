/** Drives @skarab/client, bundled as it is published. */
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import type * as SkarabClient from '@skarab/client';
import { clientModule } from '../client-bundle.ts';
import type { OpenDriver } from '../client-driver.ts';

const { Kafka } = createRequire(import.meta.url)(clientModule) as typeof SkarabClient;

export const open: OpenDriver = ({ address, topic, compression }) => {
  const kafka = new Kafka({ bootstrapServers: address });
  const producer = kafka.producer({ compression });
  const consumer = kafka.consumer({ groupId: randomUUID(), topics: topic, autoOffsetReset: 'earliest' });
  return {
    send: (value) => producer.send({ topic, value }),
    async sendAll(values) {
      for (const value of values) if (!producer.write({ topic, value })) await producer.drained();
      await producer.flush();
    },
    async readRecords(onValue) {
      for await (const { value } of consumer) onValue(value!);
    },
    async readBatches(onValue) {
      for await (const batch of consumer.batches()) for (const { value } of batch) onValue(value!);
    },
    close: () => Promise.all([producer.close(), consumer.close()]),
  };
};
