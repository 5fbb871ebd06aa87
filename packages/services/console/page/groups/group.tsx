import type { GroupDetails, GroupOffset } from '../../src/api/groups.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { Chart } from '../shared/chart.tsx';
import { count, counted, duration, plain, words } from '../shared/format.ts';
import { Badge, Bar, Facts, Heading, State, Tabs } from '../shared/layout.tsx';
import { linkFact, useLinkFacts } from '../shared/links.tsx';
import { LocalList } from '../shared/list.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo, navigate } from '../shared/route.ts';
import { Empty, WhenLoaded } from '../shared/states.tsx';
import { DeleteOffsets } from './delete-offsets.tsx';
import { HiddenTopicsNote } from './hidden-topics.tsx';
import { ProgressBadge, timeBehind } from './progress.tsx';
import { Reset } from './reset.tsx';
import { Topology } from './topology.tsx';

interface Props {
  readonly group: GroupDetails;
}

function Actions({ group }: Props) {
  const { groupId, members, operations } = group;
  const blockedReason =
    members.length === 0
      ? undefined
      : `Kafka allows this only for a group without members. Stop its ${counted(members.length, 'member')} first.`;

  const remove = async (): Promise<string> => {
    await request('DELETE', urlOf(['groups', groupId]));
    navigate(linkTo(['groups']));
    return `The group ${groupId} was deleted.`;
  };

  return (
    <>
      <ActionButton
        label="Delete"
        confirm="Delete group"
        title={`Delete ${groupId}?`}
        look="danger"
        isAllowed={operations.includes('DELETE')}
        blockedReason={blockedReason}
        run={remove}
        effect="Its offsets are deleted. A consumer that joins it later starts where its auto.offset.reset says."
      />
      <DeleteOffsets group={group} />
      <Reset group={group} blockedReason={blockedReason} />
    </>
  );
}

function Offsets({ group: { offsets, members, unknownReason } }: Props) {
  if (offsets.length === 0 && unknownReason !== undefined) return <Empty title="The offsets are not known." />;
  const largest = offsets.reduce((max, { lag = 0 }) => Math.max(max, lag), 0);
  const clients = new Map(members.map(({ memberId, clientId }) => [memberId, clientId]));

  return (
    <LocalList<GroupOffset>
      noun="offsets"
      advice="The group has not committed any yet, its topics were deleted, or your ACLs hide them."
      rows={offsets}
      keyOf={({ topic, partition }) => `${topic}-${partition}`}
      columns={[
        {
          title: 'Topic',
          sort: (row) => row.topic,
          cell: ({ topic }) => <a href={linkTo(['topics', topic])}>{topic}</a>,
        },
        { title: 'Partition', sort: (row) => row.partition, kind: 'number', cell: ({ partition }) => partition },
        {
          title: 'Client',
          sort: ({ memberId = '' }) => clients.get(memberId),
          cell: ({ memberId = '' }) => clients.get(memberId) ?? '–',
        },
        {
          title: 'Committed',
          sort: (row) => row.offset,
          kind: 'number',
          cell: ({ topic, partition, offset, lag }) =>
            lag ? (
              <a
                href={linkTo(['topics', topic], {
                  from: offset === undefined ? 'oldest' : 'offset',
                  at: offset,
                  partition,
                })}
                title="Show the records that are not read yet"
              >
                {offset ?? 'No commit'}
              </a>
            ) : (
              plain(offset)
            ),
        },
        {
          title: 'End offset',
          sort: (row) => row.endOffset,
          kind: 'number',
          cell: ({ endOffset }) => plain(endOffset),
        },
        {
          title: 'Lag',
          sort: (row) => row.lag,
          kind: 'number',
          cell: ({ lag, isLate, stuckMs }) => (
            <>
              {stuckMs !== undefined && <Badge tone="critical">Stuck for {duration(stuckMs)}</Badge>} {count(lag)}
              <Bar part={lag ?? 0} whole={largest} tone={stuckMs ? 'critical' : isLate ? 'warning' : 'neutral'} />
            </>
          ),
        },
        { title: 'Time behind', sort: (row) => row.lagMs, kind: 'number', cell: timeBehind },
      ]}
    />
  );
}

const Members = ({ group }: Props) => (
  <LocalList
    noun="members"
    advice="Start a consumer with this group’s ID."
    rows={group.members}
    keyOf={({ clientId, host, memberId }) => `${clientId} ${host} ${memberId}`}
    columns={[
      { title: 'Client', sort: (row) => row.clientId, cell: ({ clientId }) => clientId },
      { title: 'Host', sort: (row) => row.host, cell: ({ host }) => host },
      {
        title: 'Assignment',
        sort: (row) => row.assignment[0],
        cell: ({ assignment }) =>
          assignment.length === 0 ? '–' : assignment.map((line) => <div key={line}>{line}</div>),
      },
      { title: 'Member ID', sort: (row) => row.memberId, kind: 'code', cell: ({ memberId }) => memberId },
    ]}
  />
);

export function Group({ name }: { readonly name: string }) {
  const loaded = useLoaded<GroupDetails>(urlOf(['groups', name]), 3000);
  const links = useLinkFacts('group', name);

  return (
    <>
      <Heading parent="Groups" title={name}>
        {loaded.data && <Actions group={loaded.data} />}
      </Heading>
      <WhenLoaded loaded={loaded}>
        {(group) => (
          <>
            <Facts
              facts={{
                Progress: <ProgressBadge group={group} />,
                'Time behind': timeBehind(group),
                State: <State state={group.state} />,
                Members: count(group.memberCount),
                Kind: words(group.kind),
                Assignor: group.assignor,
                Coordinator: group.coordinator === undefined ? undefined : `Broker ${group.coordinator}`,
                'Dead letter queue': linkFact(
                  'topics',
                  typeof group.deadLetterTopic === 'string' ? [group.deadLetterTopic] : group.deadLetterTopic,
                ),
                ...links,
              }}
            />
            <HiddenTopicsNote />
            {group.deadLetterWarning && <p class="warning-text">{group.deadLetterWarning}</p>}
            {group.unknownReason && <p class="warning-text">The lag is not fully known: {group.unknownReason}</p>}
            {group.lostCount !== undefined && (
              <p class="warning-text">
                The group has missed about {counted(group.lostCount, 'record')}. They were deleted before it had
                committed past them.
              </p>
            )}
            {group.untrackedCount !== undefined && (
              <p class="warning-text">
                The group has no offset in {counted(group.untrackedCount, 'partition')} with records. Its total lag
                leaves them out.
              </p>
            )}
            {group.progress !== undefined && (
              <div class="columns">
                <Chart
                  title="Lag"
                  unit={group.lag === 1 ? 'record behind' : 'records behind'}
                  series={group.lagHistory}
                  now={group.lag}
                />
                <Chart
                  title="Consumption"
                  unit="records a second in the last minute"
                  series={group.rateHistory}
                  now={group.recordsPerSecond}
                />
              </div>
            )}
            <Tabs
              base={['groups', name]}
              tabs={{
                Offsets: <Offsets group={group} />,
                Members: <Members group={group} />,
                ...(group.kind === 'streams' && { Topology: <Topology name={name} /> }),
              }}
            />
          </>
        )}
      </WhenLoaded>
    </>
  );
}
