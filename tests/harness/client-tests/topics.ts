/** Functions that change topics, and resolve only once the broker has applied the change. */
import assert from 'node:assert/strict';
import { Kafka } from '@skarab/client';
import { eventually } from '../eventually.ts';
import type { AnyBroker } from './any-broker.ts';

export async function hasTopic({ bootstrapServers }: AnyBroker, topic: string): Promise<boolean> {
  await using admin = new Kafka({ bootstrapServers }).admin();
  return (await admin.listTopics()).some(({ name }) => name === topic);
}

export async function deleteTopic({ bootstrapServers }: AnyBroker, topic: string): Promise<void> {
  await using admin = new Kafka({ bootstrapServers }).admin();
  const { topicId } = await admin.describeTopics(topic);
  await admin.deleteTopics(topic);
  // A consumer may create a topic of this name again at once.
  await eventually(async () => assert.ok(!(await admin.listTopics()).some((one) => one.topicId === topicId)));
}

/** Resolves once the topic has this number of partitions, and their leader responds. */
export async function untilPartitions(
  { bootstrapServers }: Pick<AnyBroker, 'bootstrapServers'>,
  topic: string,
  count: number,
): Promise<void> {
  await using admin = new Kafka({ bootstrapServers }).admin();
  await eventually(async () => assert.equal((await admin.describeTopics(topic)).partitions.length, count));
  await admin.listOffsets(Array.from({ length: count }, (_, partition) => ({ topic, partition })));
}
