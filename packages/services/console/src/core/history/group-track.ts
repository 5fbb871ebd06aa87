/** What the console remembers about a group from one sample to the next. */
import { partitionName } from '@skarab/base';
import type { Unknown } from '../reading.ts';
import { continues, type PositionTrack } from './position-track.ts';

/** Two samples that are further apart do not show that one rebalance has lasted all the time. */
const MAX_GAP_MS = 120_000;

/** A partition with records, in a topic of a group that has neither an offset nor a member there. */
export interface UntrackedPartition extends Place {
  readonly endOffset: number;
  /** The number of offsets in the log. */
  readonly length: number;
}

/** One measurement of a group. */
export interface GroupSample {
  readonly groupId: string;
  readonly state: string;
  /** It rises when a member joins or leaves. Classic groups do not report it. */
  readonly epoch?: number | undefined;
  readonly timeMs: number;
  readonly positions: readonly PositionTrack[];
  /** The topics in which a stable group has offsets, but which none of its members reads. */
  readonly abandoned?: readonly string[] | undefined;
  /** Whether the group is stable and has members, but none of them has a partition. */
  readonly isUnassigned?: boolean | undefined;
  readonly untracked?: readonly UntrackedPartition[] | undefined;
  /** Why `positions` may be incomplete. */
  readonly gap: Unknown | undefined;
}

export interface GroupTrack extends GroupSample {
  /** The latest track of each partition. It has more than `positions` while some cannot be measured. */
  readonly remembered: readonly PositionTrack[];
  /** The number of offsets that the group has moved forward since the first sample. */
  readonly consumed: number;
  /** When the group was last seen with a member or with progress. */
  readonly activeMs: number | undefined;
  /** Whether the console has ever seen a sign of a member. */
  readonly hadMember: boolean;
  /** When the group was last seen with progress. */
  readonly movedMs: number | undefined;
  readonly rebalancingSinceMs: number | undefined;
}

export const hasMembers = (state: string): boolean => !/^(empty|dead)$/i.test(state);
export const isRebalancing = (state: string): boolean => /rebalance|assigning|reconciling|ready/i.test(state);

type Place = Pick<PositionTrack, 'topic' | 'partition'>;

/**
 * Returns a function that finds a partition's remembered track. Samples list the partitions in the same order, so it
 * rarely needs an index.
 */
export function finderOf(group: GroupTrack | undefined): (place: Place) => PositionTrack | undefined {
  let cursor = 0;
  let index = undefined as Map<string, PositionTrack> | undefined;
  return (place) => {
    if (group === undefined) return undefined;
    const next = group.remembered[cursor++];
    if (next?.partition === place.partition && next.topic === place.topic) return next;
    index ??= new Map(group.remembered.map((track) => [partitionName(track), track]));
    return index.get(partitionName(place));
  };
}

const merged = (older: readonly PositionTrack[], newer: readonly PositionTrack[]): PositionTrack[] => [
  ...new Map([...older, ...newer].map((track) => [partitionName(track), track])).values(),
];

export function advanceGroup(before: GroupTrack | undefined, sample: GroupSample): GroupTrack {
  const { groupId, state, epoch = before?.epoch, timeMs, positions, abandoned, untracked, isUnassigned, gap } = sample;
  const earlier = finderOf(before);
  let moved = 0;
  for (const position of positions) {
    const last = earlier(position);
    if (last?.committed !== undefined && continues(last, position))
      moved += Math.max(0, (position.committed ?? 0) - last.committed);
  }

  // A consumer that keeps crashing may be a member only between the samples.
  const hadMember = hasMembers(state) || epoch !== (before?.epoch ?? epoch);
  const isRecent = before !== undefined && timeMs - before.timeMs <= MAX_GAP_MS;
  return {
    groupId,
    state,
    epoch,
    timeMs,
    positions,
    abandoned,
    untracked,
    isUnassigned,
    gap,
    remembered: gap === undefined ? positions : merged(before?.remembered ?? [], positions),
    consumed: (before?.consumed ?? 0) + moved,
    activeMs: hadMember || moved > 0 ? timeMs : before?.activeMs,
    hadMember: hadMember || before?.hadMember === true,
    movedMs: moved > 0 ? timeMs : before?.movedMs,
    rebalancingSinceMs: isRebalancing(state)
      ? ((isRecent ? before.rebalancingSinceMs : undefined) ?? timeMs)
      : undefined,
  };
}

/** Returns undefined if the lag of any partition is unknown. */
export const lagOf = ({ gap, positions }: GroupSample): number | undefined =>
  gap === undefined ? positions.reduce((sum, { lag }) => sum + lag, 0) : undefined;
