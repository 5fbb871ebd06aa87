/**
 * Drives @confluentinc/kafka-javascript, which is based on librdkafka and installed outside the workspace. It
 * implements the kafkajs API.
 */
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import type { Consumer, Kafka, Producer } from 'kafkajs';
import type { OpenDriver } from '../client-driver.ts';
import { confluentDirectory } from '../confluent-installation.ts';
import { kafkajsDriver } from './kafkajs-driver.ts';

interface ConfluentKafka extends Omit<Kafka, 'producer' | 'consumer'> {
  producer(config: object): Producer;
  consumer(config: object): Consumer;
}

const { KafkaJS } = createRequire(`${confluentDirectory}/`)('@confluentinc/kafka-javascript') as {
  readonly KafkaJS: { readonly Kafka: new (config: object) => ConfluentKafka };
};

export const open: OpenDriver = ({ address, topic, compression }) => {
  const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: [address], logLevel: 0 } });
  const producer = kafka.producer({ 'compression.type': compression });
  const consumer = kafka.consumer({ kafkaJS: { groupId: randomUUID(), fromBeginning: true } });
  return kafkajsDriver(producer, consumer, { topic }, { topic });
};
