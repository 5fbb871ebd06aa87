/** Drives @platformatic/kafka. */
import { randomUUID } from 'node:crypto';
import { Consumer, Producer, stringSerializers } from '@platformatic/kafka';
import type { OpenDriver } from '../client-driver.ts';

export const open: OpenDriver = ({ address, topic, compression }) => {
  const options = { clientId: 'bench', bootstrapBrokers: [address] };
  const producer = new Producer({ ...options, compression, serializers: stringSerializers });
  const consumer = new Consumer({ ...options, groupId: randomUUID() });
  return {
    send: (value) => producer.send({ acks: -1, messages: [{ topic, value }] }),
    sendAll: (values) => producer.send({ acks: -1, messages: values.map((value) => ({ topic, value })) }),
    async readRecords(onValue) {
      const stream = await consumer.consume({ topics: [topic], mode: 'earliest' });
      for await (const { value } of stream) onValue(value);
    },
    readBatches: () => Promise.reject(new Error('it has no batches')),
    close: () => Promise.all([producer.close(), consumer.close(true)]),
  };
};
