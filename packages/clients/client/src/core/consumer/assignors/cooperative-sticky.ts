/**
 * The cooperative sticky assignor. It moves as few partitions as a balanced assignment allows. Each partition moves in
 * two steps: its owner first gives it up, and the next rebalance gives it to the new owner. Partitions that do not move
 * are read without a pause.
 *
 * Source: org.apache.kafka.clients.consumer.CooperativeStickyAssignor, KIP-429.
 */
import { partitionName, type TopicPartition } from '@skarab/base';
import {
  emptyAssignment,
  inOrder,
  type MemberSubscription,
  type PartitionAssignor,
  type PartitionCounts,
  subscribedPartitions,
} from './partition-assignor.ts';

interface Share {
  readonly member: MemberSubscription;
  readonly topics: ReadonlySet<string>;
  readonly partitions: Set<TopicPartition>;
}

export const assignCooperatively: PartitionAssignor = (counts, members) => {
  const partitions = subscribedPartitions(counts, members);
  const owners = ownersOf(members, counts);
  const shares: Share[] = inOrder(members).map((member) => ({
    member,
    topics: new Set(member.topics),
    partitions: new Set<TopicPartition>(),
  }));

  const byMember = new Map(shares.map((share) => [share.member.memberId, share]));
  const free: TopicPartition[] = [];
  for (const partition of partitions) {
    const owner = owners.get(partitionName(partition));
    if (owner === undefined) free.push(partition);
    else byMember.get(owner)!.partitions.add(partition);
  }

  for (const partition of free) leastLoaded(shares, partition.topic)?.partitions.add(partition);
  balance(shares);
  const assignment = emptyAssignment(members);
  for (const { member, partitions: those } of shares) {
    for (const partition of those) {
      const owner = owners.get(partitionName(partition));
      if (owner === undefined || owner === member.memberId) assignment.get(member.memberId)!.push(partition);
    }
  }

  return assignment;
};

/**
 * Returns the current owner of each partition.
 *
 * Several members may report that they own the same partition. The member with the latest generation then wins. If two
 * members have the latest generation, the partition has no owner.
 */
function ownersOf(members: readonly MemberSubscription[], counts: PartitionCounts): Map<string, string> {
  const claims = new Map<string, { readonly generation: number; readonly memberId: string | undefined }>();
  for (const { memberId, generation, topics, owned } of members) {
    for (const partition of owned) {
      if (!topics.includes(partition.topic) || partition.partition >= (counts.get(partition.topic) ?? 0)) continue;
      const name = partitionName(partition);
      const other = claims.get(name);
      if (other === undefined || other.generation < generation) claims.set(name, { generation, memberId });
      else if (other.generation === generation) claims.set(name, { generation, memberId: undefined });
    }
  }
  return new Map([...claims].flatMap(([name, { memberId }]) => (memberId === undefined ? [] : [[name, memberId]])));
}

function leastLoaded(shares: readonly Share[], topic: string): Share | undefined {
  let least: Share | undefined;
  for (const share of shares)
    if (share.topics.has(topic) && share.partitions.size < (least?.partitions.size ?? Number.POSITIVE_INFINITY))
      least = share;
  return least;
}

/** Moves partitions from the most loaded members to the least loaded, until no move makes the assignment more even. */
function balance(shares: readonly Share[]): void {
  const fromMost = (a: Share, b: Share): number => b.partitions.size - a.partitions.size;
  while (shares.toSorted(fromMost).some((share) => moveOne(share, shares)));
}

function moveOne(from: Share, shares: readonly Share[]): boolean {
  for (const topic of from.topics) {
    const to = leastLoaded(shares, topic)!;
    if (from.partitions.size - to.partitions.size < 2) continue;
    const partition = [...from.partitions].findLast((one) => one.topic === topic);
    if (partition === undefined) continue;
    from.partitions.delete(partition);
    to.partitions.add(partition);
    return true;
  }
  return false;
}
