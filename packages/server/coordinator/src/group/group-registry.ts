/**
 * The groups of one shard, by ID.
 *
 * Groups are added and removed by records, and such a change is reverted if its write fails. The contents of a classic
 * group change directly in memory (see ClassicGroup).
 */
import type { Timeline } from '../runtime/timeline.ts';
import { TimelineMap } from '../runtime/timeline-map.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import type { Group } from './group.ts';

export class GroupRegistry {
  readonly #groups: TimelineMap<string, Group>;

  constructor(timeline: Timeline) {
    this.#groups = new TimelineMap(timeline);
  }

  get(groupId: string): Group | undefined {
    return this.#groups.get(groupId);
  }

  /** Returns the group from the committed state, ignoring writes that are still in progress. */
  getCommitted(groupId: string): Group | undefined {
    return this.#groups.getCommitted(groupId);
  }

  /** Returns the group if it is a classic group. */
  getClassic(groupId: string): ClassicGroup | undefined {
    const group = this.#groups.get(groupId);
    return group instanceof ClassicGroup ? group : undefined;
  }

  /**
   * Returns the group, whatever its type. If the group is missing, creates an empty classic group, which only holds the
   * offsets of clients that are not members.
   */
  getOrCreateSimple(groupId: string): Group {
    return this.get(groupId) ?? this.create(groupId, null);
  }

  /** Creates an empty classic group; `nowMs` is null if the group only holds offsets. */
  create(groupId: string, nowMs: number | null): ClassicGroup {
    const group = new ClassicGroup(groupId, nowMs);
    this.#groups.set(groupId, group);
    return group;
  }

  put(group: Group): void {
    this.#groups.set(group.groupId, group);
  }

  delete(groupId: string): void {
    this.#groups.delete(groupId);
  }

  values(): MapIterator<Group> {
    return this.#groups.values();
  }

  /** Yields the groups of the committed state, ignoring writes that are still in progress. */
  *committed(): Generator<Group> {
    for (const [, group] of this.#groups.committedEntries()) yield group;
  }
}
