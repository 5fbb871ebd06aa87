/**
 * Finds, creates and removes the groups of replayed records.
 *
 * Compaction always keeps the last record of each key, and may keep any of the earlier records. So during replay, a
 * record may meet a different state than when it was written. For example, a group of another type may still exist
 * under the same ID, because its tombstones are gone. In such a conflict the record wins, because it is newer.
 */
import type { Timeline } from '../runtime/timeline.ts';
import type { Group } from './group.ts';
import { ModernGroup } from './modern-group.ts';
import type { ShardDependencies } from './shard-dependencies.ts';

/** The shard dependencies that change when records are replayed. */
export type ReplayDependencies = Pick<ShardDependencies, 'registry' | 'timeline' | 'topics'>;

/** A record whose key names a group; a null value is a tombstone. */
interface GroupRecordEntry {
  readonly key: { readonly groupId: string };
  readonly value: unknown;
}

/**
 * Returns the group that a record belongs to. If a group of another type has the same ID, that group is removed first.
 * Returns null if the record is a tombstone and its group is missing.
 */
export function replayedGroup<G extends Group>(
  deps: ReplayDependencies,
  GroupClass: new (groupId: string, timeline: Timeline) => G,
  { key: { groupId }, value }: GroupRecordEntry,
): G | null {
  const existing = deps.registry.get(groupId);
  if (existing instanceof GroupClass) return existing;
  if (existing !== undefined) removeGroup(deps, groupId);
  if (value === null) return null;
  const group = new GroupClass(groupId, deps.timeline);
  deps.registry.put(group);
  return group;
}

/**
 * Removes a group, including any remaining members and subscriptions. The group's offsets stay, because they have their
 * own records.
 */
export function removeGroup({ registry, topics }: ReplayDependencies, groupId: string): void {
  const group = registry.get(groupId);
  if (group instanceof ModernGroup) topics.onSubscriptionChanged(groupId, new Set(group.watchedTopics()), new Set());
  registry.delete(groupId);
}
