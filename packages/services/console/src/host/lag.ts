/** Measures the lag of groups, in offsets and in time. Whatever cannot be measured becomes the group's `gap`. */
import { mapSliced } from '@skarab/base';
import type { GroupListing, TopicDescription, TopicPartition } from '@skarab/client';
import { nameOf } from '@skarab/client/internal';
import { advanceGroup, finderOf, type GroupTrack, hasMembers, isRebalancing } from '../core/history/group-track.ts';
import { advance, ageOf, type Position, type PositionTrack } from '../core/history/position-track.ts';
import { ifKnown, type Reading, type Readings, Unknown } from '../core/reading.ts';
import type { ClusterView } from './cluster-view.ts';
import { type Commit, type Description, isConsuming, readCommits, readDescriptions } from './groups.ts';
import { readEnds, readOffsets, readTopics } from './readings.ts';
import { lookUpHeads } from './record-ages.ts';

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
  described = listed.filter((group) => isConsuming(group) && hasMembers(group.state)),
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
  const places = new Map<string, Place>([...unowned, ...commits].map((one) => [nameOf(one), one]));
  for (const { memberId: owner, partitions } of ifKnown(group.description)?.members ?? [])
    for (const one of partitions) places.set(nameOf(one), { ...one, ...places.get(nameOf(one)), owner });
  return [...places.values()];
}

/** Returns null for a partition that does not exist. */
function positionAt(place: Place, { topics, ends, timeMs }: Logs, starts: Readings<number>): Reading<Position> | null {
  const { topic, partition, offset: committed, lag: reportedLag, owner } = place;
  const description = topics(topic);
  if (description instanceof Unknown) return description.isDeleted ? null : description;
  // A task of a streams group has no input from a topic that has fewer partitions than the other ones.
  if (committed === undefined && partition >= description.partitions.length) return null;

  const name = nameOf(place);
  const [endOffset, offset] = [ends(name), committed ?? starts(name)];
  if (endOffset instanceof Unknown) return endOffset;
  if (offset instanceof Unknown) return offset;
  if (committed !== undefined && committed > endOffset)
    return new Unknown(`its offset ${committed} lies beyond the end of ${name}, so the log may have lost records`);
  return { topic, partition, topicId: description.topicId, committed, offset, endOffset, reportedLag, owner, timeMs };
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
  const uncommitted = places
    .flat()
    .filter((one) => one.offset === undefined && !(logs.ends(nameOf(one)) instanceof Unknown));
  const starts = await readOffsets(view, uncommitted, 'earliest');

  const drafts = await mapSliced(clock, groups, ({ listing, commits, description }, index) => {
    const readings = places[index]!.flatMap((place) => positionAt(place, logs, starts) ?? []);
    const earlier = finderOf(before.get(listing.groupId));
    const tracks = readings.flatMap((one) => (one instanceof Unknown ? [] : advance(earlier(one), one)));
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
    const last = before.get(groupId);
    const earlier = finderOf(last);
    const positions = tracks.map((one) => (heads.has(one) ? advance(earlier(one), one, heads.get(one)) : one));
    return advanceGroup(last, { groupId, state, timeMs: logs.timeMs, positions, abandoned, gap });
  });
}
