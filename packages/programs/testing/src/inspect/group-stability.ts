/**
 * Waits until a group has finished its rebalance and its consumers have begun to fetch.
 *
 * A consumer without a committed offset may start at the end of a partition. It looks up that position only after it
 * has received its assignment, so it would miss any message that a test produces earlier.
 */
import { systemClock } from '@skarab/base';
import { describeGroup, describeMissingGroup, type Group, readGroups } from './group.ts';
import type { LocalBrokers } from './local-brokers.ts';
import { type WaitOptions, waitFor } from './waiting.ts';

/** The options of `untilGroupStable()`. */
export interface GroupStableOptions extends WaitOptions {
  /** Also waits until the group has exactly this number of members. */
  readonly members?: number;
}

/** How long to wait for fetches once the group is stable. Consumers that are busy or paused may never fetch. */
const MAX_FETCH_DELAY_MS = 500;

export async function untilGroupStable(
  brokers: LocalBrokers,
  groupId: string,
  { members, ...options }: GroupStableOptions,
): Promise<void> {
  let groups: ReadonlyMap<string, Group> = new Map();
  let stableSinceMs: number | undefined;
  const fetches = new ObservedFetches(brokers);

  const attempt = async (): Promise<true | undefined> => {
    groups = await readGroups(brokers);
    const group = groups.get(groupId);
    if (group?.state !== 'Stable' || group.members.length !== (members ?? group.members.length)) {
      stableSinceMs = undefined;
      fetches.clear();
      return undefined;
    }
    stableSinceMs ??= systemClock.monotonicMs();
    const isFetching = fetches.include(group, groups);
    return isFetching || systemClock.monotonicMs() - stableSinceMs >= MAX_FETCH_DELAY_MS ? true : undefined;
  };

  await waitFor(attempt, options, (within) => {
    const group = groups.get(groupId);
    const goal = `group '${groupId}' is not stable${members === undefined ? '' : ` with ${members} members`} ${within}`;
    return `${goal}: ${group === undefined ? describeMissingGroup(groups, groupId) : describeGroup(group)}`;
  });
}

/** Remembers the partitions in which consumers have waited for new messages. */
export class ObservedFetches {
  readonly #brokers: LocalBrokers;
  readonly #partitions = new Set<string>();

  constructor(brokers: LocalBrokers) {
    this.#brokers = brokers;
  }

  /**
   * Returns whether the group's consumers have fetched from all their partitions. A Fetch request does not name a
   * group. So if N groups have a partition assigned, N consumers must have fetched from it.
   */
  include(group: Group, groups: ReadonlyMap<string, Group>): boolean {
    const replicas = [...this.#brokers.servers().values()].map((server) => server.replicas);
    const partitions = assignedPartitions(group);
    for (const { topic, partition } of partitions) {
      const groupCount = [...groups.values()].filter((other) => isAssigned(other, topic, partition)).length;
      const waiting = replicas.map((replica) => replica.get(topic, partition)?.watchers.consumerCount ?? 0);
      if (waiting.reduce((sum, count) => sum + count, 0) >= groupCount) this.#partitions.add(`${topic}-${partition}`);
    }
    return partitions.every(({ topic, partition }) => this.#partitions.has(`${topic}-${partition}`));
  }

  clear(): void {
    this.#partitions.clear();
  }
}

function assignedPartitions({ members }: Group): { readonly topic: string; readonly partition: number }[] {
  const assigned = members.flatMap((member) => member.assigned);
  return assigned.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}

function isAssigned(group: Group, topic: string, partition: number): boolean {
  return assignedPartitions(group).some((assigned) => assigned.topic === topic && assigned.partition === partition);
}
