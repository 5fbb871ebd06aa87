/** Waits for a streams application by watching the offsets of its group, whichever library it uses. */
import type { Admin, TopicPartition } from '@skarab/client';
import { until } from '../eventually.ts';

/** Returns the partitions of the inputs, and of the internal topics that the application reads. */
async function partitionsOf(admin: Admin, applicationId: string, inputs: readonly string[]): Promise<TopicPartition[]> {
  const isInternal = (topic: string): boolean =>
    topic.startsWith(`${applicationId}-`) && /-(repartition|topic)$/.test(topic);
  const names = (await admin.listTopics())
    .map(({ name }) => name)
    .filter((topic) => isInternal(topic) || inputs.includes(topic));
  const topics = await admin.describeTopics(names);
  return topics.flatMap(({ name: topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
}

/**
 * Resolves once the group has committed all its input. The ends are read after the offsets, so they include what those
 * commits have written.
 */
export async function untilDrained(
  admin: Admin,
  applicationId: string,
  inputs: readonly string[],
  timeoutMs = 240_000,
): Promise<void> {
  const partitions = await partitionsOf(admin, applicationId, inputs);
  let behind: TopicPartition[] = [];

  const isDrained = async (): Promise<boolean> => {
    const committed = (await admin.listGroupOffsets({ groupId: applicationId })).offsets;
    const ends = await admin.listOffsets(partitions);
    behind = ends.filter(({ topic, partition, offset }) => {
      const found = committed.find((one) => one.topic === topic && one.partition === partition)?.offset ?? 0;
      // Kafka Streams does not always commit past the transaction marker at the end of an internal topic.
      return found < offset - (inputs.includes(topic) ? 0 : 1);
    });
    return behind.length === 0;
  };

  await until(isDrained, { what: () => `${applicationId} to reach ${JSON.stringify(behind)}`, timeoutMs });
}
