/** Measures the lag of groups, in offsets and in time. Whatever cannot be measured becomes the group's `gap`. */
import { mapSliced, partitionName } from '@skarab/base';
import type { GroupListing, TopicDescription, TopicPartition } from '@skarab/client';
import { advanceGroup, finderOf, type GroupTrack, hasMembers, isRebalancing } from '../core/history/group-track.ts';
import { advance, ageOf, type Position, type PositionTrack } from '../core/history/position-track.ts';
import { BEYOND_END, ifKnown, type Reading, type Readings, Unknown } from '../core/reading.ts';
import type { ClusterView } from './cluster-view.ts';
import {
  type Commit,
  type Description,
  isConsuming,
  kindOf,
  readCommits,
  readDescriptions,
  readStartsAtEnd,
} from './groups.ts';
import { readEnds, readOffsets, readTopics } from './readings.ts';
import { lookUpHeads } from './record-ages.ts';
import { readUntracked } from './untracked.ts';

export interface GroupFacts {
  readonly listing: GroupListing;
  readonly commits: Reading<readonly Commit[]>;
  /** Null if the group was not described. */
  readonly description: Reading<Description> | null;
}

/** The topics of the groups, with end offsets that were read after the commits. */
export interface Logs {
  readonly topics: Readings<TopicDescription>;
  readonly ends: Readings<number>;
  readonly timeMs: number;
}

type Place = TopicPartition & Partial<Commit> & { readonly owner?: string | undefined };

/** Reads the commits of all `listed` groups, and the members of the `described` ones. */
export async function readGroups(
  view: ClusterView,
  listed: readonly GroupListing[],
  described: readonly GroupListing[],
): Promise<GroupFacts[]> {
  const [commits, descriptions] = await Promise.all([readCommits(view, listed), readDescriptions(view, described)]);
  const wanted = new Set(described);
  return listed.map((listing) => ({
    listing,
    commits: commits(listing),
    description: wanted.has(listing) ? descriptions(listing.groupId) : null,
  }));
}

const assignedTo = ({ description }: GroupFacts): TopicPartition[] =>
  ifKnown(description)?.members.flatMap(({ partitions }) => partitions) ?? [];

export const placesIn = (group: GroupFacts): readonly TopicPartition[] =>
  group.description === null
    ? (ifKnown(group.commits) ?? [])
    : [...(ifKnown(group.commits) ?? []), ...assignedTo(group)];

export const topicsOf = (group: GroupFacts): string[] => [...new Set(placesIn(group).map(({ topic }) => topic))];

function abandonedBy(group: GroupFacts): string[] | undefined {
  if (ifKnown(group.description)?.state !== 'Stable') return undefined;
  const read = new Set(assignedTo(group).map(({ topic }) => topic));
  return read.size === 0 ? undefined : topicsOf(group).filter((topic) => !read.has(topic));
}

const isUnassigned = (group: GroupFacts): boolean =>
  isConsuming(group.listing) && ifKnown(group.description)?.state === 'Stable' && assignedTo(group).length === 0;

export async function readLogs(view: ClusterView, groups: readonly GroupFacts[]): Promise<Logs> {
  const names = [...new Set(groups.flatMap(topicsOf))];
  const topics = await readTopics(view, names);
  const ends = await readEnds(
    view,
    names.flatMap((name) => ifKnown(topics(name)) ?? []),
  );
  return { topics, ends, timeMs: view.clock.nowMs() };
}

/** Returns the partitions in which the group has a commit, and those that it should be reading without one. */
function placesOf(group: GroupFacts, { topics }: Logs): readonly Place[] {
  const { commits, listing } = group;
  if (commits instanceof Unknown) return [];
  if (!hasMembers(listing.state)) return commits;

  // During a rebalance, partitions have no owner.
  const unowned = (isRebalancing(listing.state) ? topicsOf(group) : []).flatMap(
    (topic) => ifKnown(topics(topic))?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
  );
  const places = new Map<string, Place>([...unowned, ...commits].map((one) => [partitionName(one), one]));
  for (const { memberId: owner, partitions } of ifKnown(group.description)?.members ?? [])
    for (const one of partitions) places.set(partitionName(one), { ...one, ...places.get(partitionName(one)), owner });
  return [...places.values()];
}

/** Returns the places from which to tell what a group has overlooked, or none if that cannot be told. */
function trackedBy(group: GroupFacts, places: readonly Place[]): readonly Place[] {
  const { listing, description } = group;
  if (kindOf(listing) === 'share' || (hasMembers(listing.state) && !ifKnown(description))) return [];
  const abandoned = abandonedBy(group);
  return abandoned?.length ? places.filter(({ topic }) => !abandoned.includes(topic)) : places;
}

