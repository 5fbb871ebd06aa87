/** The cluster fixture for the test cases in this directory. */
import {
  type ConsumerOptions,
  type ConsumerRecord,
  type Kafka,
  type ProducerRecord,
  type ShareRecord,
  text,
} from '../index.ts';

/** Broker settings for tests. They make group members learn of changes quickly, and they allow short record locks. */
export const FAST_GROUPS = {
  'group.consumer.assignment.interval.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '50',
  'group.consumer.heartbeat.interval.ms': '50',
  'group.share.assignment.interval.ms': '0',
  'group.share.min.record.lock.duration.ms': '1000',
};

type Message = Omit<ProducerRecord<string, unknown>, 'topic'>;

export class Scene {
  readonly kafka: Kafka;

  constructor(kafka: Kafka) {
    this.kafka = kafka;
  }

  /** Creates a topic with these records. Values are written as text or JSON. */
  readonly write = async (topic: string, partitions: number, messages: readonly Message[]): Promise<void> => {
    await using admin = this.kafka.admin();
    await admin.createTopics({ name: topic, partitions });
    const serialize = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
    await using producer = this.kafka.producer<string, unknown>({ value: { serialize } });
    await Promise.all(messages.map((message) => producer.send({ ...message, topic })));
  };

  /** Returns the first `count` values of a single-partition topic. */
  readonly read = async (topic: string, count: number): Promise<(string | null)[]> => {
    await using consumer = this.kafka.consumer({ value: text });
    consumer.assign([{ topic, partition: 0, offset: 0 }]);
    return await take(consumer, count);
  };

  /** Creates a topic with the strings 0, 1, 2 … and returns the options of a group that reads it from the start. */
  readonly filled = async (topic: string, partitions: number, count: number) => {
    const messages = Array.from({ length: count }, (_, i) => ({
      key: `k${i % 10}`,
      value: String(i),
      partition: i % partitions,
    }));
    await this.write(topic, partitions, messages);
    return { groupId: topic, topics: topic, autoOffsetReset: 'earliest', value: text } satisfies ConsumerOptions<
      Buffer,
      string
    >;
  };
}

/** A test that passes on every broker. */
export type Case = (scene: Scene) => Promise<void>;

export async function take<Key, Value>(
  records: AsyncIterable<ConsumerRecord<Key, Value> | ShareRecord<Key, Value>>,
  count: number,
): Promise<(Value | null)[]> {
  const values: (Value | null)[] = [];
  for await (const { value } of records) if (values.push(value) === count) break;
  return values;
}
