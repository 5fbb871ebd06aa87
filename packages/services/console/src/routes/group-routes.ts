/** The routes for classic, consumer, share and streams groups: their members, lag and offset resets. */

import { partitionName } from '@skarab/base';
import type { GroupListing, OffsetSpec, TopicPartition } from '@skarab/client';
import type { Route } from '@skarab/http';
import { COUNT, integer, maybe, object, orDigits, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { Page } from '../api/common.ts';
import type { GroupDetails, GroupOffset, GroupRow, GroupTopology, ResetPreview, ResetRow } from '../api/groups.ts';
import { counted } from '../core/health/wording.ts';
import { timeLagOf } from '../core/history/group-status.ts';
import { type GroupTrack, hasMembers } from '../core/history/group-track.ts';
import type { OffsetHistory } from '../core/history/offset-history.ts';
import { ageOf } from '../core/history/position-track.ts';
import { GROUP_ORDERS } from '../core/list-orders.ts';
import { ifKnown, Unknown } from '../core/reading.ts';
import { CURSOR, parseCursor } from '../core/record-page.ts';
import { type ClusterView, onlinePartitions } from '../host/cluster-view.ts';
import { ConsoleError } from '../host/console-error.ts';
import { type Commit, kindOf, readCommits, readDescriptions } from '../host/groups.ts';
import { type GroupFacts, readGroups, readLogs, topicsOf, trackGroups } from '../host/lag.ts';
import { readShareQueue } from '../host/share-queue.ts';
import { allGroups, survey } from '../host/survey.ts';
import { readTopology } from '../host/topology.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import { listQuery, loadPage } from './lists.ts';

const RESET = {
  to: v.picklist(['earliest', 'latest', 'time', 'offset', 'shift']),
  at: v.optional(orDigits(integer(-8e15, 8e15))),
  topic: v.optional(v.string()),
  partition: v.optional(orDigits(COUNT)),
};
const ROWS = object({
  offline: maybe(v.array(v.string())),
  rows: v.array(
    object({
      topic: v.string(),
      topicId: maybe(v.string()),
      partition: COUNT,
      from: maybe(COUNT),
      clampedFrom: maybe(COUNT),
      to: COUNT,
    }),
  ),
});

/** Measures the groups now. Only the rates and the duration of a stall come from the history. */
async function measure(view: ClusterView, groups: readonly GroupListing[]) {
  const before = view.history.groups;
  const all = await readGroups(view, groups, [...groups]);
  const tracks = await trackGroups(view, before, all, await readLogs(view, all), true);

  return all.map((facts, index) => ({ row: rowOf(view, facts, tracks[index]!), facts, track: tracks[index]! }));
}

function rowOf(view: ClusterView, facts: GroupFacts, track: GroupTrack): GroupRow {
  const description = ifKnown(facts.description);
  return {
    groupId: track.groupId,
    kind: kindOf(facts.listing),
    state: description?.state ?? track.state,
    memberCount:
      description?.members.length ?? (facts.description === null && !hasMembers(track.state) ? 0 : undefined),
    topics: topicsOf(facts).sort(),
    ...view.history.statusOf(track),
  };
}

/** Returns rows for sorting. They come from the survey, whose requests hardly grow with the number of groups. */
async function surveyedRows(view: ClusterView, names: readonly string[], column: string): Promise<GroupRow[]> {
  const [all, { groups }] = await Promise.all([allGroups(view), survey(view)]);
  const wanted = new Set(names);
  const tracks = new Map(groups.map(({ group }) => [group.groupId, group]));
  const chosen = all.filter(({ listing }) => wanted.has(listing.groupId) && tracks.has(listing.groupId));
  // The survey describes only the groups that consume.
  const isMissing = (facts: GroupFacts) =>
    column === 'members' && facts.description === null && hasMembers(facts.listing.state);
  const further = await readDescriptions(
    view,
    chosen.filter(isMissing).map(({ listing }) => listing),
  );
  return chosen.map((facts) => {
    const { groupId } = facts.listing;
    return rowOf(view, isMissing(facts) ? { ...facts, description: further(groupId) } : facts, tracks.get(groupId)!);
  });
}

function offsetsOf(facts: GroupFacts, track: GroupTrack, history: OffsetHistory): GroupOffset[] {
  const { warningMs } = history;
  const rows = new Map<string, GroupOffset>();
  const blank = { offset: undefined, endOffset: undefined, lag: undefined, lagMs: undefined, stuckMs: undefined };
  const add = ({ topic, partition }: TopicPartition, fields: Partial<GroupOffset>): void => {
    const name = partitionName({ topic, partition });
    rows.set(name, { topic, partition, ...blank, isLate: false, memberId: undefined, ...rows.get(name), ...fields });
  };

  for (const commit of ifKnown(facts.commits) ?? []) add(commit, { offset: commit.offset });
  for (const { memberId, partitions } of ifKnown(facts.description)?.members ?? [])
    for (const place of partitions) add(place, { memberId });
  for (const position of track.positions) {
    const { endOffset, lag } = position;
    const age = ageOf(position);
    add(position, { endOffset, lag, ...timeLagOf(age, warningMs), isLate: age.minMs > warningMs });
  }
  for (const one of track.untracked ?? []) add(one, { endOffset: one.endOffset, lag: one.length });
  for (const { position, stuckMs } of history.judge(track).stuck) add(position, { stuckMs });
  return [...rows.values()].sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition);
}

