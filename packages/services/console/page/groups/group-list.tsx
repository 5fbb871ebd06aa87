import type { GroupRow } from '../../src/api/groups.ts';
import { count, duration, words } from '../shared/format.ts';
import { Heading, State } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';

const SHOWN_TOPICS = 3;

/** Shows the time lag: the age of the oldest record that the group has not consumed. */
export const timeBehind = ({ lag, lagMs }: Pick<GroupRow, 'lag' | 'lagMs'>) =>
  lag === 0 ? <span class="quiet">Up to date</span> : duration(lagMs);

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
      { title: 'State', cell: ({ state }) => <State state={state} /> },
      { title: 'Kind', cell: ({ kind }) => words(kind) },
      { title: 'Topics', cell: topicsOf },
      { title: 'Members', kind: 'number', cell: ({ memberCount }) => count(memberCount) },
      { title: 'Lag', kind: 'number', cell: ({ lag }) => count(lag) },
      { title: 'Time behind', kind: 'number', cell: timeBehind },
    ]}
  />
);

export const GroupList = () => (
  <>
    <Heading title="Groups" />
    <GroupTable />
  </>
);