/** Returns null for a partition that does not exist. */
function positionAt(place: Place, { topics, ends, timeMs }: Logs, starts: Readings<number>): Reading<Position> | null {
  const { topic, partition, offset: committed, lag: reportedLag, owner } = place;
  const description = topics(topic);
  if (description instanceof Unknown) return description.isDeleted ? null : description;
  // A task of a streams group has no input from a topic that has fewer partitions than the other ones.
  if (committed === undefined && partition >= description.partitions.length) return null;

  const name = partitionName(place);
  const endOffset = ends(name);
  const start = starts(name);
  const offset = committed === undefined ? start : Math.max(committed, ifKnown(start) ?? 0);
  if (endOffset instanceof Unknown) return endOffset;
  if (offset instanceof Unknown) return offset;
  if (committed !== undefined && committed > endOffset)
    return new Unknown(
      `its offset ${committed} lies beyond the end of ${name}, so the log may have lost records`,
      BEYOND_END,
    );
  return { topic, partition, topicId: description.topicId, committed, offset, endOffset, reportedLag, owner, timeMs };
}

/**
 * Reads the log start offsets of the partitions in which a group has unread records or no commit. Resolves with a
 * function that takes the group's index.
 */
async function readStarts(
  view: ClusterView,
  groups: readonly GroupFacts[],
  places: readonly (readonly Place[])[],
  { ends }: Logs,
): Promise<(index: number) => Readings<number>> {
  const unread = new Map<string, Place>();
  for (const place of places.flat())
    if ((place.offset ?? -1) < (ifKnown(ends(partitionName(place))) ?? -1)) unread.set(partitionName(place), place);
  const starts = await readOffsets(view, [...unread.values()], 'earliest');

  // Kafka Streams deletes records right after its commit. So only a commit that is read after the start proves a loss.
  const isOvertaken = (place: Place): boolean =>
    place.offset !== undefined && place.offset < (ifKnown(starts(partitionName(place))) ?? 0);
  const suspects = new Set(groups.filter((_, index) => places[index]!.some(isOvertaken)).map(({ listing }) => listing));
  const commitsOf = await readCommits(view, [...suspects]);
  return (index) => {
    const { listing } = groups[index]!;
    if (!suspects.has(listing)) return starts;
    const passed = new Set(
      ifKnown(commitsOf(listing))
        ?.filter((one) => !isOvertaken(one))
        .map(partitionName),
    );
    return (name) => (passed.has(name) ? 0 : starts(name));
  };
}

/** A group that starts at the end has no lag in the records that were there when the console first saw it. */
function fromEnd(position: Position, before: Position | undefined): Position {
  if (position.committed !== undefined) return position;
  const isSeen = before?.topicId === position.topicId;
  const offset = isSeen ? Math.min(before.offset, position.endOffset) : position.endOffset;
  return { ...position, offset: Math.max(position.offset, offset) };
}

/**
 * Continues the groups' tracks from `before`. `isThorough` also looks up the age of a lag that the history already
 * shows to be harmless.
 */
export async function trackGroups(
  view: ClusterView,
  before: ReadonlyMap<string, GroupTrack>,
  groups: readonly GroupFacts[],
  logs: Logs,
  isThorough: boolean,
): Promise<GroupTrack[]> {
  const { clock, history } = view;
  const places = groups.map((group) => placesOf(group, logs));
  const uncommitted = groups.filter((_, index) => places[index]!.some(({ offset }) => offset === undefined));
  const tracked = groups.map((group, index) => trackedBy(group, places[index]!));
  const [startsOf, untracked, startsAtEnd] = await Promise.all([
    readStarts(view, groups, places, logs),
    readUntracked(view, tracked, logs.topics, logs.ends),
    readStartsAtEnd(
      view,
      uncommitted.map(({ listing }) => listing),
    ),
  ]);

  const drafts = await mapSliced(clock, groups, ({ listing, commits, description }, index) => {
    const starts = startsOf(index);
    const readings = places[index]!.flatMap((place) => positionAt(place, logs, starts) ?? []);
    const earlier = finderOf(before.get(listing.groupId));
    const tracks = readings.flatMap((one) => {
      if (one instanceof Unknown) return [];
      const last = earlier(one);
      const position = startsAtEnd(listing) ? fromEnd(one, last) : one;
      return advance(last, hasMembers(listing.state) ? position : { ...position, isEmpty: true });
    });
    const gap = [commits, isConsuming(listing) && description, ...readings].find((one) => one instanceof Unknown);
    return { listing, tracks, gap };
  });

  const needsLookup = (track: PositionTrack): boolean =>
    track.lag > 0 && !track.head.isFetched && (isThorough || ageOf(track).maxMs > history.warningMs);
  const heads = await lookUpHeads(
    view,
    drafts.map(({ tracks }) => tracks.filter(needsLookup)),
  );

  return mapSliced(clock, drafts, ({ listing: { groupId, state }, tracks, gap }, index) => {
    const abandoned = abandonedBy(groups[index]!);
    const epoch = ifKnown(groups[index]!.description)?.epoch ?? undefined;
    const last = before.get(groupId);
    const earlier = finderOf(last);
    const positions = tracks.map((one) => (heads.has(one) ? advance(earlier(one), one, heads.get(one)) : one));
    return advanceGroup(last, {
      groupId,
      state,
      epoch,
      timeMs: logs.timeMs,
      positions,
      abandoned,
      untracked: untracked[index],
      isUnassigned: isUnassigned(groups[index]!),
      gap,
    });
  });
}