/** Lists the groups that read a topic, and those whose offsets could not be read and which therefore may. */
async function groupsOf(view: ClusterView, topic: string): Promise<GroupListing[]> {
  const mayRead = (group: GroupFacts): boolean =>
    topicsOf(group).includes(topic) || (group.commits instanceof Unknown && !group.commits.isForbidden);
  return (await allGroups(view)).filter(mayRead).map(({ listing }) => listing);
}

/** Says why a topic may have more readers than `groupsOf` lists. */
async function hiddenReaders(view: ClusterView): Promise<string | undefined> {
  if (!(await view.hasPermission('DESCRIBE'))) return 'Groups that your ACLs hide may also read this topic.';
  const { length } = (await allGroups(view)).filter(({ commits }) => commits instanceof Unknown && commits.isForbidden);
  return length === 0
    ? undefined
    : `Your ACLs hide the offsets of ${counted(length, 'group')}, which may also read this topic.`;
}

/**
 * Finds the request's group in the group listing, which is the only source of its type.
 *
 * @throws ConsoleError 404.
 */
async function findGroup({ view, param }: RequestContext): Promise<GroupListing> {
  const found = (await view.groupList()).find(({ groupId }) => groupId === param('group'));
  if (found === undefined)
    throw new ConsoleError(404, `There is no group ${param('group')}, or you may not see it.`, 'Go back to the list.');
  return found;
}

/** @throws ConsoleError 403, 503. */
async function commitsOf(view: ClusterView, group: GroupListing): Promise<readonly Commit[]> {
  const commits = (await readCommits(view, [group]))(group);
  if (commits instanceof Unknown) throw new ConsoleError(commits.isForbidden ? 403 : 503, commits.reason);
  return commits;
}

/**
 * Checks that a reset still has the effect that its preview has shown. A row with neither `topicId` nor `from` does not
 * come from a preview.
 *
 * @throws ConsoleError 409.
 */
async function requirePreviewed(view: ClusterView, group: GroupListing, rows: readonly ResetRow[]): Promise<void> {
  const previewed = rows.filter(({ topicId, from }) => topicId !== undefined || from !== undefined);
  const topics = new Map((await view.describe(previewed.map(({ topic }) => topic))).map((one) => [one.name, one]));
  for (const { topic, topicId } of previewed)
    if (topicId !== undefined && topics.get(topic)?.topicId !== topicId) await view.requireSameTopic(topic, topicId);

  const current = new Map((await commitsOf(view, group)).map((commit) => [partitionName(commit), commit.offset]));
  const moved = previewed.find((row) => current.get(partitionName(row)) !== row.from);
  if (moved !== undefined)
    throw new ConsoleError(
      409,
      `The group's offset in ${partitionName(moved)} has changed since the preview, so nothing was reset.`,
      'Open the dialog again.',
    );
}

async function preview(
  context: RequestContext,
  { to, at, topic, partition }: QueryOf<typeof RESET>,
): Promise<ResetPreview> {
  const { view } = context;
  if (at === undefined && to !== 'earliest' && to !== 'latest')
    throw new ConsoleError(400, `A reset by ${to} needs a value.`);

  const positions = await commitsOf(view, await findGroup(context));
  const current = new Map(positions.map((position) => [partitionName(position), position.offset]));
  const topics =
    topic === undefined
      ? await view.describe(positions.map((one) => one.topic))
      : [await view.admin.describeTopics(topic)];

  const chosen = topics
    .flatMap(({ name, partitions }) => partitions.map((one) => ({ topic: name, partition: one.partition })))
    .filter(
      (place) =>
        place.partition === (partition ?? place.partition) && (to !== 'shift' || current.has(partitionName(place))),
    );
  const online = new Set(onlinePartitions(topics).map(partitionName));
  const places = chosen.filter((place) => online.has(partitionName(place)));
  const listed = async (spec: OffsetSpec) =>
    (await view.admin.listOffsets(places.map((place) => ({ ...place, at: spec })))).map(({ offset }) => offset);

  const [starts, ends, times] = await Promise.all([
    listed('earliest'),
    listed('latest'),
    to === 'time' ? listed(new Date(Math.max(0, at!))) : [],
  ]);
  const ids = new Map(topics.map(({ name, topicId }) => [name, topicId]));
  const rows = places.map((place, index) => {
    const [from, start, end, time = -1] = [
      current.get(partitionName(place)),
      starts[index]!,
      ends[index]!,
      times[index],
    ];
    const wanted = { earliest: start, latest: end, time: time < 0 ? end : time, offset: at!, shift: from! + at! }[to];
    const clamp = (offset: number): number => Math.min(end, Math.max(start, offset));
    const clampedFrom = from === undefined || clamp(from) === from ? undefined : clamp(from);
    return { ...place, topicId: ids.get(place.topic), from, clampedFrom, to: clamp(wanted) };
  });
  return { rows, offline: chosen.map(partitionName).filter((name) => !online.has(name)) };
}

