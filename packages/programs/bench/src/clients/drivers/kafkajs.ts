/** Drives kafkajs. */
import { randomUUID } from 'node:crypto';
import { CompressionTypes, Kafka, logLevel } from 'kafkajs';
import type { OpenDriver } from '../client-driver.ts';
import { kafkajsDriver } from './kafkajs-driver.ts';

const types = {
  none: CompressionTypes.None,
  gzip: CompressionTypes.GZIP,
  snappy: CompressionTypes.Snappy,
  lz4: CompressionTypes.LZ4,
  zstd: CompressionTypes.ZSTD,
};

export const open: OpenDriver = ({ address, topic, compression: name }) => {
  const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: randomUUID() });
  return kafkajsDriver(kafka.producer(), consumer, { topic, compression: types[name] }, { topic, fromBeginning: true });
};
