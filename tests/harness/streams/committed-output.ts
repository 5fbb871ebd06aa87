import { type Deserializer, type Kafka, text } from '@skarab/client';
import { until } from '../eventually.ts';

/**
 * Returns the committed records of a topic, in their order within each partition. It waits for transactions that are
 * open.
 */
export async function committedOutput<Value>(
  kafka: Kafka,
  topic: string,
  value: Deserializer<Value>,
): Promise<[key: string, value: Value | null][]> {
  await using admin = kafka.admin();
  await using consumer = kafka.consumer({
    key: text,
    value,
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: 20,
  });
  const { partitions } = await admin.describeTopics(topic);
  const ends = await admin.listOffsets(partitions.map(({ partition }) => ({ topic, partition })));
  const records: [string, Value | null][] = [];
  consumer.assign(ends.map(({ partition }) => ({ topic, partition })));

  const reading = consumer.forEach((record) => void records.push([record.key!, record.value]));
  for (const { partition, offset } of ends)
    await until(() => (consumer.positions().find((one) => one.partition === partition)?.offset ?? 0) >= offset);
  await consumer.close();
  await reading;
  return records;
}
