/** Adapts JVM Kafka to `AnyKafka`. It uses clients for what @skarab/testing does inside the broker. */
import assert from 'node:assert/strict';
import { Kafka, text } from '@skarab/client';
import type { ClusterTestTopic } from '@skarab/testing';
import { eventually } from '../eventually.ts';
import type { AnyKafka, Message, Values } from './any-broker.ts';

export abstract class JvmKafka implements AnyKafka {
  abstract readonly bootstrapServers: string;
  readonly #kafka: Kafka;

  /** `directServers` bypass any proxy, so that no fault affects these methods. */
  constructor(directServers: string) {
    this.#kafka = new Kafka({ bootstrapServers: directServers });
  }

  /** Resolves once the leader of each partition responds. */
  async createTopic({ topic, partitions = 1, ...rest }: ClusterTestTopic): Promise<void> {
    await using admin = this.#kafka.admin();
    const described = await admin.ensureTopic({ name: topic, partitions, ...rest });
    assert.equal(described.partitions.length, partitions, `another test uses the topic ${topic}`);
    await this.#ends(topic);
  }

  async produce(topic: string, values: Values): Promise<void> {
    await using producer = this.#kafka.producer();
    for (const value of [values].flat()) producer.write({ topic, value });
    await producer.flush();
  }

  async messages(topic: string): Promise<Message[]> {
    const ends = await this.#ends(topic);
    const consumer = this.#kafka.consumer({ key: text, value: text, isolationLevel: 'read_committed' });
    consumer.assign(ends.map((_, partition) => ({ topic, partition, offset: 0 })));
    const messages: Message[] = [];
    const read = async (): Promise<void> => {
      for await (const batch of consumer.batches())
        for (const { partition, offset, key, value, headers } of batch) {
          const named = Object.fromEntries(headers.map((header) => [header.key, String(header.value)]));
          messages.push({ partition, offset, key, value, headers: named });
        }
    };
    const untilRead = eventually(async () => {
      const finished = consumer.positions().filter(({ partition, offset }) => offset >= ends[partition]!);
      assert.equal(finished.length, ends.length);
    });
    await Promise.all([read(), untilRead.finally(() => consumer.close())]);
    return messages;
  }

  waitForMessages(topic: string, count: number): Promise<Message[]> {
    return eventually(async () => {
      const messages = await this.messages(topic);
      assert.ok(messages.length >= count, `${topic} has ${messages.length} messages`);
      return messages;
    });
  }

  async untilGroupStable(groupId: string): Promise<void> {
    await using admin = this.#kafka.admin();
    await eventually(async () => assert.match((await admin.describeConsumerGroups(groupId)).state, /^stable$/i));
  }

  async untilConsumed(groupId: string): Promise<void> {
    await using admin = this.#kafka.admin();
    await eventually(async () => {
      const { offsets } = await admin.listGroupOffsets(groupId);
      assert.ok(offsets.length > 0, `${groupId} has committed nothing`);
      for (const { topic, partition, offset } of offsets) assert.equal(offset, (await this.#ends(topic))[partition]);
    });
  }

  /** Returns the last stable offset of each partition. */
  async #ends(topic: string): Promise<number[]> {
    await using admin = this.#kafka.admin();
    const { partitions } = await admin.describeTopics(topic);
    const queries = partitions.map((_, partition) => ({ topic, partition }));
    return (await admin.listOffsets(queries, { isolationLevel: 'read_committed' })).map(({ offset }) => offset);
  }
}
