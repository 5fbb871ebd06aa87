import type { Activity, Total } from '../../src/api/health.ts';
import { progressRank } from '../../src/core/list-orders.ts';
import { Lag, ProgressBadge } from '../groups/progress.tsx';
import { urlOf } from '../shared/api.ts';
import { Chart } from '../shared/chart.tsx';
import { counted } from '../shared/format.ts';
import { Heading } from '../shared/layout.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo } from '../shared/route.ts';
import { Empty, WhenLoaded } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';
import { Rate } from '../topics/throughput.tsx';
import { Health } from './health.tsx';

const without = ({ unknownCount }: Total, noun: string): string =>
  unknownCount === 0 ? '' : `, without ${counted(unknownCount, noun)} that could not be measured`;

const Flow = ({ activity: { throughput, lag, busiestTopics, slowestGroups } }: { readonly activity: Activity }) => (
  <div class="columns flow">
    <div class="stack">
      <Chart
        title="Throughput"
        unit={`records a second in the last minute${without(throughput, 'topic')}`}
        series={throughput.history}
        now={throughput.now}
      />
      <Table
        noun="busiest topics"
        rows={busiestTopics}
        keyOf={({ name }) => name}
        columns={[
          {
            title: 'Busiest topics',
            sort: (row) => row.name,
            cell: ({ name }) => <a href={linkTo(['topics', name])}>{name}</a>,
          },
          {
            title: 'Records/s',
            sort: (row) => row.recordsPerSecond,
            kind: 'number',
            cell: (topic) => <Rate topic={topic} />,
          },
        ]}
      />
    </div>
    <div class="stack">
      <Chart
        title="Lag of all groups"
        unit={lag.now === undefined ? 'No group was measured' : `records behind${without(lag, 'group')}`}
        series={lag.history}
        now={lag.now}
      />
      {slowestGroups.length > 0 && (
        <Table
          noun="slowest groups"
          rows={slowestGroups}
          keyOf={({ groupId }) => groupId}
          columns={[
            {
              title: 'Slowest groups',
              sort: (row) => row.groupId,
              cell: ({ groupId }) => <a href={linkTo(['groups', groupId])}>{groupId}</a>,
            },
            { title: 'Progress', sort: progressRank, cell: (group) => <ProgressBadge group={group} /> },
            { title: 'Lag', sort: (row) => row.lag, kind: 'number', cell: (group) => <Lag group={group} /> },
          ]}
        />
      )}
    </div>
  </div>
);

export function Overview() {
  const loaded = useLoaded<Activity>(urlOf(['activity']));
  const { data } = loaded;

  return (
    <>
      <Heading title="Overview">
        {data && (
          <span class="totals">
            <a href={linkTo(['topics'])}>{counted(data.topics, 'topic')}</a>
            <a href={linkTo(['groups'])}>{counted(data.groups, 'group')}</a>
          </span>
        )}
      </Heading>
      <Health />
      <WhenLoaded loaded={loaded}>
        {(activity) =>
          activity.topics === 0 ? (
            <Empty title="There are no topics yet.">
              Create a <a href={linkTo(['topics'])}>topic</a>, or run <code>skarab dev --all --demo</code> to see a
              small shop at work.
            </Empty>
          ) : (
            <Flow activity={activity} />
          )
        }
      </WhenLoaded>
    </>
  );
}
