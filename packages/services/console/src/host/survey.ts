/**
 * Samples the offsets of all topics and groups, and adds them to the user's history. The number of requests hardly
 * grows with the number of topics and groups.
 */
import { mapSliced, partitionName } from '@skarab/base';
import type { GroupListing, TopicDescription } from '@skarab/client';
import type { Judgement } from '../core/history/group-status.ts';
import { type GroupTrack, hasMembers } from '../core/history/group-track.ts';
import type { TopicSample } from '../core/history/offset-history.ts';
import { ownerOf } from '../core/internal-topics.ts';
import { sumOf } from '../core/paging.ts';
import { ifKnown, type Reading, type Unknown } from '../core/reading.ts';
import type { ClusterView } from './cluster-view.ts';
import { readAll } from './console-error.ts';
import { isConsuming, kindOf } from './groups.ts';
import { type GroupFacts, type Logs, placesIn, readGroups, trackGroups } from './lag.ts';
import { readEnds, readTopics } from './readings.ts';

/** So many groups that have unread records, but no members, are described. Their epochs reveal short-lived members. */
const MAX_EMPTY_GROUPS = 1000;

export interface AllTopics {
  readonly described: readonly TopicDescription[];
  /** The topics that are listed, but could not be described. */
  readonly undescribed: ReadonlyMap<string, Unknown>;
  /** Returns undefined for a topic that is not listed. */
  find(name: string): Reading<TopicDescription> | undefined;
}

export interface Survey {
  readonly topics: readonly TopicSample[];
  readonly groups: readonly { readonly group: GroupTrack; readonly judgement: Judgement }[];
  readonly timeMs: number;
}

export function allTopics(view: ClusterView): Promise<AllTopics> {
  return view.cached('all topics', async () => {
    const { results, failures } = await readAll(view.admin.describeAllTopics());
    const described = new Map(results.map((topic) => [topic.name, topic]));
    return { described: results, undescribed: failures, find: (name) => described.get(name) ?? failures.get(name) };
  });
}

export function allGroups(view: ClusterView): Promise<readonly GroupFacts[]> {
  return view.cached('all groups', async () => {
    const listed = await view.groupList();
    const running = listed.filter((group) => isConsuming(group) && hasMembers(group.state));
    const isWaiting = ({ groupId }: GroupListing) =>
      view.history.groups.get(groupId)?.positions.some(({ lag }) => lag > 0);
    const empty = listed.filter((group) => kindOf(group) !== 'classic' && !hasMembers(group.state) && isWaiting(group));
    return readGroups(view, listed, [...running, ...empty.slice(0, MAX_EMPTY_GROUPS)]);
  });
}

/**
 * Reads the end offsets of all partitions, after the groups' commits. A failure to list the groups does not stop it.
 */
export function allLogs(view: ClusterView) {
  return view.cached('all logs', async () => {
    const groups = allGroups(view);
    const [all, facts] = await Promise.all([allTopics(view), groups.catch(() => [])]);

    // A topic of a group is missing from the list if it is new, deleted, or hidden by ACLs.
    const unlisted = facts
      .flatMap(placesIn)
      .map(({ topic }) => topic)
      .filter((name) => !all.find(name));
    const further = await readTopics(view, unlisted);
    const ends = await readEnds(view, [
      ...all.described,
      ...[...new Set(unlisted)].flatMap((name) => ifKnown(further(name)) ?? []),
    ]);
    const logs: Logs = { topics: (name) => all.find(name) ?? further(name), ends, timeMs: view.clock.nowMs() };
    const topics = all.described.map((topic): TopicSample => {
      const { name, topicId, partitions } = topic;
      const appended = sumOf(
        partitions.map(({ partition }) => ifKnown(ends(partitionName({ topic: name, partition })))),
      );
      return { name, topicId, appended, isInternal: ownerOf(topic) !== undefined };
    });
    return { all, topics, groups, logs };
  });
}

export function survey(view: ClusterView): Promise<Survey> {
  return view.cached('survey', async () => {
    const { history } = view;
    const before = history.groups;
    const { topics, groups: facts, logs } = await allLogs(view);

    let groups: GroupTrack[] | undefined;
    try {
      groups = await trackGroups(view, before, await facts, logs, false);
    } finally {
      // A change clears the cache, so another survey may have overlapped this one.
      if (history.groups === before) history.add(logs.timeMs, topics, groups);
    }
    const judged = await mapSliced(view.clock, groups, (group) => ({ group, judgement: history.judge(group) }));
    return { topics, groups: judged, timeMs: logs.timeMs };
  });
}
