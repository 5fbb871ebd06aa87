import type { GroupRow } from '../../src/api/groups.ts';
import type { GROUP_ORDERS } from '../../src/core/list-orders.ts';
import { count, rate, words } from '../shared/format.ts';
import { Heading, State } from '../shared/layout.tsx';
import { linkFact } from '../shared/links.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';
import { HiddenTopicsNote } from './hidden-topics.tsx';
import { Lag, ProgressBadge, timeBehind } from './progress.tsx';

const SHOWN_TOPICS = 3;

const topicsOf = ({ topics }: GroupRow) => linkFact('topics', topics, SHOWN_TOPICS) ?? '–';

/** Lists all groups, or only those that have offsets in `topic`. */
export const GroupTable = ({ topic }: { readonly topic?: string }) => (
  <RemoteList<GroupRow, keyof typeof GROUP_ORDERS>
    path="groups"
    query={{ topic }}
    noun="groups"
    advice={`A group appears here when it ${topic ? 'commits an offset in this topic' : 'gets its first member'}, unless your ACLs hide it.`}
    keyOf={({ groupId }) => groupId}
    columns={[
      { title: 'Group', sort: 'name', cell: ({ groupId }) => <a href={linkTo(['groups', groupId])}>{groupId}</a> },
      { title: 'Progress', sort: 'progress', cell: (group) => <ProgressBadge group={group} /> },
      { title: 'Lag', sort: 'lag', kind: 'number', cell: (group) => <Lag group={group} /> },
      { title: 'Time behind', sort: 'time', kind: 'number', cell: timeBehind },
      { title: 'Records/s', sort: 'rate', kind: 'number', cell: ({ recordsPerSecond }) => rate(recordsPerSecond) },
      { title: 'Members', sort: 'members', kind: 'number', cell: ({ memberCount }) => count(memberCount) },
      { title: 'State', sort: 'state', cell: ({ state }) => <State state={state} /> },
      { title: 'Kind', sort: 'kind', cell: ({ kind }) => words(kind) },
      { title: 'Topics', sort: 'topics', cell: topicsOf },
    ]}
  />
);

export const GroupList = () => (
  <>
    <Heading title="Groups" />
    <HiddenTopicsNote />
    <GroupTable />
  </>
);
