import type { GroupRow } from '../../src/api/groups.ts';
import { count, rate, words } from '../shared/format.ts';
import { Heading, State } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';
import { Lag, ProgressBadge, timeBehind } from './progress.tsx';

const SHOWN_TOPICS = 3;

const topicsOf = ({ topics }: GroupRow): string =>
  (topics.slice(0, SHOWN_TOPICS).join(', ') || '–') +
  (topics.length > SHOWN_TOPICS ? ` and ${topics.length - SHOWN_TOPICS} more` : '');

/** Lists all groups, or only those that have offsets in `topic`. */
export const GroupTable = ({ topic }: { readonly topic?: string }) => (
  <RemoteList<GroupRow>
    path="groups"
    query={{ topic }}
    noun="groups"
    advice={`A group appears here when it ${topic ? 'commits an offset in this topic' : 'gets its first member'}, unless your ACLs hide it.`}
    keyOf={({ groupId }) => groupId}
    columns={[
      { title: 'Group', cell: ({ groupId }) => <a href={linkTo(['groups', groupId])}>{groupId}</a> },
      { title: 'Progress', cell: (group) => <ProgressBadge group={group} /> },
      { title: 'Lag', kind: 'number', cell: (group) => <Lag group={group} /> },
      { title: 'Time behind', kind: 'number', cell: timeBehind },
      { title: 'Records/s', kind: 'number', cell: ({ recordsPerSecond }) => rate(recordsPerSecond) },
      { title: 'Members', kind: 'number', cell: ({ memberCount }) => count(memberCount) },
      { title: 'State', cell: ({ state }) => <State state={state} /> },
      { title: 'Kind', cell: ({ kind }) => words(kind) },
      { title: 'Topics', cell: topicsOf },
    ]}
  />
);

export const GroupList = () => (
  <>
    <Heading title="Groups" />
    <GroupTable />
  </>
);
