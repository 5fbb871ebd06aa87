import { emptyAssignment, inOrder, type PartitionAssignor } from './partition-assignor.ts';

/**
 * Gives each member a consecutive range of each topic's partitions. Topics with the same partition count and
 * subscribers are divided in the same way.
 * Source: org.apache.kafka.clients.consumer.RangeAssignor.
 */
export const assignRanges: PartitionAssignor = (counts, members) => {
  const assignment = emptyAssignment(members);
  for (const topic of new Set(members.flatMap((member) => member.topics))) {
    const subscribed = inOrder(members.filter(({ topics }) => topics.includes(topic)));
    const count = counts.get(topic) ?? 0;
    let next = 0;
    for (const [i, { memberId }] of subscribed.entries()) {
      const size = Math.floor(count / subscribed.length) + (i < count % subscribed.length ? 1 : 0);
      for (const end = next + size; next < end; next++) assignment.get(memberId)!.push({ topic, partition: next });
    }
  }
  return assignment;
};
