/** The routes for classic, consumer, share and streams groups: their members, lag and offset resets. */
import type {
  DescribedGroup,
  DescribedMember,
  GroupListing,
  OffsetSpec,
  StreamsTasks,
  TopicPartition,
} from '@skarab/client';
import { nameOf } from '@skarab/client/internal';
import type { Route } from '@skarab/http';
import { COUNT, integer, maybe, object, orDigits, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { Page } from '../api/common.ts';
import type { GroupDetails, GroupMember, GroupOffset, GroupRow, ResetRow } from '../api/groups.ts';
import { paginate } from '../core/paging.ts';
import { allCommitted } from '../host/cluster-lag.ts';
import { type ClusterView, onlinePartitions } from '../host/cluster-view.ts';
import { ConsoleError, partialResults } from '../host/console-error.ts';
import {
  fetchCommittedOffsets,
  isConsuming,
  kindOf,
  type Position,
  probeTimeLag,
  totalOf,
  withEnd,
} from '../host/lag.ts';
import { type Api, PAGE_QUERY, type RequestContext, typed } from './api.ts';

const RESET = {
  to: v.picklist(['earliest', 'latest', 'time', 'offset', 'shift']),
  at: v.optional(orDigits(integer(-8e15, 8e15))),
  topic: v.optional(v.string()),
  partition: v.optional(orDigits(COUNT)),
};
const ROWS = object({ rows: v.array(object({ topic: v.string(), partition: COUNT, from: maybe(COUNT), to: COUNT })) });

interface Member extends GroupMember {
  readonly partitions: readonly TopicPartition[];
}
type Described = DescribedGroup & { readonly members: readonly Member[] };

function memberOf(
  { memberId, clientId, host }: DescribedMember,
  partitions: readonly TopicPartition[] = [],
  tasks: readonly string[] = [],
): Member {
  const topics = [...Map.groupBy(partitions, ({ topic }) => topic)];
  const assignment = topics.map(
    ([topic, those]) =>
      `${topic} ${those
        .map(({ partition }) => partition)
        .sort((a, b) => a - b)
        .join(', ')}`,
  );
  return { memberId, clientId, host, assignment: [...assignment, ...tasks], partitions };
}

const tasksText = (role: string, tasks: readonly StreamsTasks[]): string[] =>
  tasks.map(
    ({ subtopologyId, partitions }) =>
      `${role} ${partitions.map((partition) => `${subtopologyId}_${partition}`).join(', ')}`,
  );

/**
 * Describes each group with the Admin call for its type. The assignments of a classic group with another protocol, such
 * as Kafka Connect's, cannot be decoded and are left out.
 */
async function describeGroups(
  { admin }: ClusterView,
  groups: readonly GroupListing[],
): Promise<Map<string, Described>> {
  const callOf = (group: GroupListing) =>
    kindOf(group) === 'classic' && isConsuming(group) ? 'consumer' : kindOf(group);
  const ids = (call: string): string[] =>
    groups.filter((group) => callOf(group) === call).map(({ groupId }) => groupId);
  const options = { includeAuthorizedOperations: true };

  const [consumers, shares, classics, streams] = await Promise.all([
    partialResults(admin.describeConsumerGroups(ids('consumer'), options)),
    partialResults(admin.describeShareGroups(ids('share'), options)),
    partialResults(admin.describeClassicGroups(ids('classic'), options)),
    partialResults(admin.describeStreamsGroups(ids('streams'), options)),
  ]);

  const all: Described[] = [
    ...[...consumers, ...shares].map((group) => ({
      ...group,
      members: group.members.map((one) => memberOf(one, one.assignment)),
    })),
    ...classics.map((group) => ({ ...group, members: group.members.map((one) => memberOf(one)) })),
    ...streams.map((group) => ({
      ...group,
      members: group.members.map((one) =>
        memberOf(
          one,
          [],
          [...tasksText('active', one.assignment.activeTasks), ...tasksText('standby', one.assignment.standbyTasks)],
        ),
      ),
    })),
  ];

  return new Map(all.map((group) => [group.groupId, group]));
}

async function measure(view: ClusterView, groups: readonly GroupListing[]) {
  const [described, committed] = await Promise.all([describeGroups(view, groups), fetchCommittedOffsets(view, groups)]);
  const all = [...committed.values()].flat();
  const used = new Set(all.map(nameOf));
  const online = onlinePartitions(await view.describe(all.map(({ topic }) => topic)));
  const ends = await view.offsets(
    online.filter((one) => used.has(nameOf(one))),
    'latest',
  );

  const measured = groups.map((group) => ({
    group,
    description: described.get(group.groupId),
    positions: (committed.get(group.groupId) ?? []).map((position) => withEnd(position, ends)),
  }));
  await probeTimeLag(
    view,
    measured.flatMap(({ positions }) => positions).sort((a, b) => (b.lag ?? 0) - (a.lag ?? 0)),
  );

  return measured.map(({ group, description, positions }) => {
    const topics = [...new Set(positions.map(({ topic }) => topic))].sort();
    const state = description?.state ?? group.state;
    const row: GroupRow = {
      groupId: group.groupId,
      kind: kindOf(group),
      state,
      memberCount: description?.members.length,
      topics,
      ...totalOf(positions),
    };
    return { row, description, positions };
  });
}

function offsetsOf(positions: readonly Position[], members: readonly Member[]): GroupOffset[] {
  const unknown = { offset: undefined, endOffset: undefined, lag: undefined, lagMs: undefined, memberId: undefined };
  const rows = new Map<string, GroupOffset>(
    positions.map((position) => [nameOf(position), { ...unknown, ...position }]),
  );
  for (const { memberId, partitions } of members)
    for (const place of partitions)
      rows.set(nameOf(place), { ...unknown, ...place, ...rows.get(nameOf(place)), memberId });
  return [...rows.values()].sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition);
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

async function preview(
  context: RequestContext,
  { to, at, topic, partition }: QueryOf<typeof RESET>,
): Promise<ResetRow[]> {
  const { view } = context;
  if (at === undefined && to !== 'earliest' && to !== 'latest')
    throw new ConsoleError(400, `A reset by ${to} needs a value.`);

  const group = await findGroup(context);
  const positions = (await fetchCommittedOffsets(view, [group])).get(group.groupId) ?? [];
  const current = new Map(positions.map((position) => [nameOf(position), position.offset]));
  const topics =
    topic === undefined
      ? await view.describe(positions.map((one) => one.topic))
      : [await view.admin.describeTopics(topic)];

  const places = topics
    .flatMap(({ name, partitions }) => partitions.map((one) => ({ topic: name, partition: one.partition })))
    .filter(
      (place) => place.partition === (partition ?? place.partition) && (to !== 'shift' || current.has(nameOf(place))),
    );
  const listed = async (spec: OffsetSpec) =>
    (await view.admin.listOffsets(places.map((place) => ({ ...place, at: spec })))).map(({ offset }) => offset);

  const [starts, ends, times] = await Promise.all([
    listed('earliest'),
    listed('latest'),
    to === 'time' ? listed(new Date(Math.max(0, at!))) : [],
  ]);
  return places.map((place, index) => {
    const [from, start, end, time = -1] = [current.get(nameOf(place)), starts[index]!, ends[index]!, times[index]];
    const wanted = { earliest: start, latest: end, time: time < 0 ? end : time, offset: at!, shift: from! + at! }[to];
    return { ...place, from, to: Math.min(end, Math.max(start, wanted)) };
  });
}

export function groupRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /groups',
      'Lists groups',
      { query: { ...PAGE_QUERY, topic: v.optional(v.string()) }, returns: typed<Page<GroupRow>>() },
      async ({ view }, { query }) => {
        const committed = query.topic === undefined ? undefined : await allCommitted(view);
        const reads = ({ groupId }: GroupListing): boolean =>
          committed === undefined || (committed.get(groupId) ?? []).some(({ topic }) => topic === query.topic);
        const { total, rows } = paginate((await view.groupList()).filter(reads), ({ groupId }) => groupId, query);
        return { total, rows: (await measure(view, rows)).map(({ row }) => row) };
      },
    ),
    route('GET /groups/:group', 'Describes a group', { returns: typed<GroupDetails>() }, async (context) => {
      const { row, description, positions } = (await measure(context.view, [await findGroup(context)]))[0]!;
      const { members = [], coordinator, authorizedOperations: operations = [] } = description ?? {};
      const offsets = offsetsOf(positions, members);
      return {
        ...row,
        coordinator: coordinator?.nodeId,
        members: members.map(({ partitions: _, ...member }) => member),
        offsets,
        operations,
      };
    }),
    route(
      'GET /groups/:group/reset-preview',
      'Shows what a reset would do',
      { query: RESET, returns: typed<{ rows: ResetRow[] }>() },
      async (context, { query }) => ({
        rows: await preview(context, query),
      }),
    ),
    route('PUT /groups/:group/offsets', 'Resets the offsets of a group', { body: ROWS }, async (context, { body }) => {
      const [group, { rows }] = [await findGroup(context), await body()];
      const offsets = rows.map(({ topic, partition, to }) => ({ topic, partition, offset: to }));
      const call = kindOf(group) === 'share' ? 'alterShareGroupOffsets' : 'alterGroupOffsets';
      await context.change(rows, () => context.view.admin[call](group.groupId, offsets));
    }),
    route('DELETE /groups/:group', 'Deletes a group', {}, ({ view, param, change }) =>
      change(undefined, () => view.admin.deleteGroups(param('group'))),
    ),
  ];
}
