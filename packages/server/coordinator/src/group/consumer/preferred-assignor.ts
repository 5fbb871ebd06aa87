/**
 * The assignor that most members of a group prefer.
 *
 * Source: ConsumerGroup.preferredServerAssignor, computePreferredServerAssignor.
 */
import { JavaHashMap, javaHashCode, tableSizeFor } from '@skarab/base/java';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { ConsumerMember } from './consumer-member.ts';
import { decrement, increment } from './subscription-counts.ts';

/**
 * Sorts the assignors in descending order by name. For the two existing assignors, that is the iteration order of
 * Kafka's timeline hash table.
 */
function inTableOrder(counts: Iterable<[string, number]>): [string, number][] {
  return [...counts].sort(([a], [b]) => (a > b ? -1 : 1));
}

function mostPreferred(counts: Iterable<readonly [string, number]>): string | null {
  let best: readonly [string, number] | null = null;
  for (const entry of counts) if (best === null || entry[1] > best[1]) best = entry;
  return best?.[0] ?? null;
}

/** Returns the preferred assignor according to the committed state, or null if no member prefers an assignor. */
export function committedPreferredAssignor(group: ConsumerGroup): string | null {
  return mostPreferred(inTableOrder(group.assignorCounts.committedEntries()));
}

/**
 * Returns the assignor that most members prefer once `before` is replaced by `after`, or null if no member prefers one.
 */
export function preferredAssignor(group: ConsumerGroup, before: ConsumerMember, after: ConsumerMember): string | null {
  const { size } = group.assignorCounts;
  const counts = new JavaHashMap<string, number>(
    javaHashCode,
    size === 0 ? 16 : tableSizeFor(Math.trunc(size / 0.75 + 1)),
  );
  for (const [name, count] of inTableOrder(group.assignorCounts)) counts.put(name, count);
  const computed = {
    get: (name: string) => counts.get(name),
    set: (name: string, count: number) => counts.compute(name, count),
    delete: (name: string) => counts.delete(name),
  };
  if (before.serverAssignorName !== null) decrement(computed, before.serverAssignorName);
  if (after.serverAssignorName !== null) increment(computed, after.serverAssignorName);
  return mostPreferred(counts.keys().map((name) => [name, counts.get(name)!]));
}

/** Whether the group needs another assignor once `before` is replaced by `after`, and so a new target assignment. */
export function changesAssignor(
  { assignors }: Pick<ShardDependencies, 'assignors'>,
  group: ConsumerGroup,
  before: ConsumerMember,
  after: ConsumerMember,
): boolean {
  if (before.serverAssignorName === after.serverAssignorName) return false;
  const [defaultName] = assignors.keys();
  // Both sides must break a tie in the same way. JVM Kafka's don't, and so it rebalances on every heartbeat of a group
  // in which two assignors have equally many members.
  const current = preferredAssignor(group, before, before);
  return (current ?? defaultName) !== (preferredAssignor(group, before, after) ?? defaultName);
}