/** The audit log gets the former offsets, from which a reset can restore them. */
async function deleteOffsets(context: RequestContext, seen: string | undefined): Promise<void> {
  const { view, param } = context;
  const group = await findGroup(context);
  const former = (await commitsOf(view, group))
    .filter(({ topic }) => topic === param('topic'))
    .map(({ partition, offset }) => ({ partition, offset }));
  if (former.length === 0) throw new ConsoleError(404, `The group has no offsets in ${param('topic')}.`);
  const shown = parseCursor(seen);
  if (seen !== undefined && former.some(({ partition, offset }) => shown.get(partition) !== offset))
    throw new ConsoleError(
      409,
      'The group has committed since the page has shown its offsets, so nothing was deleted.',
      'Look at the difference again.',
    );
  await context.change({ former }, () =>
    kindOf(group) === 'share'
      ? view.admin.deleteShareGroupOffsets(group.groupId, param('topic'))
      : view.admin.deleteGroupOffsets(
          group.groupId,
          former.map(({ partition }) => ({ topic: param('topic'), partition })),
        ),
  );
}

export function groupRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /groups',
      'Lists groups',
      { query: { ...listQuery(GROUP_ORDERS), topic: v.optional(v.string()) }, returns: typed<Page<GroupRow>>() },
      async ({ view }, { query }) => {
        const listed = await (query.topic === undefined ? view.groupList() : groupsOf(view, query.topic));
        const byName = new Map(listed.map((group) => [group.groupId, group]));
        const load = async (names: readonly string[]) =>
          (
            await measure(
              view,
              names.map((name) => byName.get(name)!),
            )
          ).map(({ row }) => row);
        const loadColumn = (names: readonly string[], column: string) => surveyedRows(view, names, column);
        const page = await loadPage({ names: [...byName.keys()], orders: GROUP_ORDERS, load, loadColumn }, query);
        return { ...page, warning: query.topic === undefined ? undefined : await hiddenReaders(view) };
      },
    ),
    route('GET /groups/:group', 'Describes a group', { returns: typed<GroupDetails>() }, async (context) => {
      const { history } = context.view;
      const { row, facts, track } = (await measure(context.view, [await findGroup(context)]))[0]!;
      const { members = [], coordinator, authorizedOperations: operations = [] } = ifKnown(facts.description) ?? {};
      const offsets = offsetsOf(facts, track, history);
      return {
        ...row,
        coordinator: coordinator?.nodeId,
        rateHistory: history.consumptionOf(row.groupId),
        ...(await readShareQueue(context.view, facts.listing, coordinator?.nodeId)),
        members: members.map(({ partitions: _, ...member }) => member),
        offsets,
        assignor: row.kind === 'streams' ? (ifKnown(facts.description)?.assignor ?? undefined) : undefined,
        operations,
      };
    }),
    route(
      'GET /groups/:group/topology',
      'Describes the topology of a streams group',
      { returns: typed<GroupTopology>() },
      async (context) => {
        const group = await findGroup(context);
        if (kindOf(group) !== 'streams') throw new ConsoleError(404, 'Only a streams group has a topology.');
        return readTopology(context.view, group.groupId);
      },
    ),
    route(
      'GET /groups/:group/reset-preview',
      'Shows what a reset would do',
      { query: RESET, returns: typed<ResetPreview>() },
      (context, { query }) => preview(context, query),
    ),
    route('PUT /groups/:group/offsets', 'Resets the offsets of a group', { body: ROWS }, async (context, { body }) => {
      const group = await findGroup(context);
      const { rows } = await body();
      const offsets = rows.map(({ topic, partition, to }) => ({ topic, partition, offset: to }));
      const call = kindOf(group) === 'share' ? 'alterShareGroupOffsets' : 'alterGroupOffsets';
      await context.change(rows, async () => {
        await requirePreviewed(context.view, group, rows);
        await context.view.admin[call](group.groupId, offsets);
      });
    }),
    route(
      'DELETE /groups/:group/offsets/:topic',
      'Deletes offsets of a group',
      { query: { former: v.optional(v.pipe(v.string(), v.regex(CURSOR))) } },
      (context, { query }) => deleteOffsets(context, query.former),
    ),
    route('DELETE /groups/:group', 'Deletes a group', {}, ({ view, param, change }) =>
      change(undefined, () => view.admin.deleteGroups(param('group'))),
    ),
  ];
}
