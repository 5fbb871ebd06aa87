/**
 * The assignor of the classic protocol's group leader, which distributes the partitions evenly.
 *
 * With cooperative members, a partition that must move is not assigned until its owner has revoked it and joined again.
 * Source: org.apache.kafka.clients.consumer.CooperativeStickyAssignor.
 */
import type { JoinGroupResponseMember } from '@skarab/protocol';
import { claimIn } from './embedded-protocol.ts';

/** Returns the partitions of each member, in the order of `members`. */
export function assign(members: readonly JoinGroupResponseMember[], partitions: number): number[][] {
  // Sort the member IDs, because the coordinator lists members in any order.
  const ids = members.map(({ memberId }) => memberId).toSorted();
  const owners = ownersOf(members);
  const isFree = (partition: number, id: string): boolean => (owners.get(partition) ?? id) === id;
  return members.map(({ memberId }) =>
    Array.from({ length: partitions }, (_, i) => i).filter(
      (partition) => ids[partition % ids.length] === memberId && isFree(partition, memberId),
    ),
  );
}

/** Returns the owner of each partition. If two members claim one, the later generation wins. */
function ownersOf(members: readonly JoinGroupResponseMember[]): Map<number, string> {
  const owners = new Map<number, string>();
  const claims = members.map(({ memberId, metadata }) => ({ memberId, ...claimIn(metadata) }));
  for (const { memberId, owned } of claims.toSorted((a, b) => a.generationId - b.generationId))
    for (const partition of owned) owners.set(partition, memberId);
  return owners;
}
