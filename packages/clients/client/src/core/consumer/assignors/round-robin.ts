import { emptyAssignment, inOrder, type PartitionAssignor, subscribedPartitions } from './partition-assignor.ts';

/**
 * Deals the partitions of all topics to the members one at a time, in rotation.
 * Source: org.apache.kafka.clients.consumer.RoundRobinAssignor.
 */
export const assignRoundRobin: PartitionAssignor = (counts, members) => {
  const assignment = emptyAssignment(members);
  const ordered = inOrder(members);
  let next = 0;
  for (const partition of subscribedPartitions(counts, members)) {
    while (!ordered[next]!.topics.includes(partition.topic)) next = (next + 1) % ordered.length;
    assignment.get(ordered[next]!.memberId)!.push(partition);
    next = (next + 1) % ordered.length;
  }
  return assignment;
};
